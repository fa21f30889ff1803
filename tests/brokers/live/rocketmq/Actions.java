import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * What applications and operators do to RocketMQ in a {@link Day}. These are single requests,
 * because the name server forgets the broker whenever the clock jumps.
 */
final class Actions {
    private static final int CONSUMER_SEND_MSG_BACK = 36;
    private static final int END_TRANSACTION = 37;
    private static final int DELETE_SUBSCRIPTION_GROUP = 207;
    private static final int DELETE_TOPIC_IN_BROKER = 215;
    private static final int POP_MESSAGE = 200_050;
    private static final int ACK_MESSAGE = 200_051;
    private static final int TRANSACTION_PREPARED = 4;
    private static final int TRANSACTION_COMMIT = 8;
    private static final int TRANSACTION_ROLLBACK = 12;
    private static final int BATCH = 32;
    private static final int INVISIBLE_MILLIS = 60_000;
    /** A consumer fails on one message in this many. */
    private static final int FAILURE_PERIOD = 23;
    private static final String RETRY_PREFIX = "%RETRY%";
    private static final List<String> DELAY_LEVELS = List.of("1", "1", "3", "9", "18");
    /** The longest delay exceeds the timer's window of two days, so such a message is rolled. */
    private static final List<String> TIMER_SECONDS = List.of("2", "2", "3600", "90000", "220000");

    private final Day day;

    Actions(Day day) {
        this.day = day;
    }

    void run(String verb, String subject, List<String> rest) throws Exception {
        switch (verb) {
            case "create", "resize" -> Requests.createTopic(subject, Integer.parseInt(rest.get(0)));
            case "delete" -> require(DELETE_TOPIC_IN_BROKER, subject + "-0", Map.of());
            case "send" -> send(subject, rest.get(0), Integer.parseInt(rest.get(1)));
            case "consume" -> {
                for (String queue : rest.subList(1, rest.size())) {
                    consume(subject, queue, Integer.parseInt(rest.get(0)));
                }
                consume(subject, RETRY_PREFIX + subject + "-0", BATCH);
            }
            case "pop" -> pop(subject, rest.get(0));
            case "rewind" -> commit(subject, rest.get(0), 0);
            case "delete-group" -> require(DELETE_SUBSCRIPTION_GROUP, "none-0",
                Map.of("groupName", subject, "cleanOffset", rest.contains("with-offsets")));
            default -> throw new AssertionError(verb);
        }
    }

    /** All steps share one connection, which stays open. */
    void close() {
    }

    private static RemotingCommand require(int code, String queue, Map<String, Object> fields)
        throws Exception {
        return Requests.require(Requests.call(code, queue, null, fields));
    }

    private void send(String queue, String kind, int count) throws Exception {
        if (kind.equals("batch")) {
            sendBatch(queue, count);
            return;
        }
        for (int index = 0; index < count; index++) {
            String id = day.nextId();
            if (kind.equals("transactional")) {
                sendTransaction(queue, id, index % 3 != 2);
                continue;
            }
            int choice = Math.floorMod(id.hashCode(), DELAY_LEVELS.size());
            Requests.send(queue, id, Day.body(id), switch (kind) {
                case "plain" -> Map.of();
                case "delayed" -> Map.of("DELAY", DELAY_LEVELS.get(choice));
                case "timed" -> Map.of("TIMER_DELAY_SEC", TIMER_SECONDS.get(choice));
                case "light" -> Map.of("INNER_MULTI_DISPATCH", Rounds.LIGHT_TOPIC);
                default -> throw new AssertionError(kind);
            });
            day.acknowledged(queue, id);
            if (kind.equals("light")) {
                day.acknowledged(Rounds.LIGHT_TOPIC + "-0", id);
            }
        }
    }

    private static RemotingCommand store(String queue, byte[] body, Map<String, Object> own)
        throws Exception {
        Map<String, Object> fields = new HashMap<>(Map.of("producerGroup", "producer",
            "defaultTopicQueueNums", 1, "sysFlag", 0, "flag", 0, "reconsumeTimes", 0,
            "bornTimestamp", System.currentTimeMillis()));
        fields.putAll(own);
        return Requests.require(Requests.call(Requests.SEND_MESSAGE, queue, body, fields));
    }

