import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.netty.NettyRequestProcessor;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * Sends single requests to the master. The ordinary clients would keep routes and offsets from one
 * store to the next. A queue is named `TOPIC-ID`.
 */
final class Requests {
    static final int SEND_MESSAGE = 10;
    static final int PULL_MESSAGE = 11;
    static final int QUERY_CONSUMER_OFFSET = 14;
    static final int UPDATE_CONSUMER_OFFSET = 15;
    private static final int UPDATE_AND_CREATE_TOPIC = 17;
    static final int HAS_SUBSCRIPTION = 4;
    private static final NettyRemotingClient CLIENT =
        new NettyRemotingClient(new NettyClientConfig());

    static {
        CLIENT.start();
    }

    private Requests() {
    }

    static void createTopic(String topic, int queues) throws Exception {
        createTopic(topic, queues, "");
    }

    static void createTopic(String topic, int queues, String attributes) throws Exception {
        require(call(UPDATE_AND_CREATE_TOPIC, topic + "-0", null, Map.of("readQueueNums", queues,
            "writeQueueNums", queues, "perm", 6, "topicFilterType", "SINGLE_TAG", "order", false,
            "attributes", attributes)));
    }

    /** Returns the queue offset of the new message. */
    static long send(String queue, String id, byte[] body, Map<String, String> properties)
        throws Exception {
        return number(send(queue, id, body, properties, 0), "queueOffset");
    }

    /** A batch queue takes only batches, so a message for one is sent as a batch of its own. */
    static RemotingCommand send(String queue, String id, byte[] body,
        Map<String, String> properties, int sysFlag) throws Exception {
        Map<String, String> all = new HashMap<>(properties);
        all.putAll(Map.of("KEYS", id, "UNIQ_KEY", MessageClientIDSetter.createUniqID()));
        boolean isBatch = queue.equals(Rounds.BATCH_QUEUE);
        byte[] payload =
            isBatch ? MessageDecoder.encodeMessages(List.of(new Message("", body))) : body;
        return require(call(SEND_MESSAGE, queue, payload, Map.of("producerGroup", "producer",
            "defaultTopicQueueNums", 1, "sysFlag", sysFlag, "flag", 0, "reconsumeTimes", 0,
            "bornTimestamp", System.currentTimeMillis(), "batch", isBatch,
            "properties", MessageDecoder.messageProperties2String(all))));
    }

    /**
     * Passes the broker's own requests with this code to the processor. It has a thread of its own,
     * because the client's threads must be free to complete the calls that it makes.
     */
    static void answer(int code, NettyRequestProcessor processor) {
        CLIENT.registerProcessor(code, processor, Executors.newSingleThreadExecutor());
    }

    static RemotingCommand pullOne(String queue, long offset) throws Exception {
        return call(PULL_MESSAGE, queue, null, Map.of("queueOffset", offset, "maxMsgNums", 1,
            "sysFlag", HAS_SUBSCRIPTION, "commitOffset", 0, "suspendTimeoutMillis", 0,
            "subscription", "*", "subVersion", 0, "expressionType", "TAG"));
    }

    static void commit(String queue, long offset) throws Exception {
        // The first pull creates the group.
        pullOne(queue, 0);
        require(call(UPDATE_CONSUMER_OFFSET, queue, null, Map.of("commitOffset", offset)));
    }

    static long committed(String queue) throws Exception {
        return number(call(QUERY_CONSUMER_OFFSET, queue, null, Map.of()), "offset");
    }

    /** Returns a field of a response, or -1 if it has none. */
    static long number(RemotingCommand response, String name) {
        Map<String, String> fields = response.getExtFields();
        return fields == null ? -1 : Long.parseLong(fields.getOrDefault(name, "-1"));
    }

    static RemotingCommand require(RemotingCommand response) throws IOException {
        if (response.getCode() != 0) {
            throw new IOException("code " + response.getCode() + ": " + response.getRemark());
        }
        return response;
    }

    static RemotingCommand call(
        int code, String queue, byte[] body, Map<String, Object> fields) throws Exception {
        return call(0, code, queue, body, fields);
    }

    static RemotingCommand call(int node, int code, String queue, byte[] body,
        Map<String, Object> fields) throws Exception {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        int dash = queue.lastIndexOf('-');
        request.addExtField("topic", queue.substring(0, dash));
        request.addExtField("queueId", queue.substring(dash + 1));
        request.addExtField("consumerGroup", Rounds.GROUP);
        // Without a template, a send cannot create a topic that the broker has forgotten.
        request.addExtField("defaultTopic", "none");
        fields.forEach((name, value) -> request.addExtField(name, value.toString()));
        request.setBody(body);
        return CLIENT.invokeSync(Election.address(node), request, 30_000);
    }
}
