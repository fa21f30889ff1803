import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives a new cluster its past. Old timestamps make segments roll and expire at once. Records that
 * the past removes are not logged, so no trial expects them.
 */
final class History {
    static final String RECREATED_TOPIC = "again";
    static final String COMPACTED_TOPIC = "profiles";
    static final String REPLACED_KEY = "replaced";
    private static final Duration EXPIRED = Duration.ofDays(10);
    private static final int BATCH = 10;

    private final Admin admin;
    private final Events events;
    private final KafkaProducer<String, byte[]> producer = Clients.producer(Map.of());

    History(Admin admin, Events events) {
        this.admin = admin;
        this.events = events;
    }

    void create() throws Exception {
        if (Layout.has("retention")) {
            sendUnlogged("events", 50, EXPIRED);
            sendUnlogged("events", 1, Duration.ZERO);
            awaitRemoval("events", OffsetSpec.earliest());
        }
        if (Layout.has("idle")) {
            createTopic(Clients.IDLE_TOPIC, Map.of("file.delete.delay.ms", "100"));
            sendUnlogged(Clients.IDLE_TOPIC, 30, EXPIRED);
            awaitRemoval(Clients.IDLE_TOPIC, OffsetSpec.earliest());
        }
        if (Layout.has("compaction")) {
            compact();
        }
        if (Layout.has("recreated")) {
            createTopic(RECREATED_TOPIC, Map.of());
            sendUnlogged(RECREATED_TOPIC, 200, Duration.ZERO);
        }
        producer.close();
        if (Layout.has("recreated")) {
            admin.deleteTopics(List.of(RECREATED_TOPIC)).all().get();
            Harness.retry("the deletion", () -> createTopic(RECREATED_TOPIC, Map.of()));
        }
        if (Layout.has("repair")) {
            try (var second = Clients.producer(Map.of("batch.size", 2000))) {
                for (int index = 0; index < 300; index++) {
                    second.send(Clients.record("orders", "old" + index, 200));
                }
            }
            Harness.pause("repair");
        }
    }

    /** Every other record has the same key, so the cleaner leaves a gap after each logged one. */
    private void compact() throws Exception {
        // The cleaner keeps working between power cuts.
        String rollMillis = Layout.HAS_POWER_CUTS ? "6000" : "86400000";
        createTopic(COMPACTED_TOPIC, Map.of("cleanup.policy", "compact", "segment.ms", rollMillis,
            "min.cleanable.dirty.ratio", "0.01", "file.delete.delay.ms", "100"));
        Duration age = Duration.ofDays(2);
        for (int index = 0; index < 300; index++) {
            String id = COMPACTED_TOPIC + index;
            producer.send(record(COMPACTED_TOPIC, REPLACED_KEY, age));
            events.write("send", id, COMPACTED_TOPIC, "plain", 0);
            producer.send(record(COMPACTED_TOPIC, id, age), (result, error) -> {
                if (error == null) {
                    events.write("ack", id, COMPACTED_TOPIC + "-0", result.offset());
                }
            });
            if (index % BATCH == BATCH - 1) {
                producer.flush();
            }
        }
        sendUnlogged(COMPACTED_TOPIC, 1, Duration.ZERO);
        awaitRemoval(COMPACTED_TOPIC, OffsetSpec.forTimestamp(0));
    }

    private void createTopic(String name, Map<String, String> settings) throws Exception {
        NewTopic topic = new NewTopic(name, 1, (short) Layout.NODES).configs(settings);
        admin.createTopics(List.of(topic)).all().get();
    }

    private void sendUnlogged(String topic, int count, Duration age) throws Exception {
        for (int index = 0; index < count; index++) {
            var result = producer.send(record(topic, "old" + index, age));
            if (index % BATCH == BATCH - 1 || index == count - 1) {
                result.get();
            }
        }
    }

    private static ProducerRecord<String, byte[]> record(String topic, String id, Duration age) {
        long time = System.currentTimeMillis() - age.toMillis();
        return new ProducerRecord<>(topic, 0, time, id, Payload.of(id, 200));
    }

    private void awaitRemoval(String topic, OffsetSpec first) throws InterruptedException {
        TopicPartition partition = new TopicPartition(topic, 0);
        Harness.require("the removal of records from " + topic, () ->
            admin.listOffsets(Map.of(partition, first)).all().get().get(partition).offset() > 0);
    }
}
