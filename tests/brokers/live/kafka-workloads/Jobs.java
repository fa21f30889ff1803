import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A share group that acknowledges each job. */
final class Jobs implements Workload {
    private static final Clients.Group GROUP = new Clients.Group("workers", List.of("jobs"));
    private static final String TOPIC = GROUP.topics().get(0);
    private static final int PROBES = 5;
    private static final int PATIENCE_SECONDS = 40;

    private final Events events;
    private final List<String> sent = new ArrayList<>();
    private final Set<String> finished = ConcurrentHashMap.newKeySet();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private KafkaProducer<String, byte[]> producer;
    private volatile boolean isStopping;

    Jobs(Events events) {
        this.events = events;
    }

    @Override
    public void createTopics(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) Layout.NODES))).all().get();
        var fromStart = new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP.name());
        admin.incrementalAlterConfigs(Map.of(group, List.of(fromStart))).all().get();
        events.write("subscribed", GROUP.name(), TOPIC);
    }

    @Override
    public void start() {
        producer = Clients.producer(Map.of());
        Harness.inBackground(this::work);
    }

    private void work() throws InterruptedException {
        var settings = Clients.settings(Map.of("group.id", GROUP.name(),
            "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 100));
        try (var consumer = new KafkaShareConsumer<>(
            settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(GROUP.topics());
            while (!isStopping) {
                try {
                    finishSome(consumer);
                } catch (KafkaException error) {
                    System.out.println(GROUP.name() + " will retry after " + error);
                    Thread.sleep(500);
                }
            }
        } catch (KafkaException error) {
            System.out.println(GROUP.name() + " cannot leave its group: " + error);
        }
        stopped.countDown();
    }

    /** A job counts as finished only when the broker has accepted its acknowledgement. */
    private void finishSome(KafkaShareConsumer<String, byte[]> consumer) {
        var records = consumer.poll(Duration.ofMillis(200));
        records.forEach(consumer::acknowledge);
        if (records.isEmpty()) {
            return;
        }
        if (consumer.commitSync().values().stream().noneMatch(Optional::isPresent)) {
            for (var record : records) {
                Clients.received(events, GROUP, record);
                finished.add(record.key());
            }
        }
    }

    @Override
    public void send(int count) {
        for (int index = 0; index < count; index++) {
            String id = TOPIC + sent.size();
            sent.add(id);
            events.write("send", id, TOPIC, "plain", 0);
            producer.send(Clients.record(TOPIC, id, 100), (result, error) -> {
                if (error == null) {
                    events.write("ack", id, TOPIC + "-0", result.offset());
                }
            });
        }
    }

    @Override
    public void settle() throws InterruptedException {
        Harness.require("the jobs", () -> finished.containsAll(sent));
    }

    @Override
    public void probe() throws InterruptedException {
        for (int index = 0; index < PROBES; index++) {
            sent.add("probe" + index);
            producer.send(Clients.record(TOPIC, "probe" + index, 100));
        }
        if (!Harness.await(PATIENCE_SECONDS, () -> finished.containsAll(sent))) {
            events.write("blocked", GROUP.name() + " on " + TOPIC + "-0", "it gets no new job");
        }
    }

    @Override
    public void stop() throws InterruptedException {
        isStopping = true;
        stopped.await();
        producer.close(Duration.ofSeconds(10));
    }
}
