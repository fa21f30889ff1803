import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.store.OffsetStore;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Resumes the application on a restarted RocketMQ broker, then reads every queue from its start.
 * The deprecated pull consumer is the only client that reads a given offset exactly once.
 */
@SuppressWarnings("deprecation")
final class Drain {
    static final String PROBE_TOPIC = "Probe";
    private static final String PROBE = "probe";
    private static final long QUIET_MILLIS = 2000;
    /** A push consumer waits 10 s before it corrects an offset that is out of range. */
    private static final long STALLED_MILLIS = 16_000;
    private static final int PROBE_SECONDS = Clients.ELECTS ? 50 : 25;
    /** A message in an earlier queue is due within seconds, so it is never pending. */
    private static final int FIRST_LONG_DELAY_QUEUE = 3;
    private static final int DELAY_QUEUES = 18;

    private final Events events;
    private final Clients clients;
    private final Set<String> checked = ConcurrentHashMap.newKeySet();
    private final List<Progress> progress = new ArrayList<>();
    private final List<String> idleProbes = new ArrayList<>();
    private final DefaultMQPullConsumer reader =
        Clients.configure(new DefaultMQPullConsumer("TOOLS_CONSUMER"));

    /** The offsets of one group in one queue. */
    private static final class Progress {
        private Clients.Group group;
        private MessageQueue queue;
        private OffsetStore brokerOffsets;
        private long start;
        private long lowest;
        private long current;
    }

    Drain(Events events) {
        this.events = events;
        clients = new Clients(events, false);
    }

    public static void main(String[] arguments) {
        Harness.runAndHalt(() -> {
            Clients.startNameServer();
            Drain drain = new Drain(new Events(arguments[0]));
            Harness.pause("ready");
            if (Clients.ELECTS) {
                awaitElection();
            }
            drain.resumeApplication();
            drain.readEverything();
            Harness.pause("done");
        });
    }

    private static void awaitElection() throws Exception {
        Election election = new Election(Clients.startAdmin());
        Harness.require("a master", () -> election.master() != null);
        Harness.pause(Layout.PEERS_FIRST ? "peers-lead" : "damaged-leads");
        election.leadFromDamagedNode();
    }

    /** Starts the consumers and the producer, and waits for the services of the broker. */
    TransactionMQProducer resumeApplication() throws Exception {
        reader.start();
        Harness.require("the route", () -> !reader.fetchSubscribeMessageQueues("Tx").isEmpty());
        // A slave can appear in the route before its master, and only the master answers this.
        Harness.require("the master", () -> reader.maxOffset(queue("Tx", 0)) >= 0);
        readCommittedOffsets();
        TransactionMQProducer producer = Clients.startProducer(this::check);
        if (Layout.has("idle")) {
            probeIdleQueue(producer);
        }
        clients.startConsumers();
        probe(producer);
        return producer;
    }

    void readEverything() throws Exception {
        awaitQuiet();
        if (!idleProbes.stream().allMatch(clients::hasReceived)) {
            events.write("blocked", "push on Idle-0", "it skips new messages");
        }
        Map<MessageQueue, Long> lastIntact = new HashMap<>();
        List<MessageQueue> queues = userQueues();
        if (Layout.has("aged")) {
            queues.addAll(agedQueues());
        }
        for (MessageQueue queue : queues) {
            events.write("start", name(queue), reader.minOffset(queue));
            for (MessageExt message : readIntact(queue)) {
                events.write("stored", message.getKeys(), clients.isNew(message));
                lastIntact.put(queue, message.getQueueOffset());
            }
        }
        for (Progress each : progress) {
            events.write("position", each.group.name(), name(each.queue), each.start, each.lowest);
            if (lastIntact.containsKey(each.queue) && each.current <= lastIntact.get(each.queue)) {
                events.write("blocked", each.group.name() + " on " + name(each.queue),
                    "stays at offset " + each.current);
            }
        }
        readHeldMessages();
    }

