import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageQueue;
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

    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 2 || arguments.length > 3) {
            exit("Usage: ResendRocketMq.java NAME_SERVER FILE|- [BROKER_NAME]");
        }
        var input = arguments[1].equals("-") ? System.in : new FileInputStream(arguments[1]);
        DefaultMQProducer producer = new DefaultMQProducer("storescope-resend");
        producer.setNamesrvAddr(arguments[0]);
        producer.setSendMsgTimeout(30_000);
        // The client checks the size before it compresses, so only the broker's limit should apply.
        producer.setMaxMessageSize(Integer.MAX_VALUE);
        producer.start();
        long sent = 0;
        long undecided = 0;
        long labelled = 0;
        long compressed = 0;
        try (var lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
            for (String text = lines.readLine(); text != null; text = lines.readLine()) {
                Map<?, ?> line = parse(text);
                Object broker = arguments.length == 3 ? arguments[2] : line.get("brokerName");
                if (line.containsKey("skip")) {
                    labelled++;
                } else if (line.containsKey("transaction")) {
                    undecided++;
                } else if (line.containsKey("compressed")) {
                    compressed++;
                } else {
                    SendStatus status = producer
                        .send(message(line), (all, message, name) ->
                            queue(all, message, (String) name, number(line, "queueId")), broker)
                        .getSendStatus();
                    if (status != SendStatus.SEND_OK) {
                        throw new IllegalStateException("The broker answered " + status);
                    }
                    sent++;
                }
            }
        } catch (Exception error) {
            long number = sent + undecided + labelled + compressed + 1;
            exit("Stopped at line " + number + ". The lines before it are done. " + error
                + (error.getCause() == null ? "" : "\n" + error.getCause()));
        }
        producer.shutdown();
        System.out.println("Sent: " + sent + ". Undecided, skipped: " + undecided
            + ". Not decompressed, skipped: " + compressed + ". Labelled, skipped: " + labelled);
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
}
