import io.netty.channel.ChannelHandlerContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.remoting.netty.NettyRequestProcessor;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/** A transactional producer that is made of {@link Requests}. */
final class Transactions implements NettyRequestProcessor {
    static final String QUEUE = "Tx-0";
    private static final int HEARTBEAT = 34;
    private static final int END_TRANSACTION = 37;
    private static final int CHECK_TRANSACTION_STATE = 39;
    /** Each half message carries its own outcome, so that any process can answer a check. */
    private static final String COMMITS = "commits";

    private Transactions() {
    }

    /** Sends a half message, and leaves the decision to the broker's check. */
    static RemotingCommand prepare(String id, byte[] body, boolean commits) throws Exception {
        Map<String, String> properties =
            Map.of("TRAN_MSG", "true", "PGROUP", "producer", COMMITS, String.valueOf(commits));
        return Requests.send(QUEUE, id, body, properties, MessageSysFlag.TRANSACTION_PREPARED_TYPE);
    }

    static void send(String id, byte[] body, boolean commits) throws Exception {
        RemotingCommand half = prepare(id, body, commits);
        long offset = MessageDecoder.decodeMessageId(half.getExtFields().get("msgId")).getOffset();
        Requests.require(end(offset, Requests.number(half, "queueOffset"), commits));
    }

    /** Registers the producer, which the broker then asks about every undecided transaction. */
    static void answerChecks() throws Exception {
        Requests.answer(CHECK_TRANSACTION_STATE, new Transactions());
        String client = "{\"clientID\":\"live\",\"consumerDataSet\":[],"
            + "\"producerDataSet\":[{\"groupName\":\"producer\"}]}";
        Requests.require(
            Requests.call(HEARTBEAT, QUEUE, client.getBytes(StandardCharsets.UTF_8), Map.of()));
    }

    private static RemotingCommand end(long logOffset, long queueOffset, boolean commits)
        throws Exception {
        int decision = commits
            ? MessageSysFlag.TRANSACTION_COMMIT_TYPE : MessageSysFlag.TRANSACTION_ROLLBACK_TYPE;
        return Requests.call(END_TRANSACTION, QUEUE, null, Map.of("producerGroup", "producer",
            "commitLogOffset", logOffset, "tranStateTableOffset", queueOffset,
            "commitOrRollback", decision, "fromTransactionCheck", false, "msgId", "none"));
    }

    @Override
    public RemotingCommand processRequest(ChannelHandlerContext unused, RemotingCommand check)
        throws Exception {
        MessageExt half = MessageDecoder.decode(ByteBuffer.wrap(check.getBody()));
        end(Requests.number(check, "commitLogOffset"),
            Requests.number(check, "tranStateTableOffset"),
            Boolean.parseBoolean(half.getProperty(COMMITS)));
        return null;
    }

    @Override
    public boolean rejectRequest() {
        return false;
    }
}
