package oracle;

import java.io.*;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;

/** Directories of brokers without ZooKeeper: some partitions, the copy of the cluster's metadata among them, mostly damaged, and what the real node makes of both. */
final class ClusterImage {
    private static final String RECORD = "org.apache.kafka.common.metadata.", IMAGE = "org.apache.kafka.image.";
    static final int NODE = 1;

    private final Random rnd;
    private final Broker b;
    private final Object log;
    /** Topic to its id; those that have a folder here keep theirs in `partition.metadata`. */
    private final Map<String, Object> topics = new TreeMap<>();
    private final Map<String, Integer> partitions = new TreeMap<>();
    private Object image = empty("MetadataImage");
    /** What a transaction wrote that has not ended. */
    private List<Object> open;
    private final List<Object> here = new ArrayList<>();
    private int epoch;

    private static Object empty(String name) {
        try { return Dyn.need(IMAGE + name).getField("EMPTY").get(null); } catch (ReflectiveOperationException e) { throw new IllegalStateException(e); }
    }

    private ClusterImage(Broker b, long seed) throws Exception {
        this.b = b;
        this.rnd = new Random(seed);
        this.log = b.create("__cluster_metadata", 0);
    }

    /** NAME/{store/, image.json} for each seed. */
    static void cases(Path out, Path tmp, long from, long to, PrintStream said) throws Exception {
        for (long seed = from; seed <= to; seed++) {
            Path to1 = out.resolve("image-" + seed), work = tmp.resolve("work"), store = to1.resolve("store");
            Fs.rm(to1);
            Fs.rm(work);
            Files.createDirectories(work);
            Broker b = Broker.of(work.toFile(), new HashMap<>());
            b.open();
            ClusterImage made = new ClusterImage(b, seed * 31 + 7);
            boolean isController = seed % 3 == 0;
            made.write(work, isController);
            Fs.cp(work, Files.createDirectories(store));
            Path folder = store.resolve(MetadataLog.DIR), run = tmp.resolve("run-" + seed);
            List<String> edits = new ArrayList<>(List.of(MetadataDamage.one(folder, (int) (seed % MetadataDamage.KINDS), made.rnd)));
            while (made.rnd.nextInt(4) == 0) edits.add(MetadataDamage.one(folder, made.rnd.nextInt(MetadataDamage.KINDS), made.rnd));
            Fs.cp(store, run);
            MetadataLog opened = new MetadataLog(run, isController);
            Map<String, Object> golden = opened.golden;
            golden.put("edits", edits);
            if (opened.records != null) golden.put("image", made.imageOf(opened.records));
            Fs.rm(run);
            Fs.write(to1.resolve("image.json"), Json.pretty(golden, 3));
            try { b.shutdown(); } catch (Throwable t) { /* it was asked */ }
            said.println("image-" + seed);
        }
    }

    private void write(Path work, boolean isController) throws Exception {
        Path dir = work.resolve(MetadataLog.DIR);
        // As newer releases format a directory.
        if (rnd.nextInt(3) == 0) snapshot(dir);
        elect();
        for (int i = 0; i < 5; i++) {
            Object one = b.create("orders" + i, 0);
            Spec.Batch x = new Spec.Batch();
            x.magic = 2;
            x.codec = "none";
            Spec.Rec r = new Spec.Rec();
            r.ts = Plan.NOW;
            r.value = "order".getBytes(StandardCharsets.UTF_8);
            x.recs.add(r);
            b.append(one, x);
            here.add(one);
            if (rnd.nextInt(5) > 0) topic("orders" + i, Dyn.opt(Dyn.call(one, "topicId")));
        }
        for (int i = 0; i < 40; i++) {
            change();
            if (rnd.nextInt(15) == 0) elect();
            if (rnd.nextInt(20) == 0) snapshot(dir);
            else if (rnd.nextInt(15) == 0) b.roll(log);
        }
        b.flush(log);
        b.checkpoint();
        Fs.write(work.resolve("meta.properties"), "#\nversion=1\ncluster.id=oracle-cluster-000000A\nnode.id=" + NODE + "\n");
        Fs.write(dir.resolve("partition.metadata"), "version: 0\ntopic_id: " + Dyn.need("org.apache.kafka.common.Uuid").getField("METADATA_TOPIC_ID").get(null));
        Object state = Dyn.neu(Dyn.need("org.apache.kafka.raft.generated.QuorumStateData"));
        List<Object> voters = new ArrayList<>();
        short version = (short) (Plan.atLeast(3, 9) ? rnd.nextInt(2) : 0);
        if (version == 0) for (int id : MetadataLog.voters(isController)) voters.add(Dyn.call(Dyn.neu(Dyn.need(state.getClass().getName() + "$Voter")), "setVoterId", id));
        Dyn.call(Dyn.call(Dyn.call(state, "setLeaderId", 9), "setLeaderEpoch", epoch), "setCurrentVoters", voters);
        String json = Dyn.stat(Dyn.need(state.getClass().getName() + "JsonConverter"), "write", state, version).toString();
        Fs.write(dir.resolve("quorum-state"), json.replaceAll("}$", ",\"data_version\":" + version + "}"));
    }

