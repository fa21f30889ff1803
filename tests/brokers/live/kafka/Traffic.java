import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Sends mixed traffic to a new Kafka cluster until xtask ends this process. */
final class Traffic {
    private static final int ROUNDS = Layout.IS_DRAWN ? 32 : 100;
    /** The topic `events` gets enough bytes for two closed segments. */
    private static final int EVENT_BYTES = 200_000 / ROUNDS;
    private static final int ROUNDS_BEFORE_KILL = 10;
    private static final int ROUNDS_AFTER_FAILOVER = 5;
    private static final int ROUNDS_PER_ABANDONED_TRANSACTION = 50;
    private static final boolean IS_TIERED = Layout.has("workloads") || Layout.has("tiered");
    /** The offsets of a group can be reset only after its members from before a crash expire. */
    private static final int SESSION_MILLIS = Layout.HAS_POWER_CUTS ? 10_000 : 45_000;

    private final Events events;
    private final KafkaProducer<String, byte[]> plain = Clients.producer(Map.of());
    private final List<KafkaProducer<String, byte[]>> compressing = new ArrayList<>();
    private final KafkaProducer<String, byte[]> transactional =
        Clients.producer(Map.of("transactional.id", "pay"));
    private final List<Workload> workloads;
    private int sequence;

    private Traffic(Events events) throws ReflectiveOperationException {
        this.events = events;
        workloads = Workload.all(events);
        for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
            compressing.add(Clients.producer(Map.of("compression.type", codec)));
        }
    }

    public static void main(String[] arguments) {
        Harness.runAndHalt(() -> {
            Events events = new Events(arguments[0]);
            Coordinator.start();
            Harness.pause("ready");
            Admin admin = Clients.admin();
            Harness.require("every node",
                () -> admin.describeCluster().nodes().get().size() == Layout.NODES);
            short replicas = (short) Layout.NODES;
            admin.createTopics(List.of(
                new NewTopic("orders", 2, replicas),
                new NewTopic("clicks", 1, replicas),
                new NewTopic(Clients.TRANSACTIONAL_TOPIC, 2, replicas),
                // This topic rolls, so that damage can also hit a segment that recovery skips.
                new NewTopic("events", 1, replicas)
                    .configs(Map.of("segment.bytes", "1048576", "file.delete.delay.ms", "100"))
            )).all().get();
            new History(admin, events).create();
            for (Clients.Group group : Clients.GROUPS) {
                group.topics().forEach(topic -> events.write("subscribed", group.name(), topic));
                Harness.inBackground(() -> consume(events, group));
            }
            new Traffic(events).run(admin);
        });
    }

    private static void consume(Events events, Clients.Group group) throws InterruptedException {
        var consumer = Clients.consumer(Map.of("group.id", group.name(),
            "auto.offset.reset", "earliest", "session.timeout.ms", SESSION_MILLIS));
        consumer.subscribe(group.topics());
        while (true) {
            try {
                var records = consumer.poll(Duration.ofMillis(500));
                records.forEach(record -> Clients.received(events, group, record));
                if (!records.isEmpty()) {
                    consumer.commitSync();
                }
            } catch (KafkaException error) {
                System.out.println(group.name() + " will retry after " + error);
            }
            Thread.sleep(400);
        }
    }

    private void run(Admin admin) throws Exception {
        transactional.initTransactions();
        startWorkloads(admin);
        sendRounds(ROUNDS * 3 / 4);
        for (Clients.Group group : Clients.GROUPS) {
            Harness.require("a commit by " + group.name(), () -> !admin
                .listConsumerGroupOffsets(group.name()).partitionsToOffsetAndMetadata().get()
                .isEmpty());
        }
        plain.flush();
        Harness.pause("midway");
        if (Layout.HAS_POWER_CUTS) {
            sendForever();
        }
        if (Layout.is("shrunken")) {
            Harness.require("the ISR to shrink", () -> admin
                .describeTopics(admin.listTopics().names().get()).allTopicNames().get().values()
                .stream().flatMap(topic -> topic.partitions().stream())
                .allMatch(info -> info.isr().size() == 1));
        }
        sendRounds(ROUNDS / 4);
        for (Workload workload : workloads) {
            workload.settle();
        }
        abandonTransaction("abandoned");
        sendTransaction(0);
        // No transaction ends near the kill. A restarted coordinator can drop the markers that it
        // still owes, which would leave a hanging transaction in every trial of this recording.
        int round = 0;
        while (round < ROUNDS_BEFORE_KILL) {
            sendRound(round++);
        }
        Harness.announce("loaded");
        int roundsWithoutNode = 0;
        while (roundsWithoutNode < ROUNDS_AFTER_FAILOVER) {
            sendRound(round++);
            if (Layout.PEERS_FIRST && hasFailedOver(admin)) {
                roundsWithoutNode++;
            }
        }
        plain.flush();
        compressing.forEach(KafkaProducer::flush);
        admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get()
            .forEach((topic, description) -> description.partitions().forEach(info ->
                events.write("leader", topic + "-" + info.partition(), info.leader().id() - 1)));
        Harness.pause("failed-over");
        if (Layout.is("zookeeper")) {
            Coordinator.awaitExpiredSessions();
        }
    }

    /** A power cut can interrupt any step of a transaction, of compaction or of an upload. */
    private void sendForever() throws Exception {
        Harness.announce("loaded");
        for (int round = 0; ; round++) {
            if (round % ROUNDS_PER_ABANDONED_TRANSACTION == 0) {
                abandonTransaction("abandoned" + round);
            }
            plain.send(Clients.record(History.COMPACTED_TOPIC, History.REPLACED_KEY, 200));
            send(plain, History.COMPACTED_TOPIC, 2, 200, "plain");
            sendToWorkloads();
            sendRound(round);
            sendTransaction(round);
            Thread.sleep(100);
        }
    }

    /** The timeout has passed when a trial starts, so the coordinator aborts this transaction. */
    private void abandonTransaction(String id) {
        var producer =
            Clients.producer(Map.of("transactional.id", id, "transaction.timeout.ms", 10_000));
        producer.initTransactions();
        sendInTransaction(producer);
    }

    /** The tiered topic gets several segments in remote storage before the other traffic. */
    private void startWorkloads(Admin admin) throws Exception {
        if (!IS_TIERED) {
            return;
        }
        for (Workload workload : workloads) {
            workload.createTopics(admin);
            workload.start();
        }
        admin.createTopics(List.of(new NewTopic(Clients.TIERED_TOPIC, 1, (short) Layout.NODES)
            .configs(Map.of("remote.storage.enable", "true", "segment.ms", "1500",
                "local.retention.ms", "4000", "file.delete.delay.ms", "100")))).all().get();
        var first = Map.of(new TopicPartition(Clients.TIERED_TOPIC, 0), OffsetSpec.earliestLocal());
        Harness.require("local retention", () -> {
            sendToWorkloads();
            return admin.listOffsets(first).all().get().values().iterator().next().offset() > 100;
        });
    }

    private void sendToWorkloads() throws Exception {
        if (IS_TIERED) {
            send(plain, Clients.TIERED_TOPIC, 6, 200, "plain");
        }
        for (Workload workload : workloads) {
            workload.send(12);
        }
    }

    private static boolean hasFailedOver(Admin admin) throws Exception {
        // Few records are sent while the cluster waits for the killed node.
        Thread.sleep(Layout.IS_DRAWN ? 400 : 0);
        return admin.describeCluster().nodes().get().size() < Layout.NODES;
    }

    private void sendRounds(int count) throws Exception {
        for (int round = 0; round < count; round++) {
            sendToWorkloads();
            sendRound(round);
            sendTransaction(round);
        }
    }

    private void sendRound(int round) throws InterruptedException {
        send(plain, "orders", 16, 200, "plain");
        send(plain, "events", 12, EVENT_BYTES, "plain");
        send(compressing.get(round % compressing.size()), "clicks", 10, 150, "plain");
        if (Layout.has("recreated")) {
            send(plain, History.RECREATED_TOPIC, 3, 200, "plain");
        }
        Thread.sleep(50);
    }

    private void sendTransaction(int round) {
        List<String> ids = sendInTransaction(transactional);
        if (round % 4 == 3) {
            setState(ids, "aborted");
            transactional.abortTransaction();
        } else {
            setState(ids, "in-doubt");
            transactional.commitTransaction();
            setState(ids, "committed");
        }
    }

    private List<String> sendInTransaction(KafkaProducer<String, byte[]> producer) {
        producer.beginTransaction();
        List<String> ids = new ArrayList<>();
        for (int batch = 0; batch < 2; batch++) {
            ids.addAll(send(producer, Clients.TRANSACTIONAL_TOPIC, 6, 150, "open"));
            producer.flush();
        }
        return ids;
    }

    private void setState(List<String> ids, String state) {
        ids.forEach(id -> events.write("state", id, state));
    }

    private List<String> send(
        KafkaProducer<String, byte[]> producer, String topic, int count, int size, String state) {
        List<String> ids = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            String id = topic + sequence++;
            ids.add(id);
            events.write("send", id, topic, state, 0);
            producer.send(Clients.record(topic, id, size), (result, error) -> {
                if (error == null) {
                    events.write("ack", id, topic + "-" + result.partition(), result.offset());
                }
            });
        }
        return ids;
    }
}
