import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Lists what the cluster serves. Unlike a {@link Census}, it writes nothing to the cluster. */
final class Survey {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private Survey() {
    }

    /** A partition that does not exist is left out. The leaders answer, whichever node is named. */
    static void take(Events events, int node, List<String> queues) throws InterruptedException {
        Harness.retry("every partition", () -> read(events, queues));
    }

    /** Writes its events last, so that a failed attempt leaves none. */
    private static void read(Events events, List<String> queues) {
        try (var consumer = Clients.consumer(Map.of("group.id", Rounds.GROUP,
            "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20))) {
            Set<TopicPartition> partitions = new HashSet<>();
            consumer.listTopics(TIMEOUT).forEach((topic, all) ->
                all.forEach(info -> partitions.add(new TopicPartition(topic, info.partition()))));
            partitions.removeIf(partition -> !queues.contains(partition.toString()));
            if (partitions.isEmpty()) {
                return;
            }
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, TIMEOUT);
            List<ConsumerRecord<String, byte[]>> records = new ArrayList<>();
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (partitions.stream().anyMatch(it -> consumer.position(it) < ends.get(it))) {
                if (System.nanoTime() > deadline) {
                    throw new KafkaException("a partition cannot be read to its end");
                }
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            consumer.committed(partitions, TIMEOUT).forEach((partition, offset) -> {
                if (offset != null) {
                    events.write("committed", partition, offset.offset());
                }
            });
            records.removeIf(record -> !Payload.isIntact(record.key(), record.value()));
            records.forEach(record -> events.write("message",
                record.topic() + "-" + record.partition(), record.offset(), record.key()));
        }
    }
}
