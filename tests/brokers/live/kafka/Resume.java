import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Resumes the application with new traffic, pauses, and then reads every partition from its start.
 */
final class Resume {
    private static final List<String> PLAIN_TOPICS = List.of("orders", "clicks", "events");
    private static final int POLLS = 6;

    private Resume() {
    }

    /** Takes the files for observations and new traffic, and the new ids' number and prefix. */
    public static void main(String[] arguments) {
        Harness.runAndHalt(() -> {
            Events traffic = new Events(arguments[1]);
            int count = Integer.parseInt(arguments[2]);
            Harness.pause("ready");
            Drain drain = new Drain(new Events(arguments[0]));
            drain.awaitReplicas();
            if (count > 0) {
                sendAll(traffic, count, arguments[3]);
                Admin admin = Clients.admin();
                for (Clients.Group group : Clients.GROUPS) {
                    consume(admin, group, traffic);
                }
            }
            Harness.pause("resumed");
            drain.readEverything();
            Harness.pause("done");
            Readout.saveAndPause("readout");
        });
    }

    private static void sendAll(Events traffic, int count, String prefix) {
        try (var plain = Clients.producer(Map.of());
            var transactional = Clients.producer(Map.of("transactional.id", "pay"))) {
            transactional.initTransactions();
            transactional.beginTransaction();
            for (int index = 0; index < count; index++) {
                if (index % 4 < PLAIN_TOPICS.size()) {
                    send(plain, traffic, PLAIN_TOPICS.get(index % 4), prefix + index);
                } else {
                    send(transactional, traffic, Clients.TRANSACTIONAL_TOPIC, prefix + index);
                }
            }
            transactional.commitTransaction();
        }
    }

    private static void send(
        KafkaProducer<String, byte[]> producer, Events traffic, String topic, String id) {
        traffic.write("send", id, topic, "plain", 0);
        producer.send(Clients.record(topic, id, 200), (result, error) -> {
            if (error == null) {
                traffic.write("ack", id, topic + "-" + result.partition(), result.offset());
            }
        });
    }

    /** The group commits new offsets, which hide those that pointed past the end of a log. */
    private static void consume(Admin admin, Clients.Group group, Events traffic)
        throws InterruptedException {
        // The members from before the crash would otherwise block every commit for 45 s.
        Harness.require("the old members to leave", () -> {
            var description = admin.describeConsumerGroups(List.of(group.name())).all().get();
            if (description.get(group.name()).members().isEmpty()) {
                return true;
            }
            var everyone = new RemoveMembersFromConsumerGroupOptions();
            admin.removeMembersFromConsumerGroup(group.name(), everyone).all().get();
            return false;
        });
        try (var consumer = Clients.consumer(Map.of(
            "group.id", group.name(), "auto.offset.reset", "earliest", "max.poll.records", 9999))) {
            consumer.assign(group.topics().stream()
                .flatMap(topic -> consumer.partitionsFor(topic).stream())
                .map(info -> new TopicPartition(info.topic(), info.partition())).toList());
            for (int poll = 0; poll < POLLS; poll++) {
                consumer.poll(Duration.ofMillis(200))
                    .forEach(record -> Clients.received(traffic, group, record));
            }
            consumer.commitSync();
        } catch (KafkaException error) {
            System.out.println(group.name() + " has stopped: " + error);
        }
    }
}