    private void elect() throws Exception { ((NewBroker) b).appendBuilt(log, NewBroker.control("LeaderChangeMessage", b.end(log), ++epoch)); }

    /** Null where the real image does not take these records: some before them are missing. */
    private Map<String, Object> imageOf(List<Object> records) {
        image = empty("MetadataImage");
        open = null;
        try { records.forEach(this::take); } catch (RuntimeException e) { return null; }
        Map<String, Object> strays = new TreeMap<>(), configs = new TreeMap<>();
        if (Plan.atLeast(3, 7, 1)) for (Object one : here) strays.put(b.name(one), isStray(one));
        Object all = Dyn.call(image, "configs"), type = NewBroker.constant("org.apache.kafka.common.config.ConfigResource$Type", "TOPIC");
        for (int i = 0; i < 8; i++) {
            Object resource = Dyn.neu(Dyn.need("org.apache.kafka.common.config.ConfigResource"), type, "orders" + i);
            Map<Object, Object> set = new TreeMap<>(Dyn.map(Dyn.call(all, "configProperties", resource)));
            if (!set.isEmpty()) configs.put("orders" + i, set);
        }
        return Json.obj("strays", strays, "configs", configs);
    }

    private boolean isStray(Object one) {
        Object now = Dyn.call(image, "topics"), partition = Dyn.call(now, "getPartition", Dyn.opt(Dyn.call(one, "topicId")), 0);
        if (!Plan.atLeast(4, 4)) return (Boolean) Dyn.stat(b.mgr.getClass(), "isStrayKraftReplica", NODE, now, one);
        List<Integer> replicas = new ArrayList<>();
        if (partition != null) for (int r : (int[]) Dyn.field(partition, "replicas")) replicas.add(r);
        return (Boolean) Dyn.stat(b.mgr.getClass(), "isStrayReplica", replicas, NODE, one);
    }

    private Object record(String name, Object... set) {
        Object made = Dyn.neu(Dyn.need(RECORD + name));
        for (int i = 0; i < set.length; i += 2) Dyn.call(made, "set" + set[i], set[i + 1]);
        return made;
    }

    private static Object uuid(Random rnd) { return Dyn.neu(Dyn.need("org.apache.kafka.common.Uuid"), rnd.nextLong(), rnd.nextLong()); }

    private List<Integer> replicas() {
        List<Integer> all = new ArrayList<>(List.of(0, 1, 2, 3));
        Collections.shuffle(all, rnd);
        return new ArrayList<>(all.subList(0, 1 + rnd.nextInt(3)));
    }

    private void topic(String name, Object id) throws Exception {
        topics.put(name, id);
        put(record("TopicRecord", "Name", name, "TopicId", id));
        for (int p = rnd.nextInt(2); p >= 0; p--) {
            List<Integer> on = replicas();
            put(record("PartitionRecord", "PartitionId", p, "TopicId", id, "Replicas", on, "Isr", on, "Leader", on.get(0), "LeaderEpoch", 0, "PartitionEpoch", 0));
            partitions.merge(name, p + 1, Math::max);
        }
    }

