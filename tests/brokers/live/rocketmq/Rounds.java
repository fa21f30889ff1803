import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Writes the small store of the mutation trials, one round at a time. */
final class Rounds {
    static final String GROUP = "billing";
    static final String LIGHT_TOPIC = "%LMQ%box";
    static final String BATCH_QUEUE = "Batch-0";
    /** The delay level of the early rounds, and that of the late ones. */
    static final List<String> DELAY_LEVELS = List.of("1", "3");
    private static final int MESSAGES = 8;
    private static final int BODY_BYTES = 1200;
    /** From this round on, the topic `Later` exists, and delays outlast the recording. */
    private static final int LATE_ROUND = 3;
    private static final long CHECKPOINT_MILLIS = 5500;

    private final Events events;
    private final String prefix;
    private int sequence;

    private Rounds(Events events, String prefix) {
        this.events = events;
        this.prefix = prefix;
    }

    static void write(Events events, String name, int round, List<String> features)
        throws Exception {
        Rounds writer = new Rounds(events, name + round);
        boolean isLate = round >= LATE_ROUND;
        if (round == 1) {
            createTopics(features);
        } else if (round == LATE_ROUND) {
            Requests.createTopic("Later", 1);
        }
        List<String> queues = new ArrayList<>(List.of("Orders-0", "Orders-1"));
        if (isLate) {
            queues.add("Later-0");
        }
        if (features.contains("batch")) {
            queues.add(BATCH_QUEUE);
        }
        if (features.contains("compacted")) {
            queues.add("Compact-0");
        }
        writer.send("Delay-0", Map.of("DELAY", DELAY_LEVELS.get(isLate ? 1 : 0)));
        if (features.contains("timers")) {
            writer.send("Timer-0", Map.of("TIMER_DELAY_SEC", isLate ? "10" : "2"));
        }
        writer.sendTransactions();
        if (features.contains("lmq")) {
            writer.send("Orders-0", Map.of("INNER_MULTI_DISPATCH", LIGHT_TOPIC));
        }
        for (String queue : queues) {
            long end = writer.send(queue, Map.of());
            Requests.commit(queue, end);
            events.write("committed", queue, end);
        }
        Thread.sleep(CHECKPOINT_MILLIS);
        for (String queue : queues) {
            writer.send(queue, Map.of());
        }
    }

    private static void createTopics(List<String> features) throws Exception {
        for (String topic : List.of("Orders", "Delay", "Timer", "Tx")) {
            Requests.createTopic(topic, 2);
        }
        if (features.contains("batch")) {
            Requests.createTopic("Batch", 1, "+queue.type=BatchCQ");
        }
        if (features.contains("compacted")) {
            Requests.createTopic("Compact", 1, "+cleanup.policy=COMPACTION");
        }
    }

    /** Commits one transaction, rolls one back, and leaves one for the broker's check. */
    private void sendTransactions() throws Exception {
        for (String kind : List.of("message", "aborted")) {
            String id = nextId();
            Transactions.send(id, Payload.of(id, BODY_BYTES), kind.equals("message"));
            events.write(kind, Transactions.QUEUE, -1, id);
        }
        String id = nextId();
        Transactions.prepare(id, Payload.of(id, BODY_BYTES), true);
        events.write("message", Transactions.QUEUE, -1, id);
    }

    private String nextId() {
        return prefix + "x" + sequence++;
    }

    /** Returns the end of the queue. The offset of a message with properties is not recorded. */
    private long send(String queue, Map<String, String> properties) throws Exception {
        long offset = -1;
        for (int index = 0; index < MESSAGES; index++) {
            String id = nextId();
            offset = Requests.send(queue, id, Payload.of(id, BODY_BYTES), properties);
            events.write("message", queue, properties.isEmpty() ? offset : -1, id);
            if (properties.containsValue(LIGHT_TOPIC)) {
                events.write("message", LIGHT_TOPIC + "-0", -1, id);
            }
        }
        return offset + 1;
    }
}
