package oracle;

import java.lang.reflect.*;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

/** KRaft's own log, opened by the real `KafkaRaftManager` up to where it would talk to other nodes. */
final class MetadataLog {
    static final String DIR = "__cluster_metadata-0";
    private static final String RAFT = "org.apache.kafka.raft.", COMMON = "org.apache.kafka.common.";
    /** Far more than a log of a few segments is read by somebody who gets on. */
    private static final int MOST_READS = 200;

    /** What constructors ask for differs from release to release: each takes of these what fits. */
    private final List<Object> parts = new ArrayList<>();
    private Object manager, log;
    private int reads;

    /** What the real readers give of the newest snapshot and of the log behind it; null where they throw, or the offsets are not in a row. */
    List<Object> records;
    final Map<String, Object> golden = Json.obj("version", Plan.VERSION);

    /** Writes into that directory. */
    MetadataLog(Path dir, boolean isController) throws Exception {
        gather(dir, isController);
        try {
            open();
            golden.putAll(Json.obj("result", "ok", "logStartOffset", Dyn.lng(log, "startOffset"), "logEndOffset", end()));
        } catch (NoSuchElementException notTheBrokers) {
            throw notTheBrokers;
        } catch (Throwable t) {
            golden.putAll(Json.obj("result", reads > MOST_READS ? "hangs" : "exception", "why", t.toString().replace(dir.toString(), "DIR")));
        }
        boolean ok = golden.get("result").equals("ok");
        if (manager != null) ((ExecutorService) Dyn.field(Dyn.field(manager, "scheduler"), "executor")).submit(() -> { }).get();
        Map<String, Object> files = new TreeMap<>();
        for (Path f : Fs.ls(dir.resolve(DIR))) {
            String name = f.getFileName().toString();
            // Where the start ends, what its scheduler still writes is a race.
            if (ok ? !name.equals("quorum-state") : name.contains(".log") || name.contains(".checkpoint")) files.put(name, Files.size(f));
        }
        golden.put("filesAfter", files);
        if (ok) golden.put("whole", read());
        if (log != null) try { Dyn.call(log, "close"); } catch (RuntimeException e) { /* it was asked */ }
    }

    static List<Integer> voters(boolean isController) { return List.of(isController ? ClusterImage.NODE : 7, 8, 9); }

    private void gather(Path dir, boolean isController) throws Exception {
        Map<Integer, InetSocketAddress> voters = new TreeMap<>();
        for (int id : voters(isController)) voters.put(id, new InetSocketAddress("localhost", 9093));
        Properties p = new Properties();
        p.putAll(Map.of("process.roles", isController ? "broker,controller" : "broker", "node.id", "" + ClusterImage.NODE, "log.dirs", dir.toString(),
            "controller.quorum.voters", String.join(",", voters.keySet().stream().map(id -> id + "@localhost:9093").toList()), "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://localhost:9092" + (isController ? ",CONTROLLER://localhost:9093" : ""), "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"));
        Class<?> uuid = Dyn.need(COMMON + "Uuid"), ends = Dyn.cls(RAFT + "Endpoints"), ids = Dyn.cls("kafka.server.MetaProperties");
        Collections.addAll(parts, "CONTROLLER", voters, List.of(), CompletableFuture.completedFuture(voters), uuid.getField("METADATA_TOPIC_ID").get(null),
            Dyn.stat(Dyn.need("kafka.server.KafkaConfig"), "fromProps", p, false), Dyn.neu(Dyn.need("org.apache.kafka.metadata.MetadataRecordSerde")),
            Dyn.neu(Dyn.need(COMMON + "TopicPartition"), "__cluster_metadata", 0), Dyn.need(COMMON + "utils.Time").getField("SYSTEM").get(null),
            Dyn.neu(Dyn.need(COMMON + "metrics.Metrics")), Dyn.stat(Dyn.need("scala.Option"), "empty"),
            Dyn.stat(Dyn.need(COMMON + "utils.BufferSupplier", COMMON + "utils.internals.BufferSupplier"), "create"),
            Dyn.neu(Dyn.need(COMMON + "utils.LogContext", COMMON + "utils.internals.LogContext")),
            Dyn.neu(Dyn.need(RAFT + "FileQuorumStateStore", RAFT + "FileBasedStateStore"), dir.resolve(DIR).resolve("quorum-state").toFile()));
        if (ends != null) parts.add(Dyn.stat(ends, "empty"));
        if (ids != null) parts.add(Dyn.neu(ids, "oracle-cluster-000000A", ClusterImage.NODE));
    }