    private void change() throws Exception {
        String name = "orders" + rnd.nextInt(8);
        Object id = topics.get(name);
        // From 3.6 on what belongs together stands in a transaction, which may be given up.
        if (Plan.atLeast(3, 7) && open == null && rnd.nextInt(8) == 0) { put(record("BeginTransactionRecord")); return; }
        if (open != null && rnd.nextInt(4) == 0) { put(record(rnd.nextInt(3) > 0 ? "EndTransactionRecord" : "AbortTransactionRecord")); return; }
        if (open != null) { if (id != null) config(name); return; }
        if (id == null) { topic(name, uuid(rnd)); return; }
        switch (rnd.nextInt(5)) {
            case 0: {
                topics.remove(name);
                partitions.remove(name);
                put(record("RemoveTopicRecord", "TopicId", id));
                break;
            }
            case 1: case 2: {
                int p = rnd.nextInt(partitions.get(name));
                List<Integer> on = replicas();
                put(rnd.nextBoolean() ? record("PartitionChangeRecord", "PartitionId", p, "TopicId", id, "Replicas", on, "Isr", on, "Leader", on.get(0))
                    : record("PartitionChangeRecord", "PartitionId", p, "TopicId", id, "Leader", -1));
                break;
            }
            default: config(name);
        }
    }

    private void config(String name) throws Exception {
        String[] keys = {"retention.ms", "retention.bytes", "cleanup.policy", "segment.index.bytes"};
        int key = rnd.nextInt(keys.length);
        String value = rnd.nextInt(4) == 0 ? null : key == 2 ? "compact" : String.valueOf(1000000 + rnd.nextInt(1000000));
        put(record("ConfigRecord", "ResourceType", (byte) 2, "ResourceName", name, "Name", keys[key], "Value", value));
    }

    private void put(Object record) throws Exception {
        append(List.of(record));
        take(record);
    }

    private void take(Object record) {
        switch (record.getClass().getSimpleName()) {
            case "BeginTransactionRecord": open = new ArrayList<>(); break;
            case "EndTransactionRecord": open.forEach(this::replay); open = null; break;
            case "AbortTransactionRecord": open = null; break;
            default: if (open != null) open.add(record); else replay(record);
        }
    }

    private void replay(Object record) {
        Object delta = Dyn.call(Dyn.call(Dyn.neu(Dyn.need(IMAGE + "MetadataDelta$Builder")), "setImage", image), "build");
        Dyn.call(delta, "replay", record);
        image = Dyn.call(delta, "apply", empty("MetadataProvenance"));
    }

    private void append(List<Object> records) throws Exception { b.append(log, batch(records)); }

    private Spec.Batch batch(List<Object> records) {
        Spec.Batch x = new Spec.Batch();
        x.leaderEpoch = epoch;
        x.magic = 2;
        x.codec = "none";
        for (Object record : records) {
            Spec.Rec r = new Spec.Rec();
            r.ts = Plan.NOW;
            ByteBuffer framed = MetadataRecords.framed(record, (short) 0);
            r.value = new byte[framed.remaining()];
            framed.get(r.value);
            x.recs.add(r);
        }
        return x;
    }

    /** The image as records, in a file of its own; the log before it may be deleted. What a transaction began before it is in no snapshot. */
    private void snapshot(Path dir) throws Exception {
        if (open != null) return;
        Object writer = Dyn.neu(Dyn.need(IMAGE + "writer.RecordListWriter")), version = NewBroker.newestVersion();
        Class<?> builder = Dyn.need(IMAGE + "writer.ImageWriterOptions$Builder");
        Object options = Dyn.call(Dyn.first(() -> Dyn.call(Dyn.neu(builder), "setMetadataVersion", version), () -> Dyn.neu(builder, version), () -> Dyn.neu(builder, image)), "build");
        Dyn.call(Dyn.call(image, "topics"), "write", writer, options);
        Object configs = Dyn.call(image, "configs");
        Dyn.first(() -> Dyn.call(configs, "write", writer, options), () -> { Dyn.call(configs, "write", writer); return null; });
        String name = String.format("%020d-%010d.checkpoint", b.end(log), epoch);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(NewBroker.bytesOf(NewBroker.control("SnapshotHeaderRecord", 0, epoch)));
        long offset = 1;
        for (Object pair : Dyn.list(Dyn.call(writer, "records"))) {
            Object record = Dyn.call(pair, "message");
            ByteBuffer framed = MetadataRecords.framed(record, (short) Dyn.lng(pair, "version"));
            byte[] value = new byte[framed.remaining()];
            framed.get(value);
            all.write(((NewBroker) b).alone(offset++, value));
        }
        all.write(NewBroker.bytesOf(NewBroker.control("SnapshotFooterRecord", offset, epoch)));
        Fs.write(dir.resolve(name), all.toByteArray());
        if (epoch > 0 && rnd.nextBoolean()) {
            b.roll(log);
            b.trim(log, b.end(log));
        }
    }
}
