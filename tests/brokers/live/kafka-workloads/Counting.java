import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.state.Stores;

/**
 * A Streams application with `exactly_once_v2`, which rekeys its input and counts each key. An
 * output record has the total of a key, followed by the id of the input record.
 */
final class Counting implements Workload {
    private static final String APPLICATION = "counting";
    private static final String INPUT = "words";
    private static final String OUTPUT = "totals";
    private static final String PROBE = "probe";
    private static final int KEYS = 300;
    /** Streams copies the timestamps of its input to every record that it writes. */
    private static final Duration CLOCK_LAG = Duration.ofHours(3);
    private static final int PATIENCE_SECONDS = 60;

    private final Events events;
    private KafkaStreams streams;
    private KafkaProducer<String, byte[]> producer;
    private KafkaConsumer<String, byte[]> output;
    private int sent;
    private int processed;

    Counting(Events events) {
        this.events = events;
    }

    @Override
    public void createTopics(Admin admin) throws Exception {
        short replicas = (short) Layout.NODES;
        admin.createTopics(List.of(
            new NewTopic(INPUT, 1, replicas), new NewTopic(OUTPUT, 1, replicas))).all().get();
    }

    private static String keyOf(String id) {
        return "key" + Integer.parseInt(id.replaceAll("\\D", "")) % KEYS;
    }

    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.ByteArray()))
            .filter((id, body) -> id != null)
            .mapValues((id, body) -> id)
            .selectKey((id, unused) -> keyOf(id))
            .repartition(Repartitioned.with(Serdes.String(), Serdes.String())
                .withName("keys").withNumberOfPartitions(2))
            .groupByKey()
            .aggregate(() -> "0",
                (key, id, last) -> (Integer.parseInt(last.split(" ")[0]) + 1) + " " + id,
                Materialized.<String, String>as(Stores.inMemoryKeyValueStore("totals"))
                    .withKeySerde(Serdes.String()).withValueSerde(Serdes.String()))
            .toStream()
            .to(OUTPUT, Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }

    @Override
    public void start() {
        Properties settings = new Properties();
        settings.putAll(Clients.settings(Map.of(
            "application.id", APPLICATION,
            "processing.guarantee", "exactly_once_v2",
            "replication.factor", Layout.NODES,
            "state.dir", "home/state-" + UUID.randomUUID(),
            // Every input record then has an output record.
            "statestore.cache.max.bytes", 0,
            "repartition.purge.interval.ms", 2000,
            // A new instance waits this long for a member that was killed.
            "session.timeout.ms", 6000,
            "heartbeat.interval.ms", 1000,
            "transaction.timeout.ms", 20_000)));
        streams = new KafkaStreams(topology(), settings);
        producer = Clients.producer(Map.of());
        output = Clients.consumer(Map.of("fetch.max.wait.ms", 50));
        output.assign(List.of(new TopicPartition(OUTPUT, 0)));
        streams.start();
    }

    @Override
    public void send(int count) throws Exception {
        // The position is looked up before the first input can be processed.
        output.assignment().forEach(output::position);
        for (int index = 0; index < count; index++) {
            String id = INPUT + sent++;
            events.write("send", id, INPUT, "plain", 0);
            producer.send(record(id), (result, error) -> {
                if (error == null) {
                    events.write("ack", id, INPUT + "-0", result.offset());
                }
            });
            events.write("counted", id, keyOf(id));
        }
    }

    private static ProducerRecord<String, byte[]> record(String id) {
        long time = System.currentTimeMillis() - CLOCK_LAG.toMillis();
        return new ProducerRecord<>(INPUT, 0, time, id, Payload.of(id, 40));
    }

    @Override
    public void settle() throws InterruptedException {
        Harness.require("the totals", () -> {
            processed += output.poll(Duration.ofMillis(200)).count();
            return processed >= sent;
        });
    }

    /** Sends one more record for each key. Its output shows the total that the instance had. */
    @Override
    public void probe() throws Exception {
        Map<String, Integer> restored = new HashMap<>();
        try {
            output.assignment().forEach(output::position);
        } catch (KafkaException error) {
            events.write("blocked", "the Streams application", "its output is offline");
            return;
        }
        for (int number = 0; number < KEYS; number++) {
            producer.send(record(PROBE + number));
        }
        Harness.await(PATIENCE_SECONDS, () -> {
            for (var record : output.poll(Duration.ofMillis(200))) {
                String[] words = Clients.text(record.value()).split(" ");
                if (words[1].startsWith(PROBE)) {
                    restored.put(record.key(), Integer.parseInt(words[0]) - 1);
                }
            }
            return restored.size() == KEYS || streams.state() == KafkaStreams.State.ERROR;
        });
        restored.forEach((key, total) -> events.write("total", key, total));
        if (restored.size() < KEYS) {
            events.write("blocked", "the Streams application", "it does not process new input");
        }
    }

    @Override
    public void stop() {
        streams.close(Duration.ofSeconds(10));
        producer.close(Duration.ofSeconds(10));
        output.close();
    }
}
