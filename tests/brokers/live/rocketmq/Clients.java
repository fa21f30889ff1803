import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.store.OffsetStore;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.namesrv.NamesrvStartup;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** The application: the same producer and consumer groups run before and after the crash. */
final class Clients {
    static final String NAME_SERVER = "127.0.0.1:9876";
    static final String MASTER = Election.address(0);
    static final String BROKER_NAME = "broker-a";
    static final boolean ELECTS = Layout.is("dledger") || Layout.is("controller");
    /** Each node has its own state for both, so a failover would make runs incomparable. */
    static final boolean HAS_TIMERS_AND_POP =
        !System.getProperty("live.release").startsWith("4.") && !ELECTS;
    static final String IDLE_TOPIC = "Idle";
    static final String RECREATED_TOPIC = "Again";
    static final List<String> TOPICS = List.of(
        "Orders", "Pay", "Logs", "Delay", "Timer", "Tx", "Pop", IDLE_TOPIC, RECREATED_TOPIC);
    static final int QUEUES = 2;

    static final Group PUSH =
        new Group("push", List.of("Orders", "Pay", "Delay", "Timer", "Tx", IDLE_TOPIC));
    static final Group LITE = new Group("lite", List.of("Orders", "Logs"));
    static final Group POP = new Group("pop", List.of("Pop"));

    /** A consumer group and its subscriptions. */
    record Group(String name, List<String> topics) { }

    /** Answers the broker's check of an undecided transaction. */
    interface Checker {
        LocalTransactionState check(String id);
    }

    private final Events events;
    private final boolean beforeCrash;
    private final long startedAt = System.currentTimeMillis();
    private final AtomicLong deliveries = new AtomicLong();
    private final Set<String> receivedIds = ConcurrentHashMap.newKeySet();
    private DefaultMQPushConsumer push;
    private DefaultLitePullConsumer lite;

    Clients(Events events, boolean beforeCrash) {
        this.events = events;
        this.beforeCrash = beforeCrash;
    }

    /** Runs the name server and its controller in this process, which saves one JVM per run. */
    static void startNameServer() {
        NamesrvStartup.main(new String[] {"-c", "coordinator.conf"});
    }

    static List<Group> groups() {
        List<Group> groups = new ArrayList<>(List.of(PUSH, LITE));
        if (HAS_TIMERS_AND_POP) {
            groups.add(POP);
        }
        return groups;
    }

    /** Lets all clients share one connection, and shortens their intervals to fit a short run. */
    static <T extends ClientConfig> T configure(T client) {
        client.setNamesrvAddr(NAME_SERVER);
        client.setInstanceName("live");
        client.setMqClientApiTimeout(20_000);
        client.setPollNameServerInterval(3000);
        client.setHeartbeatBrokerInterval(2000);
        client.setPersistConsumerOffsetInterval(1000);
        return client;
    }

    static DefaultMQAdminExt startAdmin() throws Exception {
        DefaultMQAdminExt admin = configure(new DefaultMQAdminExt());
        admin.start();
        return admin;
    }

    static MessageQueue queue(String topic, int id) {
        return new MessageQueue(topic, BROKER_NAME, id);
    }

    static Message message(String topic, String id, int size) {
        return new Message(topic, size % 2 == 0 ? "created" : "退款", id, Payload.of(id, size));
    }

    static void setTimer(Message message, long due) {
        MessageAccessor.putProperty(message, "TIMER_DELIVER_MS", Long.toString(due));
    }

    /** Returns the outcome that the producer chose. It is the prefix of the id. */
    static LocalTransactionState outcome(String id) {
        if (id.startsWith("committed")) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
        return id.startsWith("aborted")
            ? LocalTransactionState.ROLLBACK_MESSAGE : LocalTransactionState.UNKNOW;
    }

    static TransactionMQProducer startProducer(Checker checker) throws Exception {
        TransactionMQProducer producer = configure(new TransactionMQProducer("producer"));
        producer.setSendMsgTimeout(20_000);
        // A retry could store a message twice, which would look like a side effect of recovery.
        producer.setRetryTimesWhenSendFailed(0);
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object unused) {
                return outcome(message.getKeys());
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return checker.check(String.valueOf(message.getKeys()));
            }
        });
        producer.start();
        return producer;
    }

    void startConsumers() throws Exception {
        push = pushConsumer(PUSH);
        push.start();
        if (HAS_TIMERS_AND_POP) {
            DefaultMQPushConsumer pop = pushConsumer(POP);
            // Reflection lets the same source compile against 4.9, which lacks this method.
            pop.getClass().getMethod("setClientRebalance", boolean.class).invoke(pop, false);
            pop.start();
        }
        lite = configure(new DefaultLitePullConsumer(LITE.name()));
        lite.setAutoCommitIntervalMillis(1000);
        for (String topic : LITE.topics()) {
            lite.subscribe(topic, "*");
        }
        lite.start();
        Harness.inBackground(this::pollForever);
    }

    long deliveries() {
        return deliveries.get();
    }

    boolean hasReceived(String id) {
        return receivedIds.contains(id);
    }

    /** Returns true if the broker stored the message during this run. */
    boolean isNew(MessageExt message) {
        return message.getStoreTimestamp() >= startedAt;
    }

    /** Returns the offsets that a group's client holds, or null if only the broker holds them. */
    OffsetStore clientOffsets(Group group) {
        if (group == POP) {
            return null;
        }
        return group == LITE ? lite.getOffsetStore() : pushOffsets();
    }

    @SuppressWarnings("deprecation")
    private OffsetStore pushOffsets() {
        return push.getDefaultMQPushConsumerImpl().getOffsetStore();
    }

    private void pollForever() throws InterruptedException {
        while (true) {
            lite.poll(500).forEach(message -> received(LITE, message));
            if (beforeCrash) {
                // This group lags, so that the crash finds messages that it has not consumed.
                Thread.sleep(14);
            }
        }
    }

    private DefaultMQPushConsumer pushConsumer(Group group) throws Exception {
        DefaultMQPushConsumer consumer = configure(new DefaultMQPushConsumer(group.name()));
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.setMaxReconsumeTimes(1);
        for (String topic : group.topics()) {
            consumer.subscribe(topic, "*");
        }
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            MessageExt message = messages.get(0);
            received(group, message);
            // Some messages fail, so that the store has retry and dead-letter copies.
            boolean fails = beforeCrash
                && String.valueOf(message.getKeys()).matches("(Pay|Pop).*[37]7");
            return fails ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }

    private void received(Group group, MessageExt message) {
        deliveries.incrementAndGet();
        if (Payload.isIntact(message.getKeys(), message.getBody())) {
            receivedIds.add(message.getKeys());
            // The offset of a retry or of a new copy says nothing about a rewind.
            boolean original = message.getReconsumeTimes() == 0 && (beforeCrash || !isNew(message));
            events.write("received", group.name(), message.getKeys(),
                message.getTopic() + "-" + message.getQueueId(),
                original ? message.getQueueOffset() : -1);
        }
    }
}
