package oracle;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.store.DefaultMessageStore;

/** Queues in files with a copy in RocksDB (`rocksdbCQDoubleWriteEnable`): what the copy holds, and how the two may come apart. */
final class DoubleWrite {
    private DoubleWrite() { }

    /** Files enough for the copy to be further behind than a start goes back for it. */
    static Geometry geometry(long base) {
        Geometry g = Geometry.forSeed(base);
        g.commitLog = 8192;
        g.files = 6 + (int) (base % 4);
        g.doubleWrite = true;
        return g;
    }

    /** In 5.3 it is the broker that opens the copy, beside its store. */
    static void begin(DefaultMessageStore s) {
        if (R.hasMethod(s, "enableRocksdbCQWrite")) {
            R.call(s, "enableRocksdbCQWrite");
        }
        if (copy(s) != null) {
            RocksQueues.keepUp(s, copy(s));
        }
    }

    /** Null where the broker does without. */
    static Object copy(DefaultMessageStore s) {
        if (!R.has(s, "rocksDBMessageStore")) {
            return R.get(R.get(s, "consumeQueueStore"), "rocksDBConsumeQueueStore");
        }
        Object beside = R.get(s, "rocksDBMessageStore");
        boolean isFed = s.getDispatcherList().contains(R.call(beside, "getDispatcherBuildRocksdbConsumeQueue"));
        return isFed ? R.get(beside, "consumeQueueStore") : null;
    }

    /** Where each queue of the copy ends, and behind load() how many units it lacks; not where some have expired, and go at no fixed moment. */
    static Map<String, Object> state(DefaultMessageStore s) {
        Object copy = copy(s);
        if (copy == null) {
            return null;
        }
        Map<String, Object> queues = new TreeMap<>();
        ((Map<?, ?>) R.get(R.get(copy, "rocksDBConsumeQueueOffsetTable"), "topicQueueMaxCqOffset")).forEach((key, last) -> {
            long next = (Long) last + 1;
            Map<String, Object> queue = Json.obj("maxOffsetInQueue", next);
            if (R.get(s, "lock") == null && s.getMinPhyOffset() <= 0) {
                putLacking(queue, copy, (String) key, next);
            }
            if (next != 0) {
                queues.put((String) key, queue);
            }
        });
        return Json.obj("maxPhyOffset", R.callNum(copy, "getMaxPhyOffsetInConsumeQueue"), "topicQueueTable", queues);
    }

    private static void putLacking(Map<String, Object> queue, Object copy, String name, long next) {
        int dash = RocksQueues.dashIn(name);
        long lacking = 0;
        try {
            for (long i = 0; i < Math.min(next, 2000); i++) {
                lacking += R.call(copy, "get", name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)), i) == null ? 1 : 0;
            }
            queue.put("lacking", lacking);
        } catch (Exception e) {
            // A table is damaged where no start reads it.
        }
    }

    static void damage(Surgery s) {
        List<Scan.Msg> all = s.msgs();
        Scan.Msg last = all.get(all.size() - 1);
        if (s.rnd.nextBoolean()) {
            String why = "the files were flushed to the end, whatever the copy has";
            s.checkpoint(last.storeTs, last.storeTs, s.pick(all).storeTs, why);
            s.int64("checkpoint", 40, Geometry.knows("checkCommitLogOffsetOnRecover") ? last.phys : 0, why);
        }
        int kind = s.rnd.nextInt(12);
        if (kind < 2) {
            Fs.names(s.dir.resolve("consumequeue")).stream().filter(name -> s.dir.resolve("consumequeue").resolve(name).toFile().isFile())
                .forEach(name -> s.delete("consumequeue/" + name, "double write has only now been switched on"));
        } else if (kind < 4) {
            s.abort(s.rnd.nextBoolean());
            s.setting("indexSafe", s.rnd.nextBoolean(), "messageIndexSafe");
        } else if (kind == 4 && s.rnd.nextBoolean()) {
            s.emptyDir("commitlog", "the log is lost");
        } else {
            RocksQueues.damage(s);
        }
        if (Geometry.knows("combineCQPreferCQType")) {
            s.setting("readsCopy", s.rnd.nextInt(3) == 0, "combineCQPreferCQType");
            s.setting("extraFiles", s.rnd.nextInt(4), "combineCQMaxExtraSearchCommitLogFiles");
        }
    }
}
