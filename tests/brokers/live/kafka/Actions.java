import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;

/** What applications and operators do to Kafka in a {@link Day}. No client outlives the step. */
final class Actions {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** The first node is the preferred leader, as the mutation trials need. */
    private static final List<Integer> ALL_NODES =
        IntStream.rangeClosed(1, Layout.NODES).boxed().toList();
    private static final List<String> CODECS = List.of("gzip", "snappy", "lz4", "zstd");
    private static final int REPLACED_KEYS = 7;

    private final Day day;
    private final Admin admin = Clients.admin();
    private final KafkaProducer<String, byte[]> plain = producer(Map.of("linger.ms", 0));

    Actions(Day day) {
        this.day = day;
    }

    void run(String verb, String subject, List<String> rest) throws Exception {
        switch (verb) {
            case "create" -> create(subject, Integer.parseInt(rest.get(0)),
                rest.subList(1, rest.size()));
            case "resize" -> admin.createPartitions(Map.of(subject, NewPartitions.increaseTo(
                Integer.parseInt(rest.get(0)), List.of(ALL_NODES)))).all().get();
            case "delete" -> admin.deleteTopics(List.of(subject)).all().get();
            case "send" -> send(partition(subject), rest.get(0), Integer.parseInt(rest.get(1)));
            case "consume" -> consume(subject, Integer.parseInt(rest.get(0)),
                rest.subList(1, rest.size()));
            case "rewind" -> rewind(subject, partition(rest.get(0)));
            case "delete-group" -> admin.deleteConsumerGroups(List.of(subject)).all().get();
            case "trim" -> trim(partition(subject), Integer.parseInt(rest.get(0)));
            case "assign" -> assign(partition(subject), rest.stream().map(Integer::valueOf));
            case "change-disk" -> changeDisk(partition(subject));
            case "deploy" -> workload(subject).createTopics(admin);
            case "work" -> work(workload(subject), Integer.parseInt(rest.get(0)));
            default -> throw new AssertionError(verb);
        }
    }

    void close() {
        plain.close(TIMEOUT);
        admin.close(TIMEOUT);
    }

    static TopicPartition partition(String queue) {
        int dash = queue.lastIndexOf('-');
        return new TopicPartition(
            queue.substring(0, dash), Integer.parseInt(queue.substring(dash + 1)));
    }

    private static KafkaProducer<String, byte[]> producer(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(overrides);
        settings.putAll(Map.of(
            "max.block.ms", 20_000, "request.timeout.ms", 15_000, "delivery.timeout.ms", 20_000));
        return Clients.producer(settings);
    }

