package oracle;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;

/** A compacted topic (5.x), and what load() makes of its files. That start is told of no such topic, so nothing is dispatched into them. */
final class Compactions extends OtherLogs {
    private static final int UNIT = 46;
    private static final int LOG_FILE = 2900;
    private static final int QUEUE_FILE = 10 * UNIT + 7;

    @Override
    Map<String, Object> settings() {
        return Json.obj("compactionMappedFileSize", LOG_FILE, "compactionCqMappedFileSize", QUEUE_FILE);
    }

    private DefaultMessageStore create(Path root) throws Exception {
        MessageStoreConfig c = g.config(root.toString(), false);
        R.call(c, "setCompactionMappedFileSize", LOG_FILE);
        R.call(c, "setCompactionCqMappedFileSize", QUEUE_FILE);
        R.call(c, "setMaxOffsetMapSize", 1 << 16);
        return Compat.newStore(c);
    }

    private static Map<?, ?> logs(DefaultMessageStore s) {
        return new TreeMap<>((Map<?, ?>) R.get(R.get(s, "compactionStore"), "compactionLogTable"));
    }

    @Override
    void write(Path base, Random r) throws Exception {
        Path live = base.resolve("live");
        DefaultMessageStore s = create(live);
        TopicConfig topic = new TopicConfig("Kept");
        R.call(topic, "setAttributes", Map.of("cleanup.policy", "COMPACTION"));
        R.call(R.call(s, "getTopicConfigs"), "put", "Kept", topic);
        s.load();
        s.start();
        for (int i = 0, end = 50 + r.nextInt(50); i < end; i++) {
            put(s, "Kept", i, r);
        }
        comes(() -> s.dispatchBehindBytes() == 0);
        copy(live, base.resolve("crash"));
        logs(s).values().forEach(log -> R.call(log, "doCompaction"));
        s.shutdown();
        copy(live, base.resolve("compacted"));
    }

    @Override
    List<Object> damage(Path base, Path store, Random r) throws Exception {
        String from = r.nextBoolean() ? "crash" : "compacted";
        Fs.copy(base.resolve(from), store);
        List<Object> done = new ArrayList<>(List.of(from));
        for (int left = (r.nextInt(6) + 2) / 3; left > 0; left--) {
            int id = r.nextInt(2);
            done.add(id + ": " + change(store.resolve("compaction/compactionLog/Kept/" + id), store.resolve("compaction/compactionCq/Kept/" + id), r));
        }
        return done;
    }

    private static String change(Path log, Path queue, Random r) throws Exception {
        switch (r.nextInt(12)) {
            case 0, 1:
                return "log " + damageRow(log, r);
            case 2, 3:
                return "queue " + damageRow(queue, r);
            case 4:
                Fs.delete(queue);
                return "queue lost";
            case 5:
                String name = List.of("0.bak", "01", "7").get(r.nextInt(3));
                Files.createDirectories(log.resolveSibling(name));
                return "folder " + name;
            case 6:
                Fs.write(log.resolve("00000000000000276000"), "");
                return "a new file on a full disk";
            default:
                List<Path> files = Fs.list(queue);
                files.removeIf(file -> Files.isDirectory(file) || file.toFile().length() < 5 * UNIT);
                if (files.isEmpty()) {
                    return "nothing";
                }
                Path file = files.get(r.nextInt(3) > 0 ? files.size() - 1 : r.nextInt(files.size()));
                byte[] units = Fs.read(file);
                int at = r.nextInt(5 * UNIT);
                int to = List.of(at + 8, at + UNIT, units.length).get(r.nextInt(3));
                Arrays.fill(units, at, to, (byte) (r.nextInt(4) == 0 ? r.nextInt() : 0));
                Fs.write(file, units);
                return "queue " + file.getFileName() + " overwritten from " + at + " to " + to;
        }
    }

    @Override
    void start(Path store, Map<String, Object> golden) throws Exception {
        DefaultMessageStore s = create(store);
        boolean loaded = s.load();
        golden.put("load", Json.obj("result", loaded));
        if (loaded) {
            List<Object> all = new ArrayList<>();
            for (Object log : logs(s).values()) {
                all.add(Json.obj("topic", R.get(log, "topic"), "queueId", R.get(log, "queueId"), "log", files(R.call(log, "getLog")),
                    "queue", files(R.get(R.call(log, "getCQ"), "mappedFileQueue"))));
            }
            golden.put("afterLoad", Json.obj("compaction", all, "consumeQueues", State.queues(s)));
        }
        stop(s);
    }
}
