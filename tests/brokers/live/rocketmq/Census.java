import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * Sends a probe to each queue, delay level, the timer and the transaction check, and reads until
 * the probes and the expected messages have arrived.
 */
final class Census {
    private static final String PROBE = "probe";
    private static final int PROBE_SECONDS = 30;
    private static final int LATE_MESSAGE_SECONDS = 6;

    private final Events events;
    private final Map<String, Long> positions = new HashMap<>();
    /** Each element is a queue, and the way that its probe takes. */
    private final Set<String> awaitedProbes = new HashSet<>();
    private final Set<String> received = new HashSet<>();

    private Census(Events events) {
        this.events = events;
    }

    static void take(Events events, int expected, List<String> queues) throws Exception {
        Census census = new Census(events);
        Transactions.answerChecks();
        for (String queue : queues) {
            events.write("committed", queue, Requests.committed(queue));
            if (!queue.startsWith(Rounds.LIGHT_TOPIC)) {
                census.probe(queue);
            }
        }
        Harness.await(PROBE_SECONDS, () -> census.readOn(queues).awaitedProbes.isEmpty());
        Harness.await(
            LATE_MESSAGE_SECONDS, () -> census.readOn(queues).received.size() >= expected);
        census.awaitedProbes.forEach(it -> events.write("blocked", it + " gets no new message"));
    }

    private void probe(String queue) throws Exception {
        try {
            switch (queue) {
                case "Delay-0" -> {
                    for (String level : Rounds.DELAY_LEVELS) {
                        send(queue, "-level" + level, Map.of("DELAY", level));
                    }
                }
                case "Timer-0" -> send(queue, "", Map.of("TIMER_DELAY_SEC", "2"));
                case Transactions.QUEUE -> {
                    Transactions.prepare(PROBE, new byte[1], true);
                    awaitedProbes.add(queue);
                }
                default -> send(queue, "", Map.of());
            }
        } catch (IOException error) {
            events.write("blocked", queue + " takes no message: " + error);
        }
    }

    private void send(String queue, String way, Map<String, String> properties) throws Exception {
        Requests.send(queue, PROBE + way, new byte[1], properties);
        awaitedProbes.add(queue + way);
    }

    private Census readOn(List<String> queues) throws Exception {
        for (String queue : queues) {
            long next = positions.getOrDefault(queue, 0L);
            do {
                positions.put(queue, next);
                next = readOne(queue, next);
            } while (next > positions.get(queue));
        }
        return this;
    }

    /**
     * Returns the offset at which the broker tells a consumer to continue. Like a push consumer,
     * this one repeats a pull whose answer has no body although the broker has found a message.
     */
    private long readOne(String queue, long offset) throws Exception {
        RemotingCommand response = Requests.pullOne(queue, offset);
        long next = Requests.number(response, "nextBeginOffset");
        if (response.getCode() == 0 && response.getBody() == null) {
            return offset;
        }
        for (MessageExt message : Survey.messages(response)) {
            String id = String.valueOf(message.getKeys());
            if (id.startsWith(PROBE)) {
                awaitedProbes.remove(queue + id.substring(PROBE.length()));
                events.write("end", queue, next - 1);
            } else if (Payload.isIntact(id, bodyOf(queue, message))) {
                received.add(queue + id);
                events.write("message", queue, next - 1, id);
            } else {
                events.write("other", queue, next - 1, id, message.getQueueOffset());
            }
        }
        return next;
    }

    private static byte[] bodyOf(String queue, MessageExt message) throws Exception {
        if (!queue.equals(Rounds.BATCH_QUEUE)) {
            return message.getBody();
        }
        return MessageDecoder.decodeMessages(ByteBuffer.wrap(message.getBody())).get(0).getBody();
    }
}
