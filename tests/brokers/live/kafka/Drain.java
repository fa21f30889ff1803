import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Resumes the groups on a restarted Kafka cluster, then reads every partition from its start. */
final class Drain {
    /** With the shortened intervals, retention has run at least once after this time. */
    private static final long RETENTION_MILLIS = 2500;
    private static final long STALLED_MILLIS = 8000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Events events;
    private final Admin admin = Clients.admin();
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final Map<TopicPartition, Long> stableEnds = new HashMap<>();
    private final Set<TopicPartition> probed = new HashSet<>();

    Drain(Events events) {
        this.events = events;
    }

    public static void main(String[] arguments) {
        Harness.runAndHalt(() -> {
            Events events = new Events(arguments[0]);
            Coordinator.start();
            if (Layout.HAS_POWER_CUTS && Layout.is("zookeeper")) {
                Coordinator.awaitExpiredSessions();
            }
            Harness.pause("ready");
            new Drain(events).run();
            Harness.pause("done");
            Readout.saveAndPause("readout");
        });
    }

    private void run() throws Exception {
        if (Layout.PEERS_FIRST) {
            Harness.require("the other nodes to lead", () -> all(Drain::hasLeader));
            Harness.pause("peers-lead");
        }
        if (Layout.NODES > 1 && Layout.LIVING_NODES == Layout.NODES) {
            leadFromDamagedNode();
        }
        readEverything();
        if (Layout.HAS_POWER_CUTS) {
            probeEveryPartition();
        }
        probeWorkloads();
    }

    private void probeEveryPartition() throws Exception {
        try (var producer = Clients.producer(
            Map.of("delivery.timeout.ms", 20_000, "request.timeout.ms", 10_000))) {
            for (TopicPartition partition : partitions().keySet()) {
                var record = new ProducerRecord<>(
                    partition.topic(), partition.partition(), "probe", new byte[1]);
                if (!partition.topic().startsWith("__")) {
                    producer.send(record, (stored, error) -> {
                        if (error != null) {
                            events.write("blocked", "every producer on " + partition, error);
                        }
                    });
                }
            }
        }
    }

    private void probeWorkloads() throws Exception {
        List<Workload> workloads = Workload.all(events);
        workloads.forEach(Workload::start);
        for (Workload workload : workloads) {
            workload.probe();
            workload.stop();
        }
    }

    /** Waits until every replica is in sync, or gives up on those that do not catch up. */
    void awaitReplicas() throws InterruptedException {
        Harness.await(60, () -> all(info -> hasLeader(info) && info.isr().size() == Layout.NODES));
    }

    void readEverything() throws Exception {
        Harness.await(20, () -> all(Drain::hasLeader));
        long onlineAt = System.currentTimeMillis();
        List<TopicPartition> online = new ArrayList<>();
        partitions().forEach((partition, info) -> {
            if (hasLeader(info)) {
                online.add(partition);
            } else {
                events.write("blocked", "every consumer on " + partition, "it has no leader");
            }
        });
        probeTransactions(online);
        Thread.sleep(Math.max(0, onlineAt + RETENTION_MILLIS - System.currentTimeMillis()));
        try (var committed = consumer(Map.of("auto.offset.reset", "none"));
            var uncommitted = consumer(Map.of("isolation.level", "read_uncommitted"))) {
            online.removeIf(partition -> !reportsEnd(uncommitted, partition));
            // The coordinator aborts the transactions that have timed out every 10 s.
            Harness.await(15, () -> {
                ends.putAll(uncommitted.endOffsets(online, TIMEOUT));
                stableEnds.putAll(committed.endOffsets(online, TIMEOUT));
                return ends.equals(stableEnds);
            });
            for (Clients.Group group : Clients.GROUPS) {
                resume(group, online);
            }
            // Remote retention has run by the time that the tiered topic is read.
            online.sort(Comparator.comparing(it -> it.topic().equals(Clients.TIERED_TOPIC)));
            for (TopicPartition partition : online) {
                long start = committed.beginningOffsets(Set.of(partition), TIMEOUT).get(partition);
                events.write("start", partition, start);
                long firstFailure = readAll(committed, partition, start, stableEnds.get(partition),
                    id -> events.write("stored", id, false));
                if (firstFailure < stableEnds.get(partition)) {
                    events.write("blocked", "a consumer that replays " + partition,
                        "stays at offset " + firstFailure);
                }
                if (partition.topic().equals(Clients.TRANSACTIONAL_TOPIC)) {
                    readAll(uncommitted, partition, start, ends.get(partition),
                        id -> events.write("held", id));
                }
            }
        }
    }