    private void sendBatch(String queue, int count) throws Exception {
        List<Message> batch = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            String id = day.nextId();
            Message message = new Message(queue, "batch", id, Day.body(id));
            MessageClientIDSetter.setUniqID(message);
            batch.add(message);
        }
        store(queue, MessageDecoder.encodeMessages(batch), Map.of("batch", true,
            "properties", MessageDecoder.messageProperties2String(Map.of("WAIT", "true"))));
        batch.forEach(message -> day.acknowledged(queue, message.getKeys()));
    }

    private void sendTransaction(String queue, String id, boolean commits) throws Exception {
        String key = MessageClientIDSetter.createUniqID();
        String properties = MessageDecoder.messageProperties2String(
            Map.of("KEYS", id, "UNIQ_KEY", key, "TRAN_MSG", "true", "PGROUP", "producer"));
        RemotingCommand half = store(queue, Day.body(id),
            Map.of("sysFlag", TRANSACTION_PREPARED, "properties", properties));
        long position =
            MessageDecoder.decodeMessageId(half.getExtFields().get("msgId")).getOffset();
        require(END_TRANSACTION, queue, Map.of("producerGroup", "producer", "msgId", key,
            "tranStateTableOffset", Requests.number(half, "queueOffset"),
            "commitLogOffset", position, "fromTransactionCheck", false,
            "commitOrRollback", commits ? TRANSACTION_COMMIT : TRANSACTION_ROLLBACK));
        if (commits) {
            day.acknowledged(queue, id);
        } else {
            day.aborted(queue, id);
        }
    }

    /** Reads at most `limit` messages. A retry queue exists only after the first failure. */
    private static void consume(String group, String queue, int limit) throws Exception {
        long offset = Math.max(0, Requests.number(Requests.call(Requests.QUERY_CONSUMER_OFFSET,
            queue, null, Map.of("consumerGroup", group)), "offset"));
        for (int left = limit; left > 0;) {
            RemotingCommand response = Survey.pull(0, group, queue, offset, Math.min(left, BATCH));
            long next = Requests.number(response, "nextBeginOffset");
            if (next < 0 && queue.startsWith(RETRY_PREFIX)) {
                return;
            } else if (next < 0) {
                Requests.require(response);
            } else if (next == offset) {
                break;
            }
            for (MessageExt message : Survey.messages(response)) {
                left--;
                if (message.getKeys().hashCode() % FAILURE_PERIOD == 0) {
                    sendBack(group, queue, message);
                }
            }
            offset = next;
        }
        commit(group, queue, offset);
    }

    /** The message is retried once, and then becomes a dead letter. */
    private static void sendBack(String group, String queue, MessageExt message) throws Exception {
        require(CONSUMER_SEND_MSG_BACK, queue, Map.of("group", group, "delayLevel", 1,
            "offset", message.getCommitLogOffset(), "originMsgId", message.getMsgId(),
            "originTopic", message.getTopic(), "unitMode", false, "maxReconsumeTimes", 1));
    }

    private static void commit(String group, String queue, long offset) throws Exception {
        require(Requests.UPDATE_CONSUMER_OFFSET, queue,
            Map.of("consumerGroup", group, "commitOffset", offset));
    }

    /** A message that is not acknowledged returns through the group's retry topic. */
    private static void pop(String group, String queue) throws Exception {
        RemotingCommand response = Requests.call(POP_MESSAGE, queue, null, Map.of(
            "consumerGroup", group, "maxMsgNums", BATCH, "invisibleTime", INVISIBLE_MILLIS,
            "pollTime", 0, "bornTime", System.currentTimeMillis(), "initMode", 0, "order", false));
        Map<String, Long> firstOffsets = new HashMap<>();
        for (MessageExt message : Survey.messages(Requests.require(response))) {
            long offset = message.getQueueOffset();
            // The broker gives a retried message its receipt, and a client builds the others.
            String receipt = message.getProperty("POP_CK");
            boolean isRetry = receipt != null || message.getTopic().startsWith(RETRY_PREFIX);
            long first = firstOffsets.computeIfAbsent(message.getTopic() + isRetry, it -> offset);
            if (!isRetry && message.getKeys().hashCode() % FAILURE_PERIOD == 0) {
                continue;
            }
            String topic = queue.substring(0, queue.lastIndexOf('-'));
            String built = String.format("%d %d %d %d %d %s %d %d", first,
                Requests.number(response, "popTime"), INVISIBLE_MILLIS,
                Requests.number(response, "reviveQid"), isRetry ? 1 : 0, Clients.BROKER_NAME,
                message.getQueueId(), offset);
            require(ACK_MESSAGE, queue, Map.of("consumerGroup", group, "offset", offset,
                "topic", isRetry ? RETRY_PREFIX + group + "_" + topic : topic,
                "extraInfo", receipt == null ? built : receipt));
        }
    }
}
