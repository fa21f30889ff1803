import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** Gives a new broker its past. Its messages are not logged, so no trial expects them. */
final class History {
    static final int IDLE_MESSAGES = 30;
    private static final long SLAVE_LAG_MILLIS = 3000;

    private final DefaultMQAdminExt admin;
    private final DefaultMQProducer producer;
    private final Clients clients;
    private int sequence;

    History(DefaultMQAdminExt admin, DefaultMQProducer producer, Clients clients) {
        this.admin = admin;
        this.producer = producer;
        this.clients = clients;
    }

    void create() throws Exception {
        if (Layout.NODES > 1) {
            awaitReplication();
        }
        if (Layout.has("idle")) {
            sendAndAwaitDelivery(Clients.IDLE_TOPIC, IDLE_MESSAGES, 200);
        }
        if (Layout.has("retention") || Layout.has("idle")) {
            // These messages fill two commit log files, which xtask then makes look old.
            sendAndAwaitDelivery("Pay", 160, 3500);
            Harness.pause("expire");
        }
        if (Layout.has("recreated")) {
            send(Clients.RECREATED_TOPIC, 60, 200);
            MessageQueue queue = Clients.queue(Clients.RECREATED_TOPIC, 0);
            Harness.require("the dispatch", () -> admin.maxOffset(queue) >= 60);

            // No client can ask a slave how far it has dispatched.
            Thread.sleep(Layout.NODES > 1 ? SLAVE_LAG_MILLIS : 0);
            for (int node = 0; node < Layout.NODES; node++) {
                deleteTopic(node, Clients.RECREATED_TOPIC);
            }
            Traffic.createTopic(admin, Clients.RECREATED_TOPIC);
        }
        if (Layout.has("repair")) {
            sendAndAwaitDelivery("Orders", 150, 300);
            Harness.pause("repair");
            Harness.require("the restart", () -> admin.maxOffset(Clients.queue("Orders", 0)) > 0);
            Traffic.awaitRoutes(admin, Clients.TOPICS);
        }
    }

    /** A new slave begins at its master's last file, so it must connect before the log rolls. */
    private void awaitReplication() throws Exception {
        sendAndAwaitDelivery("Pay", 1, 200);
        for (int node = 0; node < Layout.NODES; node++) {
            String address = Election.address(node);
            Harness.require("the replication to " + address, () -> Long.parseLong(
                admin.fetchBrokerRuntimeStats(address).getTable().get("commitLogMaxOffset")) > 0);
        }
    }

    /** Deletes a topic on one node. A slave of some versions refuses, and keeps its queues. */
    private void deleteTopic(int node, String topic) throws Exception {
        try {
            admin.deleteTopicInBroker(Set.of(Election.address(node)), topic);
        } catch (MQClientException refusal) {
            if (!refusal.getMessage().contains("from slave broker")) {
                throw refusal;
            }
        }
    }

    private void sendAndAwaitDelivery(String topic, int count, int size) throws Exception {
        long end = send(topic, count, size);
        Harness.require("the delivery of " + topic, () -> end <= clients.clientOffsets(Clients.PUSH)
            .readOffset(Clients.queue(topic, 0), ReadOffsetType.READ_FROM_MEMORY));
    }

    /** Returns the offset after the last message. */
    private long send(String topic, int count, int size) throws Exception {
        AtomicLong end = new AtomicLong();
        for (int index = 0; index < count; index++) {
            var message = Clients.message(topic, "old" + sequence++, size);
            Harness.retry("a send", () ->
                end.set(producer.send(message, Clients.queue(topic, 0)).getQueueOffset() + 1));
        }
        return end.get();
    }
}