    /** A tiered partition reports no offsets while the broker cannot load its remote metadata. */
    private boolean reportsEnd(KafkaConsumer<String, byte[]> consumer, TopicPartition partition) {
        try {
            consumer.endOffsets(Set.of(partition), TIMEOUT);
            return true;
        } catch (KafkaException error) {
            events.write("blocked", "every consumer on " + partition, error);
            return false;
        }
    }

    /** Damage on a follower stays hidden until it leads, as it will after some later failover. */
    private void leadFromDamagedNode() throws Exception {
        Harness.await(30, () -> all(info -> info.isr().size() == Layout.NODES));
        Map<TopicPartition, Optional<NewPartitionReassignment>> orders = new HashMap<>();
        partitions().forEach((partition, info) -> {
            if (info.isr().stream().anyMatch(node -> node.id() == Clients.DAMAGED_NODE)) {
                List<Integer> replicas = info.replicas().stream().map(Node::id)
                    .sorted(Comparator.comparing(id -> id != Clients.DAMAGED_NODE)).toList();
                orders.put(partition, Optional.of(new NewPartitionReassignment(replicas)));
            }
        });
        if (orders.isEmpty()) {
            return;
        }
        admin.alterPartitionReassignments(orders).all().get();
        Harness.await(20, () -> {
            admin.electLeaders(ElectionType.PREFERRED, orders.keySet()).partitions().get();
            Map<TopicPartition, TopicPartitionInfo> now = partitions();
            return orders.keySet().stream().map(now::get)
                .allMatch(info -> hasLeader(info) && info.leader().id() == Clients.DAMAGED_NODE);
        });
    }

