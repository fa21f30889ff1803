import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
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

    public static void main(String[] arguments) throws IOException {
        if (arguments.length < 2 || arguments.length > 3) {
            exit("Usage: ResendKafka.java BOOTSTRAP_SERVER FILE|- [PRODUCER.properties]");
        }
        Properties settings = new Properties();
        settings.put("acks", "all");
        settings.put("enable.idempotence", "true");
        // The broker has accepted these records before, so only its own limit should apply.
        // The producer applies these two limits before compression.
        settings.put("max.request.size", Integer.toString(256 << 20));
        settings.put("buffer.memory", Integer.toString(256 << 20));
        if (arguments.length == 3) {
            try (InputStream file = new FileInputStream(arguments[2])) {
                settings.load(file);
            }
        }
        settings.put("bootstrap.servers", arguments[0]);

        var input = arguments[1].equals("-") ? System.in : new FileInputStream(arguments[1]);
        Map<String, Producer<byte[], byte[]>> producers = new HashMap<>();
        Producer<byte[], byte[]> previous = null;
        var failure = new AtomicReference<String>();
        long number = 0;
        long undecided = 0;
        long labelled = 0;
        try (var lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
            String text;
            while (failure.get() == null && (text = lines.readLine()) != null) {
                String where = "Line " + ++number + " was not sent: ";
                try {
                    JsonNode line = JSON.readTree(text);
                    if (line.has("skip")) {
                        labelled++;
                        continue;
                    }
                    if (line.has("transaction")) {
                        undecided++;
                        continue;
                    }
                    // An older export does not name the codec. Every client can read gzip.
                    var producer = producers.computeIfAbsent(
                        line.path("compression").asText("gzip"), codec -> open(settings, codec));
                    if (previous != null && previous != producer) {
                        // The records of two producers must not overtake each other.
                        previous.flush();
                    }
                    previous = producer;
                    producer.send(record(line, producer), (result, error) -> {
                        if (error != null) {
                            failure.compareAndSet(null, where + error);
                        }
                    });
                } catch (IOException | KafkaException | IllegalArgumentException error) {
                    failure.compareAndSet(null, where + error);
                }
            }
        } finally {
            producers.values().forEach(Producer::close);
        }
        // Closing the producers has waited for every acknowledgement.
        if (failure.get() != null) {
            exit(failure.get() + "\nOther lines up to line " + number + " may have been sent.");
        }
        System.out.println("Sent: " + (number - undecided - labelled) + ". Undecided, skipped: "
            + undecided + ". Labelled, skipped: " + labelled);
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
}
