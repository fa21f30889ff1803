package oracle;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.store.DefaultMessageStore;

/** Cases of logs that are no commit log: a store that the real broker wrote, damaged from a seed, and started by it. */
abstract class OtherLogs {
    /** So many seeds in a row share what was written, to save time. */
    private static final int SEEDS_PER_BASE = 20;

    final Geometry g = Geometry.of("cl=4096", "cqUnits=8", "slots=20", "idx=900");

    /** Writes the stores that cases are made of, each in a folder below `base`. */
    abstract void write(Path base, Random r) throws Exception;

    /** Makes `store` of them, and says what was done. */
    abstract List<Object> damage(Path base, Path store, Random r) throws Exception;

    /** The settings beside those of the geometry. */
    abstract Map<String, Object> settings();

    abstract void start(Path store, Map<String, Object> golden) throws Exception;

    /** dledger|compaction OUT FROM TO */
    public static void main(String[] a) throws Exception {
        Logs.init();
        Path tmp = Files.createTempDirectory("rmq-logs-");
        int rc = 0;
        try {
            ExecutorService pool = Executors.newFixedThreadPool(4);
            List<Future<?>> cases = new ArrayList<>();
            for (long seed = Long.parseLong(a[2]); seed <= Long.parseLong(a[3]); seed++) {
                OtherLogs logs = a[0].equals("dledger") ? new DLedgers() : new Compactions();
                Path base = tmp.resolve("base-" + seed / SEEDS_PER_BASE);
                if (!Files.exists(base)) {
                    logs.write(base, random(-seed / SEEDS_PER_BASE));
                }
                String name = a[0] + "-" + seed;
                Random r = random(seed);
                cases.add(pool.submit(() -> logs.save(base, tmp.resolve(name), Path.of(a[1], name), r)));
            }
            for (Future<?> one : cases) {
                one.get();
            }
        } catch (Throwable t) {
            t.printStackTrace();
            rc = 1;
        }
        try {
            Fs.delete(tmp);
        } finally {
            Runtime.getRuntime().halt(rc);
        }
    }

    /** The first draws of neighbouring seeds would be alike. */
    private static Random random(long seed) {
        return new Random(new java.util.SplittableRandom(seed).nextLong());
    }

    private Path save(Path base, Path store, Path out, Random r) throws Exception {
        Json.save(out.resolve("case.json"), Json.pretty(Json.obj("surgery", damage(base, store, r))));
        Fs.tarZst(store, out.resolve("store.tar.zst"));
        Map<String, Object> geometry = g.json();
        geometry.putAll(settings());
        Map<String, Object> golden = Json.obj("schema", 1, "version", System.getProperty("oracle.version"), "geometry", geometry);
        start(store, golden);
        Json.save(out.resolve("golden.json.gz"), Json.compact(golden) + "\n");
        return out;
    }

    static void put(DefaultMessageStore s, String topic, int i, Random r) {
        Compat.Msg m = new Compat.Msg();
        m.fixed = 1_700_000_000_000L + i * 1000L;
        m.setTopic(topic);
        m.setQueueId(r.nextInt(2));
        m.setBody(("order " + i + " ").repeat(1 + r.nextInt(30)).getBytes());
        m.setBornTimestamp(m.fixed);
        m.setBornHost(new InetSocketAddress(r.nextInt(5) == 0 ? "2001:db8::1" : "10.0.0.1", 1000));
        m.setStoreHost(new InetSocketAddress("10.0.0.2", 10911));
        m.setKeys("k" + r.nextInt(12));
        m.setPropertiesString(MessageDecoder.messageProperties2String(m.getProperties()));
        if (!s.putMessage(m).isOk()) {
            throw new IllegalStateException("put failed");
        }
    }

    /** Whether it came to hold within some seconds. */
    static boolean comes(BooleanSupplier holds) throws InterruptedException {
        for (int i = 0; i < 200 && !holds.getAsBoolean(); i++) {
            Thread.sleep(20);
        }
        return holds.getAsBoolean();
    }

    /** As a kill -9 would leave it, without what names the machine. */
    static void copy(Path live, Path to) throws Exception {
        Files.createDirectories(to);
        for (String name : Fs.names(live)) {
            if (name.equals("abort")) {
                Fs.write(to.resolve(name), Compat.V5 ? "4242" : "");
            } else if (!name.equals("rocksdbstore")) {
                Fs.copy(live.resolve(name), to.resolve(name));
            }
        }
    }

    /** A row of mapped files, and how far each is written. */
    static List<Object> files(Object row) {
        List<Object> files = new ArrayList<>();
        for (Object f : (List<?>) R.call(row, "getMappedFiles")) {
            files.add(Json.arr(State.base(f), R.callNum(f, "getWrotePosition")));
        }
        return files;
    }

    /** One of a folder's files is lost, of another length, or has a copy beside it. */
    static String damageRow(Path folder, Random r) {
        List<Path> files = Fs.list(folder);
        files.removeIf(Files::isDirectory);
        if (files.isEmpty()) {
            return "nothing";
        }
        Path file = files.get(r.nextBoolean() ? files.size() - 1 : r.nextInt(files.size()));
        byte[] bytes = Fs.read(file);
        String how = List.of("lost", "lost", "lost", "zeros", "empty", "short", "copied").get(r.nextInt(7));
        switch (how) {
            case "lost" -> Fs.delete(file);
            case "zeros" -> Fs.write(file, new byte[bytes.length]);
            case "empty" -> Fs.write(file, "");
            case "short" -> Fs.write(file, java.util.Arrays.copyOf(bytes, bytes.length / 3));
            default -> Fs.write(Path.of(file + ".bak"), bytes);
        }
        return file.getFileName() + " " + how;
    }

    /** A stop takes seconds, and nobody waits for it. */
    static void stop(DefaultMessageStore s) {
        Thread end = new Thread(s::shutdown, "teardown");
        end.setUncaughtExceptionHandler((thread, thrown) -> { });
        end.start();
    }
}
