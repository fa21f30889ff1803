import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The application: its topics, groups and client settings. The key of a record is its id. */
final class Clients {
    /** This is the id of the node whose log directory a trial damages. */
    static final int DAMAGED_NODE = Layout.DAMAGED_NODE + 1;
    static final String IDLE_TOPIC = "idle";
    static final String TRANSACTIONAL_TOPIC = "payments";
    static final String TIERED_TOPIC = "archive";
    static final List<Group> GROUPS = List.of(
        new Group("billing", List.of("orders", "events")),
        new Group("analytics", Layout.has("idle")
            ? List.of("orders", "clicks", IDLE_TOPIC) : List.of("orders", "clicks")),
        new Group("ledger", List.of(TRANSACTIONAL_TOPIC)));

    /** A consumer group and its subscriptions. */
    record Group(String name, List<String> topics) { }

    private Clients() {
    }

    static Admin admin() {
        return Admin.create(
            settings(Map.of("default.api.timeout.ms", 15_000, "request.timeout.ms", 10_000)));
    }

    static KafkaProducer<String, byte[]> producer(Map<String, Object> overrides) {
        return new KafkaProducer<>(
            settings(overrides), new StringSerializer(), new ByteArraySerializer());
    }

    static KafkaConsumer<String, byte[]> consumer(Map<String, Object> overrides) {
        Map<String, Object> settings = settings(overrides);
        settings.putIfAbsent("isolation.level", "read_committed");
        settings.put("enable.auto.commit", false);
        settings.put("allow.auto.create.topics", false);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
    }

    static KafkaConsumer<byte[], byte[]> byteConsumer(String isolationLevel) {
        return new KafkaConsumer<>(
            settings(Map.of("isolation.level", isolationLevel, "fetch.max.wait.ms", 20)),
            new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    static ProducerRecord<String, byte[]> record(String topic, String id, int size) {
        var record = new ProducerRecord<>(topic, id, Payload.of(id, size));
        record.headers().add("trace", id.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    static void received(Events events, Group group, ConsumerRecord<String, byte[]> record) {
        if (Payload.isIntact(record.key(), record.value())) {
            events.write("received", group.name(), record.key(),
                record.topic() + "-" + record.partition(), record.offset());
        }
    }

    static String text(byte[] value) {
        return new String(value, StandardCharsets.UTF_8);
    }

    static Map<String, Object> settings(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(overrides);
        // This node is the one that runs for longest.
        int node = Layout.is("shrunken") ? 1 : Layout.NODES;
        String servers = "127.0.0.1:" + (9090 + 2 * node);
        // After a power cut, any one node can be gone.
        settings.put("bootstrap.servers",
            Layout.HAS_POWER_CUTS ? servers + ",127.0.0.1:9092" : servers);
        settings.put("enable.metrics.push", false);
        return settings;
    }
}
