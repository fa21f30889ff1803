import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;

/**
 * Resumes the application with new traffic, pauses, and then reads every queue from its start.
 */
final class Resume {
    private static final String[] TOPICS = {"Orders", "Pay", "Logs"};
    /** The broker dispatches the new messages, and the groups consume them, within this time. */
    private static final long SETTLE_MILLIS = 2000;

    private Resume() {
    }

    /** Takes the files for observations and new traffic, and the new ids' number and prefix. */
    public static void main(String[] arguments) {
        Harness.runAndHalt(() -> {
            Clients.startNameServer();
            Drain drain = new Drain(new Events(arguments[0]));
            Events traffic = new Events(arguments[1]);
            Harness.pause("ready");
            int count = Integer.parseInt(arguments[2]);
            if (Layout.HAS_POWER_CUTS) {
                // A group whose offset is past a queue's end skips what is sent before it connects.
                send(startEarlyProducer(), traffic, count, arguments[3]);
                drain.resumeApplication();
            } else {
                send(drain.resumeApplication(), traffic, count, arguments[3]);
            }
            Thread.sleep(SETTLE_MILLIS);
            Harness.pause("resumed");
            drain.readEverything();
            Harness.pause("done");
        });
    }

    private static DefaultMQProducer startEarlyProducer() throws Exception {
        DefaultMQProducer producer = Clients.configure(new DefaultMQProducer("early"));
        producer.setSendMsgTimeout(20_000);
        producer.start();
        for (String topic : TOPICS) {
            Harness.require(topic, () -> !producer.fetchPublishMessageQueues(topic).isEmpty());
        }
        return producer;
    }

    private static void send(DefaultMQProducer producer, Events traffic, int count, String prefix)
        throws Exception {
        for (int index = 0; index < count; index++) {
            String topic = TOPICS[index % TOPICS.length];
            Message message = Clients.message(topic, prefix + index, 100 + index * 37 % 500);
            traffic.write("send", message.getKeys(), topic, "plain", 0);
            SendResult result = producer.send(message);
            traffic.write("ack", message.getKeys(),
                topic + "-" + result.getMessageQueue().getQueueId(), result.getQueueOffset());
        }
    }
}
