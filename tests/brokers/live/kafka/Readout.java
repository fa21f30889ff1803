import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Saves the records of every partition at both isolation levels, so that other clients can be
 * compared with them. xtask/laboratory/src/live/readers.rs has the formats.
 */
final class Readout {
    private Readout() {
    }

    /** Saves into a folder, and pauses at the stage of the same name. */
    static void saveAndPause(String folder) throws IOException {
        Files.createDirectories(Path.of(folder));
        for (String level : List.of("read_committed", "read_uncommitted")) {
            var file = Files.newOutputStream(Path.of(folder, "java." + level));
            try (var consumer = Clients.byteConsumer(level);
                var out = new PrintStream(new BufferedOutputStream(file))) {
                for (TopicPartition partition : onlinePartitions(consumer)) {
                    save(consumer, partition, out);
                }
            }
        }
        Harness.pause(folder);
    }

    private static List<TopicPartition> onlinePartitions(KafkaConsumer<byte[], byte[]> consumer) {
        return consumer.listTopics().values().stream().flatMap(List::stream)
            .filter(info -> info.leader() != null && info.leader().id() >= 0)
            .map(info -> new TopicPartition(info.topic(), info.partition())).toList();
    }

    /** Saves nothing unless the end is reached, because the other clients would stall too. */
    private static void save(
        KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition, PrintStream out) {
        List<TopicPartition> only = List.of(partition);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try {
            consumer.assign(only);
            consumer.seekToBeginning(only);
            long end = consumer.endOffsets(only).get(partition);
            long reached = Drain.readTo(consumer, partition, end, records::add);
            if (reached < end) {
                throw new KafkaException("it stays at offset " + reached);
            }
        } catch (KafkaException error) {
            System.out.println(partition + " is not saved: " + error);
            return;
        }
        for (var record : records) {
            out.print(partition + " " + record.offset() + " " + record.timestamp() + " "
                + record.serializedKeySize() + " " + record.serializedValueSize() + "\n");
            out.writeBytes(record.key() == null ? new byte[0] : record.key());
            out.writeBytes(record.value() == null ? new byte[0] : record.value());
        }
    }
}