    /** A new transactional id is used, because a marker of the old one would end a hanging one. */
    private void probeTransactions(List<TopicPartition> online) {
        if (online.stream().noneMatch(each -> each.topic().equals(Clients.TRANSACTIONAL_TOPIC))) {
            return;
        }
        var producer =
            Clients.producer(Map.of("transactional.id", "probe", "max.block.ms", 30_000));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(Clients.record(Clients.TRANSACTIONAL_TOPIC, "probe", 20));
            producer.commitTransaction();
        } catch (KafkaException error) {
            events.write("transactions-dead", error);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Partitions are assigned, because joining would wait 45 s for the members of the crash. */
    private void resume(Clients.Group group, List<TopicPartition> online) {
        try (var consumer = consumer(Map.of("group.id", group.name()))) {
            for (TopicPartition partition : online) {
                if (group.topics().contains(partition.topic())) {
                    resume(group, consumer, partition);
                }
            }
        }
    }

    private void resume(
        Clients.Group group, KafkaConsumer<String, byte[]> consumer, TopicPartition partition) {
        String who = group.name() + " on " + partition;
        long end = ends.get(partition);
        try {
            consumer.assign(List.of(partition));
            var committed = consumer.committed(Set.of(partition), TIMEOUT).get(partition);
            if (committed != null) {
                events.write("committed", partition, committed.offset());
            }
            long start = Math.min(consumer.position(partition, TIMEOUT), end);
            long reached = readOrProbe(consumer, partition, stableEnds.get(partition),
                record -> Clients.received(events, group, record));
            events.write("position", group.name(), partition, start, Math.min(start, reached));
            if (stableEnds.get(partition) < end) {
                events.write("blocked", who, "a transaction hangs at " + stableEnds.get(partition));
            } else if (reached < end) {
                events.write("blocked", who, "stays at offset " + reached);
            }
        } catch (KafkaException error) {
            events.write("blocked", who, error + ", caused by " + error.getCause());
        }
    }

    /**
     * Seeks past every offset that fails, to find all that the broker can still serve. Returns the
     * position at which a consumer that does not seek would stop.
     */
    private long readAll(KafkaConsumer<String, byte[]> consumer, TopicPartition partition,
        long start, long end, Consumer<String> found) {
        consumer.assign(List.of(partition));
        long step = 1;
        long firstFailure = end;
        for (long offset = start; offset < end;) {
            consumer.seek(partition, offset);
            try {
                long reached = readOrProbe(consumer, partition, end, record -> {
                    if (Payload.isIntact(record.key(), record.value())) {
                        found.accept(record.key());
                    }
                });
                firstFailure = Math.min(firstFailure, reached);
                // A stall takes seconds, so the steps grow while the partition stays silent.
                offset = reached + step;
                step *= 8;
            } catch (KafkaException error) {
                long reached = Math.max(offset, consumer.position(partition, TIMEOUT));
                firstFailure = Math.min(firstFailure, reached);
                offset = reached + 1;
            }
        }
        return firstFailure;
    }

    /**
     * A consumer also stays where the last offsets of a log have no record. It is blocked only if a
     * new record does not move it. That record has no key, so that no application uses it.
     */
    private long readOrProbe(KafkaConsumer<String, byte[]> consumer, TopicPartition partition,
        long end, Consumer<ConsumerRecord<String, byte[]>> handler) {
        long reached = readTo(consumer, partition, end, handler);
        if (reached >= end || !probed.add(partition)) {
            return reached;
        }
        var producer = Clients.producer(Map.of("max.block.ms", 10_000));
        producer.send(
            new ProducerRecord<>(partition.topic(), partition.partition(), null, new byte[1]));
        producer.close(Duration.ofSeconds(10));
        return readTo(consumer, partition, end, handler);
    }

    /** Returns the position, which is less than the end if the consumer has stalled. */
    static <K> long readTo(KafkaConsumer<K, byte[]> consumer, TopicPartition partition,
        long end, Consumer<ConsumerRecord<K, byte[]>> handler) {
        long position = consumer.position(partition, TIMEOUT);
        long movedAt = System.currentTimeMillis();
        while (position < end && System.currentTimeMillis() - movedAt < STALLED_MILLIS) {
            consumer.poll(Duration.ofMillis(100)).forEach(handler);
            long now = consumer.position(partition, TIMEOUT);
            if (now != position) {
                position = now;
                movedAt = System.currentTimeMillis();
            }
        }
        return position;
    }

    private static KafkaConsumer<String, byte[]> consumer(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(overrides);
        settings.put("fetch.max.wait.ms", 50);
        return Clients.consumer(settings);
    }

    private static boolean hasLeader(TopicPartitionInfo info) {
        return info.leader() != null && info.leader().id() >= 0;
    }

    private boolean all(Predicate<TopicPartitionInfo> condition) throws Exception {
        return partitions().values().stream().allMatch(condition);
    }

    private Map<TopicPartition, TopicPartitionInfo> partitions() throws Exception {
        return partitions(admin, new ListTopicsOptions());
    }

    static Map<TopicPartition, TopicPartitionInfo> partitions(
        Admin admin, ListTopicsOptions options) throws Exception {
        Map<TopicPartition, TopicPartitionInfo> partitions = new HashMap<>();
        admin.describeTopics(admin.listTopics(options).names().get()).allTopicNames().get()
            .forEach((topic, description) -> description.partitions().forEach(
                info -> partitions.put(new TopicPartition(topic, info.partition()), info)));
        return partitions;
    }
}
