import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** Sends mixed traffic to a new RocketMQ broker until the broker is killed. */
final class Traffic {
    /** The broker first saves consumer and delay offsets after 10 s, so traffic must outlast it. */
    private static final int SENDS = Layout.IS_DRAWN ? 840 : 3600;
    private static final int SENDS_PER_SECOND = Layout.IS_DRAWN ? 60 : 180;
    private static final int[] DELAY_LEVELS = {1, 2, 3, 18};
    private static final int[] DELAY_SECONDS = {1, 5, 10, 7200};
    private static final int MOST_FAILURES = 20;
    private static final long DAY_MILLIS = 86_400_000;

    private final Events events;
    private final TransactionMQProducer producer;
    private final Random random = new Random(7);
    private int sequence;
    private int failures;

    private Traffic(Events events) throws Exception {
        this.events = events;
        producer = Clients.startProducer(Clients::outcome);
    }

    public static void main(String[] arguments) {
        Harness.runAndHalt(() -> {
            Events events = new Events(arguments[0]);
            Clients.startNameServer();
            Harness.pause("ready");
            DefaultMQAdminExt admin = Clients.startAdmin();
            Election election = new Election(admin);
            Harness.require("the master", () -> Clients.MASTER.equals(election.master()));
            Harness.pause("first-leads");
            if (Layout.is("controller")) {
                Harness.require("the slave", election::allAreInSync);
            }
            createTopics(admin);
            Traffic traffic = new Traffic(events);
            for (Clients.Group group : Clients.groups()) {
                group.topics().forEach(topic -> events.write("subscribed", group.name(), topic));
            }
            Clients clients = new Clients(events, true);
            clients.startConsumers();
            new History(admin, traffic.producer, clients).create();
            traffic.sendUntilKilled();
        });
    }

    static void createTopic(DefaultMQAdminExt admin, String topic) throws Exception {
        TopicConfig config = new TopicConfig(topic, Clients.QUEUES, Clients.QUEUES, 6);
        admin.createAndUpdateTopicConfig(Clients.MASTER, config);
    }

    /** A broker can answer requests before the name server knows its topics. */
    static void awaitRoutes(DefaultMQAdminExt admin, List<String> topics) throws Exception {
        for (String topic : topics) {
            Harness.require(topic, () -> admin.examineTopicRouteInfo(topic) != null);
        }
    }

    private static void createTopics(DefaultMQAdminExt admin) throws Exception {
        List<String> topics = new ArrayList<>(Clients.TOPICS);
        topics.add(Drain.PROBE_TOPIC);
        for (String topic : topics) {
            Harness.retry("the creation of " + topic, () -> createTopic(admin, topic));
        }
        awaitRoutes(admin, topics);
        if (Clients.HAS_TIMERS_AND_POP) {
            Class<?> mode = Class.forName("org.apache.rocketmq.common.message.MessageRequestMode");
            admin.getClass()
                .getMethod("setMessageRequestMode", String.class, String.class, String.class,
                    mode, int.class, long.class)
                .invoke(admin, Clients.MASTER, "Pop", Clients.POP.name(),
                    mode.getField("POP").get(null), 0, 10_000L);
        }
    }

    private void sendUntilKilled() throws Exception {
        long began = System.currentTimeMillis();
        for (int count = 0; ; count++) {
            long due = began + count * 1000L / SENDS_PER_SECOND;
            Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
            if (count == SENDS * 3 / 4) {
                Harness.pause("midway");
            }
            if (count == SENDS) {
                Harness.announce("loaded");
            }
            try {
                // A POP response that the crash interrupts is repeated only after a minute, which
                // is longer than a trial. POP traffic therefore ends shortly before the crash.
                sendOne(Clients.HAS_TIMERS_AND_POP && count < SENDS - SENDS_PER_SECOND);
            } catch (Exception error) {
                if (count < SENDS || Layout.HAS_POWER_CUTS) {
                    // Sends fail on a busy host, and after a failover. They are unacknowledged.
                    if (++failures > MOST_FAILURES && !Layout.HAS_POWER_CUTS) {
                        throw error;
                    }
                    continue;
                }
                // The consumers still have to record the messages that they have fetched.
                Thread.sleep(1000);
                return;
            }
        }
    }

    private void sendOne(boolean withPop) throws Exception {
        int choice = random.nextInt(100);
        if (choice < 2) {
            sendBatch();
        } else if (choice < 3) {
            // The client compresses bodies of this size.
            send(next("Orders", "big", 20_000 + random.nextInt(20_000)), 0);
        } else if (choice < 13) {
            sendDelayed();
        } else if (choice < 28) {
            sendTransaction();
        } else if (choice < 38 && Clients.HAS_TIMERS_AND_POP) {
            sendTimer();
        } else if (choice < 46 && withPop) {
            send(next("Pop", "Pop", 200), 0);
        } else if (choice >= 95 && Layout.has("recreated")) {
            send(next(Clients.RECREATED_TOPIC, "again", 200), 0);
        } else {
            String topic = choice < 80 ? "Orders" : "Pay";
            send(next(topic, topic, 100 + random.nextInt(500)), 0);
        }
    }

    private void sendBatch() throws Exception {
        List<Message> batch = new ArrayList<>();
        for (int index = 0; index < 10; index++) {
            Message message = next("Logs", "batch", 150);
            events.write("send", message.getKeys(), "Logs", "plain", 0);
            batch.add(message);
        }
        SendResult result = producer.send(batch);
        for (int index = 0; index < batch.size(); index++) {
            acknowledged(batch.get(index), result, index);
        }
    }

    private void sendDelayed() throws Exception {
        // Power cuts are kept for a day, so the longest delay could end during a trial.
        int level = random.nextInt(DELAY_LEVELS.length - (Layout.HAS_POWER_CUTS ? 1 : 0));
        Message message = next("Delay", "delay", 200);
        message.setDelayTimeLevel(DELAY_LEVELS[level]);
        send(message, System.currentTimeMillis() + DELAY_SECONDS[level] * 1000L);
    }

    private void sendTimer() throws Exception {
        long delay = random.nextInt(4) == 0 ? DAY_MILLIS : 2000 + random.nextInt(8000);
        long due = System.currentTimeMillis() + delay;
        Message message = next("Timer", "timer", 200);
        Clients.setTimer(message, due);
        send(message, due);
    }

    private void sendTransaction() throws Exception {
        int choice = random.nextInt(10);
        String state = choice < 6 ? "committed" : choice < 8 ? "aborted" : "deferred";
        Message message = next("Tx", state, 200);
        events.write("send", message.getKeys(), "Tx", state, 0);
        acknowledged(message, producer.sendMessageInTransaction(message, null), 0);
    }

    private Message next(String topic, String prefix, int size) {
        return Clients.message(topic, prefix + sequence++, size);
    }

    private void send(Message message, long due) throws Exception {
        events.write("send", message.getKeys(), message.getTopic(), "plain", due);
        acknowledged(message, producer.send(message), 0);
    }

    private void acknowledged(Message message, SendResult result, int index) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            return;
        }
        events.write("ack", message.getKeys(),
            message.getTopic() + "-" + result.getMessageQueue().getQueueId(),
            result.getQueueOffset() + index);
    }
}
