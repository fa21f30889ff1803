import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;

/**
 * Sends the output of {@code storescope export} to RocketMQ again. It needs Java 11 or later, and
 * the jars of the broker's own version.
 *
 * <pre>java -cp "$ROCKETMQ_HOME/lib/*" ResendRocketMq.java localhost:9876 lost.jsonl</pre>
 *
 * <p>A message keeps its id, keys, tag, flag, user properties, body and broker, and its queue id if
 * the topic still has it. It gets new timestamps. Messages of undecided transactions are skipped,
 * and so are the rows of a saved list that have the member {@code skip}.
 * A third argument names the broker, in place of the {@code brokerName} of each line.
 * {@code --config} names a properties file with {@code accessKey} and {@code secretKey},
 * {@code useTLS=true}, and any of the client's {@code tls.*} properties.
 *
 * <p>A journal beside FILE makes a second run continue the first. Lines with the member
 * {@code received}, which every known group has consumed, are sent only with {@code --all}.
 * {@code --dry-run} only counts.
 */
public final class ResendRocketMq {
    /** These properties describe an earlier delay, transaction, retry or stored record. */
    private static final Pattern STALE_PROPERTY = Pattern.compile(
        "DELAY|TIMER_(DELAY_.*|.*_MS|ROLL_TIMES)|REAL_(TOPIC|QID)|TRAN_(MSG|PREPARED_.*)|PGROUP"
        + "|TRANSACTION_CHECK_TIMES|CHECK_IMMUNITY_.*|__transactionId__|RETRY_TOPIC|RECONSUME_TIME"
        + "|MAX_RECONSUME_TIMES|ORIGIN_(MESSAGE_ID|GROUP)|DLQ_ORIGIN_.*|CONSUME_START_TIME"
        + "|(MIN|MAX)_OFFSET|POP_CK.*|1ST_POP_TIME|INNER_(NUM|BASE|MULTI_QUEUE_OFFSET)|DUP_INFO"
        + "|WAIT|CLUSTER|MSG_REGION|TRACE_ON|BORN_TIMESTAMP|__BORNHOST|__CRC32#");
    /** The opening of a JSON string that the parser could take for @type or $ref. */
    private static final Pattern SPECIAL_KEY = Pattern.compile("([{,]\\s*\")(?=[@$])");
    private static final boolean HAS_TIMERS =
        !MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION).startsWith("V4");
    /** The default of messageDelayLevel. Change it if the broker has other levels. */
    private static final int[] LEVEL_SECONDS =
        {1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200};

    private static boolean hasWarnedOfBrokers;

    private ResendRocketMq() {
    }

    public static void main(String[] words) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(words));
        boolean isDryRun = arguments.remove("--dry-run");
        boolean sendsAll = arguments.remove("--all");
        Properties settings = takeSettings(arguments);
        if (arguments.size() < 2 || arguments.size() > 3
            || arguments.stream().anyMatch(word -> word.startsWith("--"))) {
            exit("Usage: ResendRocketMq.java NAME_SERVER FILE|- [BROKER_NAME]"
                + " [--config CLIENT.properties] [--dry-run] [--all]");
        }
        String export = arguments.get(1);
        var input = export.equals("-") ? System.in : new FileInputStream(export);
        Journal journal = new Journal(export, isDryRun);
        DefaultMQProducer producer = isDryRun ? null : start(arguments.get(0), settings);
        long sent = 0;
        long undecided = 0;
        long labelled = 0;
        long compressed = 0;
        long received = 0;
        long done = 0;
        try (var lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
            for (String text = lines.readLine(); text != null; text = lines.readLine()) {
                Map<?, ?> line = parse(text);
                Object broker = arguments.size() == 3 ? arguments.get(2) : line.get("brokerName");
                if (journal.has(text)) {
                    done++;
                } else if (line.containsKey("skip")) {
                    labelled++;
                } else if (line.containsKey("transaction")) {
                    undecided++;
                } else if (line.containsKey("compressed")) {
                    compressed++;
                } else if (line.containsKey("received") && !sendsAll) {
                    received++;
                } else {
                    if (producer != null) {
                        send(producer, line, broker);
                        journal.add(text);
                    }
                    sent++;
                }
            }
        } catch (Exception error) {
            long number = sent + undecided + labelled + compressed + received + done + 1;
            exit("Stopped at line " + number + ". The lines before it are done. " + error
                + (error.getCause() == null ? "" : "\n" + error.getCause()));
        }
        if (producer != null) {
            producer.shutdown();
        }
        System.out.println((isDryRun ? "To send: " : "Sent: ") + sent + ". Undecided, skipped: "
            + undecided + ". Not decompressed, skipped: " + compressed + ". Labelled, skipped: "
            + labelled + ". Received by every group, skipped: " + received
            + ". Sent or saved earlier: " + done);
    }

    /** Removes {@code --config} and its value from the arguments, and reads that file. */
    private static Properties takeSettings(List<String> arguments) throws IOException {
        Properties settings = new Properties();
        int option = arguments.indexOf("--config");
        if (option >= 0 && option + 1 < arguments.size()) {
            arguments.remove(option);
            try (InputStream file = new FileInputStream(arguments.remove(option))) {
                settings.load(file);
            }
        }
        return settings;
    }

    private static DefaultMQProducer start(String nameServer, Properties settings)
        throws Exception {
        // The client reads these once, when its classes are loaded.
        settings.stringPropertyNames().stream().filter(name -> name.startsWith("tls."))
            .forEach(name -> System.setProperty(name, settings.getProperty(name)));
        RPCHook credentials = settings.containsKey("accessKey")
            ? new AclClientRPCHook(new SessionCredentials(
                settings.getProperty("accessKey"), settings.getProperty("secretKey")))
            : null;
        DefaultMQProducer producer = new DefaultMQProducer("storescope-resend", credentials);
        if (Boolean.parseBoolean(settings.getProperty("useTLS"))) {
            producer.setUseTLS(true);
        }
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(30_000);
        // The client checks the size before it compresses, so only the broker's limit should apply.
        producer.setMaxMessageSize(Integer.MAX_VALUE);
        producer.start();
        return producer;
    }

    private static void send(DefaultMQProducer producer, Map<?, ?> line, Object broker)
        throws Exception {
        SendStatus status = producer
            .send(message(line), (all, message, name) ->
                queue(all, message, (String) name, number(line, "queueId")), broker)
            .getSendStatus();
        if (status != SendStatus.SEND_OK) {
            throw new IllegalStateException("The broker answered " + status);
        }
    }

    /**
     * Parses a line with the JSON library that this version ships. A special key is hidden behind
     * U+0001, which no property name can contain.
     */
    private static Map<?, ?> parse(String text) {
        String escaped = SPECIAL_KEY.matcher(text).replaceAll("$1\\\\u0001");
        return RemotingSerializable.fromJson(escaped, Map.class);
    }

    private static long number(Map<?, ?> line, String name) {
        Number value = (Number) line.get(name);
        return value == null ? 0 : value.longValue();
    }

    private static Message message(Map<?, ?> line) {
        Message message = new Message(
            (String) line.get("topic"), Base64.getDecoder().decode((String) line.get("body")));
        message.setFlag((int) number(line, "flag"));
        // The keys, the tag and the message id are properties too.
        ((Map<?, ?>) line.get("properties")).forEach((key, value) -> {
            String name = key.toString().replace("\1", "");
            if (!STALE_PROPERTY.matcher(name).matches()) {
                MessageAccessor.putProperty(message, name, value.toString());
            }
        });
        long deliverAt = number(line, "deliverAt");
        long delayMillis = deliverAt - System.currentTimeMillis();
        if (delayMillis > 0 && HAS_TIMERS) {
            MessageAccessor.putProperty(message, "TIMER_DELIVER_MS", Long.toString(deliverAt));
        } else if (delayMillis > 0) {
            message.setDelayTimeLevel(level(delayMillis));
        }
        return message;
    }

    /** Returns the shortest level that does not deliver early, so the message may be late. */
    private static int level(long delayMillis) {
        for (int index = 0; index < LEVEL_SECONDS.length; index++) {
            if (LEVEL_SECONDS[index] * 1000L >= delayMillis) {
                return index + 1;
            }
        }
        throw new IllegalArgumentException("No delay level lasts " + delayMillis + " ms");
    }

    /** Messages from one queue go to one queue, so that they stay in order. */
    private static MessageQueue queue(
        List<MessageQueue> all, Message message, String named, long id) {
        String first = all.get(0).getBrokerName();
        String broker = named == null ? first : named;
        List<MessageQueue> queues = all.stream()
            .filter(queue -> queue.getBrokerName().equals(broker)).collect(Collectors.toList());
        if (queues.isEmpty()) {
            throw new IllegalStateException(broker + " has no writable queue of "
                + message.getTopic() + ". Start it, or name another broker as the third argument.");
        }
        if (named == null && queues.size() < all.size() && !hasWarnedOfBrokers) {
            hasWarnedOfBrokers = true;
            System.err.println("Lines without a brokerName go to the first broker of their topic, "
                + "such as " + first + ". The third argument names another.");
        }
        return queues.stream().filter(queue -> queue.getQueueId() == id).findFirst()
            .orElse(queues.get(Math.floorMod(id, queues.size())));
    }

    private static void exit(String message) {
        System.err.println(message);
        System.exit(1);
    }

    /**
     * Remembers the lines that were sent, by the SHA-256 of their text, in FILE.journal. A line is
     * noted after its acknowledgement, so a crash repeats at most the one that was in flight.
     */
    private static final class Journal {
        private final Set<String> done = new HashSet<>();
        private FileChannel file;

        /** Standard input has no journal. A dry run only reads it. */
        Journal(String export, boolean isDryRun) throws IOException {
            if (export.equals("-")) {
                return;
            }
            Path path = Path.of(export + ".journal");
            // storescope lists the messages that a later repair has saved in the second file.
            read(Path.of(export + ".saved"));
            if (isDryRun) {
                read(path);
                return;
            }
            file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ,
                StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
            if (file.tryLock() == null) {
                exit("Another run is sending " + export + ".");
            }
            // Closing another handle of the file would release the lock.
            done.addAll(new BufferedReader(Channels.newReader(file, StandardCharsets.ISO_8859_1))
                .lines().collect(Collectors.toList()));
            // A crash may have torn the last line.
            append("");
        }

        private void read(Path path) throws IOException {
            if (Files.exists(path)) {
                done.addAll(Files.readAllLines(path, StandardCharsets.ISO_8859_1));
            }
        }

        boolean has(String line) {
            return done.contains(digest(line));
        }

        void add(String line) throws IOException {
            if (file != null) {
                append(digest(line));
            }
        }

        private void append(String text) throws IOException {
            ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(text + "\n");
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }

        private static String digest(String line) {
            try {
                byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
                return String.format("%064x", new BigInteger(1, hash));
            } catch (NoSuchAlgorithmException error) {
                throw new IllegalStateException(error);
            }
        }
    }
}