    private Object[] fitting(Executable asks, Object... more) {
        List<Object> all = new ArrayList<>(List.of(more));
        all.addAll(parts);
        return Arrays.stream(asks.getParameterTypes()).map(type -> {
            if (type == int.class) return (Object) (8 << 20);       // the largest batch
            if (type == boolean.class) return true;                 // checksums are looked at
            for (Object part : all) if (type.isInstance(part)) return part;
            if (!type.isInterface()) throw new NoSuchElementException(asks + ": " + type);
            return Dyn.proxy(type, (n, a) -> null);
        }).toArray();
    }

    private Object make(String name, Object... more) {
        Class<?> c = Dyn.need(name);
        return Dyn.neu(c, fitting(c.getConstructors()[0], more));
    }

    private void open() throws Exception {
        manager = make("kafka.raft.KafkaRaftManager");
        Object client = Dyn.call(manager, "client");
        log = Dyn.field(client, "log");
        if (!Plan.atLeast(3, 8)) return;                            // the constructor has done it all
        Field field = client.getClass().getDeclaredField("log");
        field.setAccessible(true);
        field.set(client, Dyn.proxy(field.getType(), (n, a) -> {
            if (n.equals("read") && ++reads > MOST_READS) throw new IllegalStateException("reads offset " + a[0] + " for ever");
            return Dyn.call(log, n, a);
        }));
        for (Method m : client.getClass().getMethods()) if (m.getName().equals("initialize")) Dyn.call(client, "initialize", fitting(m));
    }

    private long end() { return Dyn.num(Dyn.field(Dyn.call(log, "endOffset"), "offset")); }

    /** Whether all is there: a snapshot up to its footer, and every offset behind it. */
    private boolean read() {
        List<Object> all = new ArrayList<>();
        Object snapshot = Dyn.opt(Dyn.call(log, "latestSnapshot")), isolation = NewBroker.constant(RAFT + "Isolation", "UNCOMMITTED");
        long next = snapshot == null ? 0 : Dyn.num(Dyn.field(Dyn.call(snapshot, "snapshotId"), "offset"));
        boolean hasFooter = snapshot == null;
        try {
            if (snapshot != null) {
                List<Object> batches = batches(Dyn.call(snapshot, "records"), all);
                hasFooter = batches.size() > 1 && Dyn.list(batches.get(batches.size() - 1)).isEmpty();
            }
            while (next < end()) {
                long from = next;
                Object fetched = Dyn.first(() -> Dyn.call(log, "read", from, isolation), () -> Dyn.call(log, "read", from, isolation, 8 << 20));
                for (Object batch : batches(Dyn.field(fetched, "records"), all)) {
                    if (Dyn.lng(batch, "baseOffset") != next) return false;
                    next = Dyn.lng(batch, "lastOffset") + 1;
                }
                if (next == from) return false;
            }
        } catch (NoSuchElementException notTheBrokers) {
            throw notTheBrokers;
        } catch (RuntimeException | OutOfMemoryError e) {           // they make room for whatever a damaged length says
            return false;
        }
        records = all;
        return hasFooter;
    }

    private List<Object> batches(Object bytes, List<Object> messages) {
        List<Object> batches = new ArrayList<>();
        ((Iterator<?>) make(RAFT + "internals.RecordsIterator", bytes)).forEachRemaining(batches::add);
        for (Object batch : batches) for (Object record : Dyn.list(batch)) messages.add(Dyn.call(record, "message"));
        return batches;
    }
}
