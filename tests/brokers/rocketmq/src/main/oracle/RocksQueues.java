package oracle;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.store.CommitLogDispatcher;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.DispatchRequest;

/**
 * Queues in RocksDB (`storeType=defaultRocksDB`, 5.2): what they hold, and what may happen to their database. All by reflection, since
 * older releases have none of these classes.
 */
final class RocksQueues {
    static final String TYPE = "defaultRocksDB";

    private RocksQueues() { }

    /**
     * What 5.5 lets RocksDB ask while it compacts, so that units of deleted messages go, belongs to the process: the second store of a JVM
     * takes it from the first, which dies of it. Here the broker goes on without, as it does where the native library is missing.
     */
    static {
        try {
            java.lang.reflect.Field loaded = Class.forName("org.apache.rocketmq.store.rocksdb.CqCompactionFilterJni").getDeclaredField("loaded");
            loaded.setAccessible(true);
            loaded.set(null, false);
        } catch (ReflectiveOperationException e) {
            // Older releases have no such class.
        }
    }

    static boolean are(Object storeType) {
        return TYPE.equals(storeType);
    }

    private static Object offsets(DefaultMessageStore s) {
        return R.get(State.queueStore(s), "rocksDBConsumeQueueOffsetTable");
    }

    /** What is in memory goes into a table, as it does by itself every 128 MiB. */
    static void flush(Object queues) {
        Object db = R.get(queues, "rocksDBStorage");
        try {
            Object how = Class.forName("org.rocksdb.FlushOptions").getConstructor().newInstance();
            R.call(how, "setWaitForFlush", true);
            R.call(R.get(db, "db"), "flush", how, List.of(R.get(db, "defaultCFHandle"), R.get(db, "offsetCFHandle")));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Units are written by a thread of their own, which the scan of the log does not wait for; when queues are cut, some may still be
     * on their way. With a log of a hundred messages that would be a matter of luck, so here each message waits for its unit.
     */
    static void keepUp(DefaultMessageStore s) {
        keepUp(s, State.queueStore(s));
    }

    static void keepUp(DefaultMessageStore s, Object queues) {
        if (Boolean.getBoolean("oracle.race") || !R.has(queues, "groupCommitService")) {
            return;
        }
        s.getDispatcherList().addLast(new CommitLogDispatcher() {
            @Override
            public void dispatch(DispatchRequest r) {
                int transaction = r.getSysFlag() & 12;
                if (transaction == 4 || transaction == 12) {
                    return;
                }
                long end = r.getCommitLogOffset() + r.getMsgSize();
                for (int i = 0; i < 4000 && R.callNum(queues, "getMaxPhyOffsetInConsumeQueue") != end; i++) {
                    try {
                        Thread.sleep(0, 500_000);
                    } catch (InterruptedException e) {
                        return;
                    }
                }
            }
        });
    }

    /** Between topic and number, which a damaged message may have made negative. */
    static int dashIn(String name) {
        int dash = name.lastIndexOf('-');
        return dash > 0 && name.charAt(dash - 1) == '-' ? dash - 1 : dash;
    }

    /** The topics of `Gen`, as a broker knows its own: up to 5.3.1 no other queues are cut. */
    static ConcurrentMap<String, TopicConfig> topics() {
        ConcurrentMap<String, TopicConfig> all = new ConcurrentHashMap<>();
        for (String name : List.of("TopicA", "TopicB", "Order_topic", "%RETRY%group-1", "SCHEDULE_TOPIC_XXXX", Gen.LONG_TOPIC)) {
            all.put(name, new TopicConfig(name, 18, 18, 6));
        }
        return all;
    }

    /** Every queue that the database knows, as a client finds it. */
    static List<Object> state(DefaultMessageStore s) {
        Object store = State.queueStore(s);
        Map<String, Map<Integer, Object>> sorted = new TreeMap<>();
        // Up to 5.3.1 a queue is not in memory before somebody asks for it.
        topics().forEach((topic, config) -> {
            for (int id = 0; id < config.getWriteQueueNums(); id++) {
                if (R.call(store, "getMaxPhyOffsetInConsumeQueue", topic, id) != null) {
                    R.call(store, "getMaxOffsetInQueue", topic, id);
                }
            }
        });
        for (Object key : ((Map<?, ?>) R.get(offsets(s), "topicQueueMaxCqOffset")).keySet()) {
            String name = (String) key;
            int dash = dashIn(name);
            String topic = name.substring(0, dash);
            int id = Integer.parseInt(name.substring(dash + 1));
            long min = ((Number) R.call(store, "getMinOffsetInQueue", topic, id)).longValue();
            long max = ((Number) R.call(store, "getMaxOffsetInQueue", topic, id)).longValue();
            List<Object> units = new ArrayList<>();
            // A damaged message may put the end anywhere.
            for (long i = min; i < max && i - min < 2000; i++) {
                ByteBuffer b = (ByteBuffer) R.call(store, "get", topic, id, i);
                units.add(b == null ? null : Json.arr(b.getLong(0), b.getInt(8), b.getLong(12)));
            }
            sorted.computeIfAbsent(topic, k -> new TreeMap<>())
                .put(id, Json.obj("topic", topic, "queueId", id, "minOffsetInQueue", min, "maxOffsetInQueue", max, "units", units));
        }
        List<Object> all = new ArrayList<>();
        sorted.values().forEach(ids -> all.addAll(ids.values()));
        return all;
    }

    /** Damage to the log, as files of units have it too, and to the database; or the database is ahead of the log, or behind it. */
    static void damage(Surgery s) {
        int kind = s.rnd.nextInt(8);
        if (kind < 3) {
            Fuzz.act(s);
        } else if (kind < 6) {
            cutLog(s);
            s.abort(s.rnd.nextInt(3) > 0);
        } else if (kind == 6) {
            List<String> logs = s.usedLogs();
            for (int i = s.rnd.nextInt(logs.size()); i > 0; i--) {
                s.delete(logs.get(i - 1), "cleaned away");
            }
            s.abort(s.rnd.nextBoolean());
        }
        if (kind % 3 == 2 || kind == 7) {
            database(s);
        }
    }

    /** The last part of the log never came to the disk. */
    static void cutLog(Surgery s) {
        List<Scan.Msg> all = s.msgs();
        Scan.Msg cut = all.get(s.rnd.nextInt(all.size()));
        List<String> logs = s.usedLogs();
        for (int i = logs.size() - 1; i >= 0 && !logs.get(i).equals(cut.file); i--) {
            if (s.rnd.nextBoolean()) {
                s.delete(logs.get(i), "the log's end is lost");
            } else {
                s.zero(logs.get(i), 0, s.g.commitLog, "the log's end is lost");
            }
        }
        s.zero(cut.file, cut.pos, s.g.commitLog - cut.pos, "the log's end is lost from " + cut.phys);
        if (s.rnd.nextInt(4) == 0 && logs.size() > 2) {
            s.delete(logs.get(0), "its first file was cleaned away");
        }
    }

    private static void database(Surgery s) {
        List<String> tables = new ArrayList<>();
        String manifest = null;
        for (Path p : Fs.list(s.dir.resolve("consumequeue"))) {
            String name = p.getFileName().toString();
            if (name.endsWith(".sst")) {
                tables.add("consumequeue/" + name);
            } else if (name.startsWith("MANIFEST-")) {
                manifest = "consumequeue/" + name;
            }
        }
        int kind = s.rnd.nextInt(7);
        if (kind < 2 && !tables.isEmpty()) {
            s.delete(tables.get(tables.size() - 1 - s.rnd.nextInt(Math.min(2, tables.size()))), "a table is lost");
        } else if (kind == 2 && !tables.isEmpty()) {
            String table = s.pick(tables);
            s.flip(table, s.rnd.nextInt(Fs.read(s.dir.resolve(table)).length), "a bit of a table");
        } else if (kind == 3 && manifest != null) {
            s.length(manifest, s.rnd.nextInt(Fs.read(s.dir.resolve(manifest)).length), "the manifest is cut");
        } else if (kind == 4) {
            s.delete("consumequeue/CURRENT", "CURRENT is lost");
        } else if (kind == 5) {
            s.emptyDir("consumequeue", "all queues lost");
        } else if (manifest != null) {
            s.flip(manifest, s.rnd.nextInt(Fs.read(s.dir.resolve(manifest)).length), "a bit of the manifest");
        }
    }
}