    private void create(String topic, int count, List<String> lines) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        IntStream.range(0, count).forEach(number -> replicas.put(number, ALL_NODES));
        Map<String, String> settings = new HashMap<>();
        lines.forEach(line -> settings.put(line.split("=")[0], line.split("=")[1]));
        admin.createTopics(List.of(new NewTopic(topic, replicas).configs(settings))).all().get();
    }

    private void send(TopicPartition to, String kind, int count) throws Exception {
        switch (kind) {
            case "plain" -> {
                for (int sent = 0; sent < count; sent += 2) {
                    sendAll(plain, to, 2).forEach(id -> day.acknowledged(to, id));
                }
            }
            case "batch" -> {
                String codec = CODECS.get(count % CODECS.size());
                try (var producer = producer(Map.of("compression.type", codec, "linger.ms", 20))) {
                    sendAll(producer, to, count).forEach(id -> day.acknowledged(to, id));
                }
            }
            case "behind" -> sendAt(to, count, Duration.ofHours(-5));
            case "ahead" -> sendAt(to, count, Duration.ofHours(5));
            case "backfill" -> sendAt(to, count, Duration.ofDays(-30));
            case "keyed" -> sendKeyed(to, count);
            case "transactional" -> sendTransactions(to, count);
            default -> throw new AssertionError(kind);
        }
    }

    private List<String> sendAll(
        KafkaProducer<String, byte[]> producer, TopicPartition to, int count) throws Exception {
        List<String> ids = Stream.generate(day::nextId).limit(count).toList();
        List<Future<RecordMetadata>> results = new ArrayList<>();
        for (String id : ids) {
            results.add(
                producer.send(new ProducerRecord<>(to.topic(), to.partition(), id, Day.body(id))));
        }
        for (Future<RecordMetadata> result : results) {
            result.get();
        }
        return ids;
    }

    /** The producer's clock differs from the broker's by `skew`. */
    private void sendAt(TopicPartition to, int count, Duration skew) throws Exception {
        for (String id : Stream.generate(day::nextId).limit(count).toList()) {
            long time = System.currentTimeMillis() + skew.toMillis();
            plain.send(new ProducerRecord<>(to.topic(), to.partition(), time, id, Day.body(id)))
                .get();
            day.acknowledged(to, id);
        }
    }

    /** A life judges only the messages of its own producers, so these events are kept apart. */
    private static Workload workload(String name) throws Exception {
        return Workload.named(name, new Events("home/" + name + ".tsv"));
    }

    private static void work(Workload workload, int count) throws Exception {
        workload.start();
        try {
            workload.send(count);
            workload.settle();
        } finally {
            workload.stop();
        }
    }

    /** Only the last record must survive. Compaction removes the others, and their tombstones. */
    private void sendKeyed(TopicPartition to, int count) throws Exception {
        for (int index = 0; index < count; index++) {
            String key = "key" + Math.floorMod(day.nextId().hashCode(), REPLACED_KEYS);
            byte[] value = index % 4 == 3 ? null : new byte[300];
            plain.send(new ProducerRecord<>(to.topic(), to.partition(), key, value)).get();
        }
        sendAll(plain, to, 1).forEach(id -> day.acknowledged(to, id));
    }

    private void sendTransactions(TopicPartition to, int count) throws Exception {
        try (var producer = producer(Map.of("transactional.id", to.topic()))) {
            producer.initTransactions();
            if (count % 2 == 1) {
                producer.beginTransaction();
                sendAll(producer, to, 2).forEach(id -> day.aborted(to, id));
                producer.abortTransaction();
            }
            producer.beginTransaction();
            List<String> ids = sendAll(producer, to, count);
            producer.commitTransaction();
            ids.forEach(id -> day.acknowledged(to, id));
        }
    }

    /** Joins the group, advances by at most `limit` offsets in each partition, and leaves. */
    private void consume(String group, int limit, List<String> queues) throws Exception {
        try (var consumer = Clients.consumer(Map.of("group.id", group, "max.poll.records", 1,
            "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20, "retry.backoff.ms", 30))) {
            consumer.subscribe(queues.stream().map(it -> partition(it).topic()).toList());
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (consumer.assignment().isEmpty()) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException("the group gets no partition");
                }
                consumer.poll(Duration.ofMillis(50));
            }
            Set<TopicPartition> assigned = consumer.assignment();
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(assigned, TIMEOUT);
            var committed = consumer.committed(assigned, TIMEOUT);
            Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
            consumer.endOffsets(assigned, TIMEOUT).forEach((partition, end) -> {
                OffsetAndMetadata last = committed.get(partition);
                long from = Math.max(starts.get(partition), last == null ? 0 : last.offset());
                next.put(partition, new OffsetAndMetadata(Math.min(end, from + limit)));
            });
            consumer.commitSync(next, TIMEOUT);
        }
    }

    private long offset(TopicPartition partition, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(partition, which)).all().get().get(partition).offset();
    }

    private void rewind(String group, TopicPartition partition) throws Exception {
        var start = new OffsetAndMetadata(offset(partition, OffsetSpec.earliest()));
        admin.alterConsumerGroupOffsets(group, Map.of(partition, start)).all().get();
    }

    private void trim(TopicPartition partition, int kept) throws Exception {
        long start = Math.max(0, offset(partition, OffsetSpec.latest()) - kept);
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(start))).all().get();
    }

    private void assign(TopicPartition partition, Stream<Integer> nodes) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(nodes.toList()));
        admin.alterPartitionReassignments(Map.of(partition, target)).all().get();
    }

    private void changeDisk(TopicPartition partition) throws Exception {
        var disks = admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1);
        String other = disks.keySet().stream()
            .filter(disk -> !disks.get(disk).replicaInfos().containsKey(partition))
            .findFirst().orElseThrow();
        var replica = new TopicPartitionReplica(partition.topic(), partition.partition(), 1);
        admin.alterReplicaLogDirs(Map.of(replica, other)).all().get();
    }
}
