import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Sends the output of {@code storescope export} to Kafka again. It needs Java 11 or later.
 *
 * <pre>java -cp "$KAFKA_HOME/libs/*" ResendKafka.java localhost:9092 lost.jsonl</pre>
 *
 * <p>A record keeps its key, value, headers, timestamp and compression, and its partition if the
 * topic still has it. It gets a new offset. Records of undecided transactions are skipped, and so
 * are the rows of a saved list that have the member {@code skip}.
 *
 * <p>A journal beside FILE makes a second run continue the first. Lines with the member
 * {@code received}, which every known group has consumed, are sent only with {@code --all}.
 * {@code --dry-run} only counts.
 */
public final class ResendKafka {
    private static final ObjectMapper JSON = mapper();

    private ResendKafka() {
    }

    /** From 2.15, Jackson refuses long strings by default. Older versions lack that setting. */
    private static ObjectMapper mapper() {
        ObjectMapper mapper = new ObjectMapper();
        try {
            Class<?> type = Class.forName("com.fasterxml.jackson.core.StreamReadConstraints");
            Object builder = type.getMethod("builder").invoke(null);
            builder.getClass().getMethod("maxStringLength", int.class)
                .invoke(builder, Integer.MAX_VALUE);
            mapper.getFactory().getClass().getMethod("setStreamReadConstraints", type)
                .invoke(mapper.getFactory(), builder.getClass().getMethod("build").invoke(builder));
        } catch (ClassNotFoundException hasNoLimit) {
            return mapper;
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException(error);
        }
        return mapper;
    }

    public static void main(String[] words) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(words));
        boolean isDryRun = arguments.remove("--dry-run");
        boolean sendsAll = arguments.remove("--all");
        if (arguments.size() < 2 || arguments.size() > 3
            || arguments.stream().anyMatch(word -> word.startsWith("--"))) {
            exit("Usage: ResendKafka.java BOOTSTRAP_SERVER FILE|- [PRODUCER.properties]"
                + " [--dry-run] [--all]");
        }
        String export = arguments.get(1);
        var input = export.equals("-") ? System.in : new FileInputStream(export);
        Properties settings = settings(arguments);
        Journal journal = new Journal(export, isDryRun);
        Map<String, Producer<byte[], byte[]>> producers = new HashMap<>();
        long number = 0;
        long sent = 0;
        long undecided = 0;
        long labelled = 0;
        long received = 0;
        long done = 0;
        try (var lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
            for (String text = lines.readLine(); text != null; text = lines.readLine()) {
                number++;
                JsonNode line = JSON.readTree(text);
                if (journal.has(text)) {
                    done++;
                } else if (line.has("skip")) {
                    labelled++;
                } else if (line.has("transaction")) {
                    undecided++;
                } else if (line.has("received") && !sendsAll) {
                    received++;
                } else {
                    if (!isDryRun) {
                        // An older export does not name the codec. Every client can read gzip.
                        var producer = producers.computeIfAbsent(line.path("compression")
                            .asText("gzip"), codec -> open(settings, codec));
                        producer.send(record(line, producer)).get();
                        journal.add(text);
                    }
                    sent++;
                }
            }
        } catch (IOException | ExecutionException | InterruptedException | KafkaException
            | IllegalArgumentException error) {
            exit("Line " + number + " was not sent: " + error + "\nThe lines before it are done.");
        }
        producers.values().forEach(Producer::close);
        System.out.println((isDryRun ? "To send: " : "Sent: ") + sent + ". Undecided, skipped: "
            + undecided + ". Labelled, skipped: " + labelled
            + ". Received by every group, skipped: " + received
            + ". Sent or saved earlier: " + done);
    }

    /** The third argument has the client's own settings, such as those for SASL and TLS. */
    private static Properties settings(List<String> arguments) throws IOException {
        Properties settings = new Properties();
        settings.put("acks", "all");
        settings.put("enable.idempotence", "true");
        // Each record waits for its acknowledgement, so there is nothing to batch.
        settings.put("linger.ms", "0");
        // The broker has accepted these records before, so only its own limit should apply.
        // The producer applies these two limits before compression.
        settings.put("max.request.size", Integer.toString(256 << 20));
        settings.put("buffer.memory", Integer.toString(256 << 20));
        if (arguments.size() == 3) {
            try (InputStream file = new FileInputStream(arguments.get(2))) {
                settings.load(file);
            }
        }
        settings.put("bootstrap.servers", arguments.get(0));
        return settings;
    }

    /** The broker's size limit applies after compression, so a record may need its codec to fit. */
    private static Producer<byte[], byte[]> open(Properties common, String codec) {
        Properties settings = new Properties();
        settings.put("compression.type", codec);
        settings.putAll(common);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static ProducerRecord<byte[], byte[]> record(
        JsonNode line, Producer<byte[], byte[]> producer) throws IOException {
        String topic = line.required("topic").asText();
        int partition = line.required("partition").asInt();
        var record = new ProducerRecord<>(
            topic,
            partition < producer.partitionsFor(topic).size() ? Integer.valueOf(partition) : null,
            line.hasNonNull("timestamp") ? Long.valueOf(line.get("timestamp").asLong()) : null,
            line.required("key").binaryValue(),
            line.required("value").binaryValue());
        for (JsonNode header : line.path("headers")) {
            record.headers().add(header.path("key").asText(), header.path("value").binaryValue());
        }
        return record;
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