    /**
     * Commits only on the first check. With the shortened interval, the broker may ask again before
     * it has stored the first answer, and a second commit would be a duplicate of our own making.
     */
    private LocalTransactionState check(String id) {
        return checked.add(id) && (id.startsWith("committed") || id.startsWith("deferred"))
            ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    private void readCommittedOffsets() throws Exception {
        var instance = MQClientManager.getInstance().getOrCreateMQClientInstance(reader);
        for (Clients.Group group : Clients.groups()) {
            for (MessageQueue queue : userQueues()) {
                if (group.topics().contains(queue.getTopic())) {
                    Progress each = new Progress();
                    each.group = group;
                    each.queue = queue;
                    each.brokerOffsets = new RemoteBrokerOffsetStore(instance, group.name());
                    each.current = each.brokerOffsets.readOffset(
                        queue, ReadOffsetType.READ_FROM_STORE);
                    each.start = Math.min(each.current, reader.maxOffset(queue));
                    each.lowest = each.start;
                    progress.add(each);
                }
            }
        }
    }

    /** If the queue has restarted at 0, the group's old offset now points into these messages. */
    private void probeIdleQueue(TransactionMQProducer producer) throws InterruptedException {
        MessageQueue queue = queue(Clients.IDLE_TOPIC, 0);
        for (int index = 0; index < History.IDLE_MESSAGES + 10; index++) {
            String id = "idle" + index;
            if (!sends(() -> producer.send(Clients.message(Clients.IDLE_TOPIC, id, 20), queue))) {
                return;
            }
            idleProbes.add(id);
        }
    }

    /** On a busy host a quorum can time out, so a producer is blocked only if retries fail too. */
    private boolean sends(Callable<SendResult> send) throws InterruptedException {
        boolean isSent = Harness.await(PROBE_SECONDS, () -> send.call() != null);
        if (!isSent) {
            events.write("blocked", "the producer", "every send fails");
        }
        return isSent;
    }

    /** Each service works in order, so it has handled the older messages when a new one is done. */
    private void probe(TransactionMQProducer producer) throws Exception {
        Message delayed = probeMessage();
        delayed.setDelayTimeLevel(1);
        Message timer = probeMessage();
        Clients.setTimer(timer, System.currentTimeMillis() + 2000);
        if (!sends(() -> producer.sendMessageInTransaction(probeMessage(), null))
            || !sends(() -> producer.send(delayed, queue(PROBE_TOPIC, 0)))
            || Clients.HAS_TIMERS_AND_POP
                && !sends(() -> producer.send(timer, queue(PROBE_TOPIC, 1)))) {
            return;
        }
        if (!Harness.await(PROBE_SECONDS, () -> checked.contains(PROBE))) {
            events.write("transactions-dead", "a new transaction was never checked back");
        }
        if (!Harness.await(PROBE_SECONDS, () -> reader.maxOffset(queue(PROBE_TOPIC, 0)) > 0)) {
            events.write("blocked", "the delay service", "a new message never arrived");
        }
        if (Clients.HAS_TIMERS_AND_POP
            && !Harness.await(PROBE_SECONDS, () -> reader.maxOffset(queue(PROBE_TOPIC, 1)) > 0)) {
            events.write("blocked", "the timer service", "a new message never arrived");
        }
    }

    private static Message probeMessage() {
        return Clients.message(PROBE_TOPIC, PROBE, 20);
    }

    private void awaitQuiet() throws Exception {
        List<Long> previous = List.of();
        long changedAt = System.currentTimeMillis();
        long deadline = changedAt + 120_000;
        while (System.currentTimeMillis() < deadline) {
            List<Long> state = new ArrayList<>(List.of(clients.deliveries()));
            boolean caughtUp = true;
            for (Progress each : progress) {
                update(each);
                long end = reader.maxOffset(each.queue);
                // A lite-pull consumer keeps an offset past the end until a new message arrives.
                caughtUp &= Math.max(each.current, 0) == end
                    || each.group == Clients.LITE && each.current > end;
                state.addAll(List.of(each.current, end));
            }
            long now = System.currentTimeMillis();
            if (!state.equals(previous)) {
                previous = state;
                changedAt = now;
            } else if (now - changedAt >= (caughtUp ? QUIET_MILLIS : STALLED_MILLIS)) {
                return;
            }
            Thread.sleep(500);
        }
        events.write("blocked", "the consumers", "deliveries never ended");
    }

    private void update(Progress each) {
        OffsetStore offsets = clients.clientOffsets(each.group);
        long offset = offsets == null
            ? each.brokerOffsets.readOffset(each.queue, ReadOffsetType.READ_FROM_STORE)
            : offsets.readOffset(each.queue, ReadOffsetType.READ_FROM_MEMORY);
        if (offset >= 0) {
            each.current = offset;
            each.lowest = Math.min(each.lowest, offset);
        }
    }

    /** Records the messages that the broker holds back: pending delays, timers and transactions. */
    private void readHeldMessages() throws Exception {
        List<MessageQueue> queues = new ArrayList<>(List.of(queue("RMQ_SYS_TRANS_HALF_TOPIC", 0)));
        for (int id = FIRST_LONG_DELAY_QUEUE; id < DELAY_QUEUES; id++) {
            queues.add(queue("SCHEDULE_TOPIC_XXXX", id));
        }
        if (Clients.HAS_TIMERS_AND_POP) {
            queues.add(queue("rmq_sys_wheel_timer", 0));
        }
        for (MessageQueue queue : queues) {
            for (MessageExt message : readIntact(queue)) {
                if (message.getKeys().matches("(delay|timer|deferred)\\d+")) {
                    events.write("held", message.getKeys());
                }
            }
        }
    }

    private List<MessageExt> readIntact(MessageQueue queue) throws Exception {
        List<MessageExt> intact = new ArrayList<>();
        long end = reader.maxOffset(queue);
        long singlyUntil = 0;
        for (long offset = reader.minOffset(queue); offset < end;) {
            int count = offset < singlyUntil ? 1 : 32;
            List<MessageExt> found = List.of();
            long next = offset + 1;
            try {
                PullResult result = reader.pull(queue, "*", offset, count);
                found = result.getMsgFoundList() == null ? found : result.getMsgFoundList();
                next = Math.max(next, result.getNextBeginOffset());
            } catch (Exception | OutOfMemoryError error) {
                // The client allocates whatever length it decodes from bytes that are no message.
                System.out.println("Cannot read " + name(queue) + " at " + offset + ": " + error);
            }
            if (count > 1 && found.size() < next - offset) {
                // The client drops the rest of a response after a record that it cannot decode.
                singlyUntil = next;
                continue;
            }
            found.stream()
                .filter(message -> Payload.isIntact(message.getKeys(), message.getBody()))
                .forEach(intact::add);
            offset = next;
        }
        return intact;
    }

    /** Returns the queues that the broker's earlier life has left. */
    private List<MessageQueue> agedQueues() throws Exception {
        List<MessageQueue> queues = new ArrayList<>();
        for (String topic : Clients.startAdmin().fetchAllTopicList().getTopicList()) {
            if (topic.startsWith("aged-")) {
                queues.addAll(reader.fetchSubscribeMessageQueues(topic));
            }
        }
        return queues;
    }

    private static List<MessageQueue> userQueues() {
        List<MessageQueue> queues = new ArrayList<>();
        for (String topic : Clients.TOPICS) {
            for (int id = 0; id < Clients.QUEUES; id++) {
                queues.add(queue(topic, id));
            }
        }
        return queues;
    }

    private static MessageQueue queue(String topic, int id) {
        return Clients.queue(topic, id);
    }

    private static String name(MessageQueue queue) {
        return queue.getTopic() + "-" + queue.getQueueId();
    }
}
