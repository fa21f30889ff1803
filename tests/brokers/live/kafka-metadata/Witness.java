import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Remembers what a broker has acknowledged, and checks that it still serves exactly that. Each line
 * of the input is a command and a number, and is announced when it is done.
 */
final class Witness {
    private static final Map<String, Object> BROKER = Map.of("bootstrap.servers", "127.0.0.1:9092");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition MORE_ORDERS = new TopicPartition("orders", 1);
    private static final TopicPartition COMPACTED = new TopicPartition("users", 0);
    private static final TopicPartition OLD = new TopicPartition("audit", 0);
    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    private static final TopicPartition DELETED = new TopicPartition("deleted", 0);
    private static final List<TopicPartition> ALL =
        List.of(ORDERS, MORE_ORDERS, COMPACTED, OLD, PAYMENTS);
    private static final Duration POLL = Duration.ofMillis(200);

    /** The offset and the value of each record that must be served, by its partition and key. */
    private final Map<String, String> expected = new TreeMap<>();
    private final Random random;
    private long committed;

    private Witness(long seed) {
        random = new Random(seed);
    }

    public static void main(String[] arguments) {
        Witness witness = new Witness(Long.parseLong(arguments[0]));
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Harness.runAndHalt(() -> {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                switch (line.split(" ")[0]) {
                    case "create" -> witness.create();
                    case "write" -> witness.write();
                    case "return" -> witness.returnToEmptyBroker();
                    case "verify" -> witness.verify();
                    default -> throw new IllegalArgumentException(line);
                }
                Harness.announce(line);
            }
        });
    }

    private void create() throws Exception {
        try (Admin admin = Admin.create(BROKER)) {
            admin.createTopics(List.of(
                new NewTopic(ORDERS.topic(), 2, (short) 1),
                topic(COMPACTED).configs(Map.of("cleanup.policy", "compact", "segment.ms", "200",
                    "min.cleanable.dirty.ratio", "0.01")),
                topic(OLD).configs(Map.of("retention.ms", "-1")),
                topic(PAYMENTS),
                topic(DELETED))).all().get();
        }
        // A later producer with the same id would repeat the sequence number of this record.
        try (var first = producer(Map.of())) {
            keep(first, ORDERS);
            send(first, DELETED, "gone");
        }
        writeRecords();
    }

    private void write() throws Exception {
        writeRecords();
        try (Admin admin = Admin.create(BROKER)) {
            admin.deleteTopics(List.of(DELETED.topic())).all().get();
            admin.deleteRecords(Map.of(MORE_ORDERS, RecordsToDelete.beforeOffset(1))).all().get();
        }
        expected.entrySet().removeIf(entry ->
            entry.getKey().startsWith(MORE_ORDERS + " ") && entry.getValue().startsWith("0 "));
        try (var group = consumer(Map.of("group.id", "billing"))) {
            List<ConsumerRecord<String, String>> records = readToEnd(group, List.of(ORDERS));
            commit(group, records.get(records.size() - 5));
        }
        // The coordinator must still know this transaction, or it blocks all later records.
        try (var open = transaction()) {
            send(open, PAYMENTS, "open");
            open.close(Duration.ZERO);
        }
    }

    private void writeRecords() throws Exception {
        try (var producer = producer(Map.of())) {
            for (int left = 10 + random.nextInt(20); left > 0; left--) {
                for (TopicPartition partition : List.of(ORDERS, MORE_ORDERS, COMPACTED, OLD)) {
                    keep(producer, partition);
                }
            }
        }
        try (var producer = transaction()) {
            send(producer, PAYMENTS, "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            keep(producer, PAYMENTS);
            producer.commitTransaction();
        }
    }

    /** Makes the broker create an empty `orders`, and `__consumer_offsets` with a new commit. */
    private void returnToEmptyBroker() throws InterruptedException {
        try (var group = consumer(Map.of("group.id", "billing"))) {
            group.subscribe(List.of(ORDERS.topic()));
            Harness.require("an assignment",
                () -> group.poll(POLL).isEmpty() && !group.assignment().isEmpty());
            group.commitSync(Map.of(ORDERS, new OffsetAndMetadata(0)));
        }
    }

    private void verify() throws Exception {
        try (var producer = producer(Map.of())) {
            keep(producer, ORDERS);
        }
        try (var producer = transaction()) {
            keep(producer, PAYMENTS);
            producer.commitTransaction();
        }
        try (var reader = consumer(Map.of("isolation.level", "read_committed"))) {
            Map<String, String> served = new TreeMap<>();
            for (var record : readToEnd(reader, ALL)) {
                served.put(record.topic() + "-" + record.partition() + " " + record.key(),
                    record.offset() + " " + record.value());
            }
            ensure(served.equals(expected), "served " + served + " instead of " + expected);
            ensure(!reader.listTopics().containsKey(DELETED.topic()), "a deleted topic is back");
        }
        try (var group = consumer(Map.of("group.id", "billing"))) {
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            group.subscribe(List.of(ORDERS.topic()));
            Harness.require("a record", () -> records.addAll(group.poll(POLL).records(ORDERS)));
            long resumed = records.get(0).offset();
            ensure(resumed == committed, "resumed at " + resumed + " instead of " + committed);
            commit(group, records.get(0));
        }
        System.out.println("SERVED " + expected.size());
    }

    private void commit(KafkaConsumer<String, String> group, ConsumerRecord<String, String> last) {
        committed = last.offset() + 1;
        group.commitSync(Map.of(ORDERS, new OffsetAndMetadata(committed, last.leaderEpoch(), "")));
    }

    /** Reads up to the high watermarks, and so waits for the markers of transactions. */
    private static List<ConsumerRecord<String, String>> readToEnd(
        KafkaConsumer<String, String> reader, List<TopicPartition> partitions) throws Exception {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var uncommitted = consumer(Map.of())) {
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            reader.assign(partitions);
            Harness.require("the end of every partition", () -> {
                reader.poll(POLL).forEach(records::add);
                return partitions.stream().allMatch(it -> reader.position(it) >= ends.get(it));
            });
        }
        return records;
    }

    private void keep(KafkaProducer<String, String> producer, TopicPartition to) throws Exception {
        String key = "key" + (to.equals(COMPACTED) ? random.nextInt(8) : random.nextLong());
        expected.put(to + " " + key, send(producer, to, key));
    }

    /** Returns the offset and the value of the acknowledged record. */
    private String send(KafkaProducer<String, String> producer, TopicPartition to, String key)
        throws Exception {
        String value = Long.toHexString(random.nextLong());
        long age = to.equals(OLD) ? Duration.ofDays(30).toMillis() : 0;
        long time = System.currentTimeMillis() - age;
        var record = new ProducerRecord<>(to.topic(), to.partition(), time, key, value);
        return producer.send(record).get().offset() + " " + value;
    }

    private static NewTopic topic(TopicPartition only) {
        return new NewTopic(only.topic(), 1, (short) 1);
    }

    private static KafkaProducer<String, String> transaction() {
        var producer =
            producer(Map.of("transactional.id", "till", "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(BROKER);
        settings.putAll(own);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(BROKER);
        settings.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
        settings.putAll(own);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static void ensure(boolean holds, String failure) {
        if (!holds) {
            throw new IllegalStateException(failure);
        }
    }
}
