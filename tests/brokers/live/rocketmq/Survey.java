import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/** Lists what one node serves. Unlike a {@link Census}, it sends no message. */
final class Survey {
    private static final int BATCH = 32;

    private Survey() {
    }

    /** A queue that does not exist is left out. */
    static void take(Events events, int node, List<String> queues) throws Exception {
        for (String queue : queues) {
            // A message of a light queue has the offset of its ordinary queue.
            boolean isLight = queue.startsWith(Rounds.LIGHT_TOPIC);
            long offset = -1;
            long next = 0;
            while (next > offset) {
                offset = next;
                RemotingCommand response = pull(node, Rounds.GROUP, queue, offset, BATCH);
                // A slave does not correct an offset that is before the start of the queue.
                next = Math.max(Requests.number(response, "nextBeginOffset"),
                    Requests.number(response, "minOffset"));
                for (MessageExt it : messages(response)) {
                    if (Payload.isIntact(it.getKeys(), it.getBody())) {
                        events.write(
                            "message", queue, isLight ? -1 : it.getQueueOffset(), it.getKeys());
                    }
                }
            }
            long committed = next < 0 || isLight || node > 0 ? -1 : Requests.committed(queue);
            if (committed >= 0) {
                events.write("committed", queue, committed);
            }
        }
    }

    static RemotingCommand pull(int node, String group, String queue, long offset, int count)
        throws Exception {
        return Requests.call(node, Requests.PULL_MESSAGE, queue, null, Map.of(
            "consumerGroup", group, "queueOffset", offset, "maxMsgNums", count,
            "sysFlag", Requests.HAS_SUBSCRIPTION, "commitOffset", 0, "suspendTimeoutMillis", 0,
            "subscription", "*", "subVersion", 0, "expressionType", "TAG"));
    }

    static List<MessageExt> messages(RemotingCommand response) {
        byte[] body = response.getBody();
        return body == null ? List.of() : MessageDecoder.decodes(ByteBuffer.wrap(body));
    }
}
