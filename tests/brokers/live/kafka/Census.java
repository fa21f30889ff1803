import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Commits a new transaction, appends a probe to each partition, and reads from the first node up to
 * that probe.
 */
final class Census {
    private static final int PATIENCE_SECONDS = 30;

    private Census() {
    }

    /** No record arrives after a probe, so the expected number is not needed. */
    static void take(Events events, int expected, List<String> queues) throws Exception {
        try (Admin admin = Clients.admin()) {
            Set<TopicPartition> led = new HashSet<>();
            if (!Harness.await(PATIENCE_SECONDS, () -> leadFromFirstNode(admin, queues, led))) {
                events.write("blocked", "the node does not lead all of its partitions");
            }
            probeTransaction(events, led);
            probe(events, led).forEach((partition, end) -> read(events, partition, end));
            boolean hasOffsets = Harness.await(PATIENCE_SECONDS, () -> {
                admin.listConsumerGroupOffsets(Rounds.GROUP).partitionsToOffsetAndMetadata().get()
                    .forEach((queue, offset) -> events.write("committed", queue, offset.offset()));
                return true;
            });
            if (!hasOffsets) {
                events.write("blocked", "the group has no coordinator");
            }
        }
    }

    /** Collects the partitions that have a leader, and returns true if that is the first node. */
    private static boolean leadFromFirstNode(
        Admin admin, List<String> queues, Set<TopicPartition> led) throws Exception {
        Set<TopicPartition> pending = new HashSet<>();
        var topics = admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get();
        topics.forEach((topic, description) -> description.partitions().forEach(info -> {
            TopicPartition partition = new TopicPartition(topic, info.partition());
            int leader = info.leader() == null ? -1 : info.leader().id();
            if (leader >= 0 && queues.contains(partition.toString())) {
                led.add(partition);
            }
            if (leader != Clients.DAMAGED_NODE || info.isr().size() < Layout.NODES) {
                pending.add(partition);
            }
        }));
        if (!pending.isEmpty()) {
            admin.electLeaders(ElectionType.PREFERRED, pending).partitions().get();
            Thread.sleep(750);
        }
        return pending.isEmpty();
    }

    private static void probeTransaction(Events events, Set<TopicPartition> partitions) {
        TopicPartition partition = new TopicPartition(Clients.TRANSACTIONAL_TOPIC, 0);
        if (!partitions.contains(partition)) {
            return;
        }
        if (failureOfTransaction("pay", partition) != null) {
            KafkaException error = failureOfTransaction("pay-2", partition);
            events.write("blocked", partition + (error == null
                ? " needs a new transactional.id" : " takes no transaction: " + error));
        }
    }

    /** Returns null if the transaction commits. */
    private static KafkaException failureOfTransaction(String id, TopicPartition partition) {
        var producer = Clients.producer(Map.of("transactional.id", id, "max.block.ms", 20_000));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(partition.topic(), 0, "probe", new byte[1]));
            producer.commitTransaction();
            return null;
        } catch (KafkaException error) {
            return error;
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private static Map<TopicPartition, Long> probe(Events events, Set<TopicPartition> partitions)
        throws InterruptedException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        try (var producer = Clients.producer(Map.of("max.block.ms", 20_000,
            "request.timeout.ms", 15_000, "delivery.timeout.ms", 20_000))) {
            for (TopicPartition it : partitions) {
                var probe = new ProducerRecord<>(it.topic(), it.partition(), "probe", new byte[1]);
                try {
                    ends.put(it, producer.send(probe).get().offset());
                    events.write("end", it, ends.get(it));
                } catch (ExecutionException | KafkaException error) {
                    events.write("blocked", it + " takes no record: " + error);
                }
            }
        }
        return ends;
    }

    /** Each fetch gets one batch, so that the broker looks up every offset in its index. */
    private static void read(Events events, TopicPartition partition, long end) {
        long deadline = System.currentTimeMillis() + PATIENCE_SECONDS * 1000L;
        try (var consumer = Clients.consumer(Map.of("auto.offset.reset", "earliest",
            "max.partition.fetch.bytes", 2048, "fetch.max.wait.ms", 100))) {
            consumer.assign(List.of(partition));
            while (consumer.position(partition) <= end) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    boolean isIntact = Payload.isIntact(record.key(), record.value());
                    events.write(
                        isIntact ? "message" : "other", partition, record.offset(), record.key());
                }
                if (System.currentTimeMillis() > deadline) {
                    throw new KafkaException("it stays at " + consumer.position(partition));
                }
            }
        } catch (KafkaException | IllegalStateException error) {
            events.write("blocked", partition + " cannot be read: " + error);
        }
    }
}
