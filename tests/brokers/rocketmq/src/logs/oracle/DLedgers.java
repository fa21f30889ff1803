package oracle;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Permission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32;
import org.apache.rocketmq.remoting.common.TlsMode;
import org.apache.rocketmq.remoting.netty.TlsSystemConfig;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;

/** A node of a DLedger group: its start, and then its election, which is held back until dispatch has done what it can without a leader. */
@SuppressWarnings("removal")
final class DLedgers extends OtherLogs {
    /** Of the real 160 MiB no case would fill one. */
    private static final int INDEX_FILE = 32 * 20;
    private static final String DATA = "dledger-n0/data";
    private static final String INDEX = "dledger-n0/index";
    private static final String CHECKPOINT = "dledger-n0/checkpoint";

    static {
        // Else each node makes a certificate for its port, which takes longer than all else.
        TlsSystemConfig.tlsMode = TlsMode.DISABLED;
        // DLedger refuses by ending the process: here load() comes back with false instead.
        System.setSecurityManager(new SecurityManager() {
            @Override
            public void checkPermission(Permission asked) { }

            @Override
            public void checkExit(int status) {
                if (status == -1) {
                    throw new SecurityException("exit");
                }
            }
        });
    }

    private DefaultMessageStore s;
    private Object ledger;
    private Object member;

    @Override
    Map<String, Object> settings() {
        return Json.obj("mappedFileSizeForEntryIndex", INDEX_FILE);
    }

    private void create(Path root) throws Exception {
        MessageStoreConfig c = g.config(root.toString(), false);
        c.setEnableDLegerCommitLog(true);
        c.setdLegerGroup("group-a");
        c.setdLegerPeers("n0-127.0.0.1:0");
        c.setdLegerSelfId("n0");
        s = Compat.newStore(c);
        ledger = R.get(s.getCommitLog(), "dLedgerFileStore");
        member = R.get(ledger, "memberState");
        R.set(R.get(ledger, "indexFileList"), "mappedFileSize", INDEX_FILE);
        Object config = R.get(ledger, "dLedgerConfig");
        R.call(config, "setEnableLeaderElector", false);
        R.call(config, "setCheckPointInterval", Long.MAX_VALUE);
    }

    /** Leader in a new term, with a majority that has all of its entries; true once DLedgerRoleChangeHandler would make it master. */
    private boolean lead() throws InterruptedException {
        long term = R.callNum(member, "currTerm") + 1;
        R.set(member, "currTerm", term);
        R.call(member, "changeToLeader", term);
        long end = R.callNum(ledger, "getLedgerEndIndex");
        R.call(ledger, "updateCommittedIndex", term, end);
        return end == -1 || comes(() -> R.callNum(ledger, "getCommittedIndex") == end && s.dispatchBehindBytes() == 0);
    }

    @Override
    void write(Path base, Random r) throws Exception {
        Path live = base.resolve("live");
        create(live);
        s.load();
        Compat.beforeStart(s);
        s.start();
        lead();
        int i = 0;
        for (String moment : List.of("early", "late", "crash")) {
            for (int end = i + (moment.equals("crash") ? 2 + r.nextInt(8) : 15 + r.nextInt(25)); i < end; i++) {
                put(s, r.nextBoolean() ? "TopicA" : "TopicB", i, r);
            }
            lead();
            Object flushing = R.get(R.has(s, "flushConsumeQueueService") ? s : State.queueStore(s), "flushConsumeQueueService");
            // As once a minute: the checkpoint learns how far the queues are.
            R.set(flushing, "lastFlushTimestamp", 0L);
            R.call(flushing, "doFlush", 3);
            R.call(ledger, "persistCheckPoint");
            copy(live, base.resolve(moment));
        }
        s.shutdown();
        copy(live, base.resolve("clean"));
    }

    @Override
    List<Object> damage(Path base, Path store, Random r) {
        String from = r.nextInt(3) == 0 ? "clean" : "crash";
        Fs.copy(base.resolve(from), store);
        g.indexSafe = r.nextInt(8) == 0;
        List<Object> done = new ArrayList<>(List.of(from));
        String moment = r.nextBoolean() ? "early" : "late";
        for (String part : List.of(CHECKPOINT, INDEX, "consumequeue", "checkpoint")) {
            int how = r.nextInt(10);
            if (how < 4) {
                Fs.delete(store.resolve(part));
                done.add(part + (how == 0 ? " lost" : " as of " + moment));
                if (how > 0) {
                    Fs.copy(base.resolve(moment).resolve(part), store.resolve(part));
                }
            }
        }
        for (int left = r.nextInt(3); left > 0; left--) {
            done.add(change(store, r));
        }
        return done;
    }

    private static String change(Path store, Random r) {
        List<Path> data = Fs.list(store.resolve(DATA));
        switch (r.nextInt(17)) {
            case 0, 1:
                return "data " + damageRow(store.resolve(DATA), r);
            case 2:
                return "index " + damageRow(store.resolve(INDEX), r);
            case 3:
                data.subList(0, r.nextInt(data.size() - 1)).forEach(Fs::delete);
                return "cleaned up";
            case 4:
                String text = "committedIndex=" + List.of("", "-1", "-7", "0", "9999", "x", "1\0\0", "12 ", "1.5").get(r.nextInt(9));
                Fs.write(store.resolve(CHECKPOINT), text + "\n");
                return text;
            case 5:
                for (Path file : Fs.list(store.resolve(INDEX))) {
                    byte[] units = Fs.read(file);
                    if (units.length > 0 && r.nextBoolean()) {
                        units[r.nextInt(units.length)] ^= 1 << r.nextInt(8);
                        Fs.write(file, units);
                    }
                }
                return "bits of the index";
            case 6, 7:
                // The committed entry is before the files that are scanned, and nobody has looked at its unit.
                Path first = store.resolve(INDEX).resolve("0".repeat(20));
                Fs.write(store.resolve(CHECKPOINT), "committedIndex=5\n");
                if (first.toFile().length() != INDEX_FILE || r.nextBoolean()) {
                    Fs.delete(first);
                    return "committed unit lost";
                }
                Fs.write(first, ByteBuffer.wrap(Fs.read(first)).putLong(5 * 32 + 4, r.nextInt(40_000)).array());
                return "committed unit leads elsewhere";
            default:
                return changeEntry(data.get(r.nextBoolean() ? data.size() - 1 : r.nextInt(data.size())), r);
        }
    }

    private static String changeEntry(Path file, Random r) {
        byte[] bytes = Fs.read(file);
        ByteBuffer b = ByteBuffer.wrap(bytes);
        List<Integer> starts = new ArrayList<>();
        for (int at = 0; at + 48 < bytes.length && b.getInt(at) == 1 && b.getInt(at + 4) > 136 && b.getInt(at + 4) < bytes.length - at; at += b.getInt(at + 4)) {
            starts.add(at);
        }
        if (starts.isEmpty()) {
            return "nothing";
        }
        int entry = starts.get(r.nextInt(5) == 0 ? 0 : r.nextInt(starts.size()));
        int size = b.getInt(entry + 4);
        String how = List.of("torn", "torn", "header", "header", "size", "magic", "message").get(r.nextInt(7));
        // Not the high bytes of a message's size: what comes of those hangs on the heap.
        int at = entry + switch (how) {
            case "torn" -> r.nextInt(r.nextBoolean() ? 48 : size);
            case "header" -> r.nextInt(48);
            case "size" -> 51;
            case "magic" -> 52;
            default -> 84 + r.nextInt(size - 84);
        };
        if (how.equals("torn")) {
            Arrays.fill(bytes, at, bytes.length, (byte) 0);
        } else {
            bytes[at] ^= 1 << r.nextInt(8);
        }
        Fs.write(file, bytes);
        return file.getFileName() + " " + how + " at " + entry + "+" + (at - entry);
    }

    @Override
    void start(Path store, Map<String, Object> golden) throws Exception {
        List<String> knownIndex = Fs.names(store.resolve("index"));
        create(store);
        boolean loaded = s.load();
        golden.put("load", Json.obj("result", loaded));
        if (loaded) {
            golden.put("afterLoad", state(store, knownIndex));
            Compat.beforeStart(s);
            Object started = Recover.within(30_000, () -> {
                s.start();
                return true;
            }, "start");
            if (started instanceof Throwable thrown) {
                throw new IllegalStateException(thrown);
            }
            boolean isMaster = started.equals(true) && lead();
            if (isMaster) {
                s.recoverTopicQueueTable();
            }
            golden.put("reput", Json.obj("outcome", isMaster ? "caughtUp" : "stuck",
                "reputFromOffset", R.num(R.get(s, "reputMessageService"), "reputFromOffset")));
            golden.put("afterReput", state(store, knownIndex));
        }
        stop(s);
    }

    private Map<String, Object> state(Path store, List<String> knownIndex) throws Exception {
        List<Object> sums = new ArrayList<>();
        for (Path file : Fs.list(store.resolve(INDEX))) {
            CRC32 crc = new CRC32();
            crc.update(Files.readAllBytes(file));
            sums.add(crc.getValue() & Integer.MAX_VALUE);
        }
        Map<String, Object> own = Json.obj("data", files(R.get(ledger, "dataFileList")), "index", files(R.get(ledger, "indexFileList")),
            "indexCrc32", sums, "maxOffset", s.getMaxPhyOffset());
        for (String field : List.of("ledgerBeginIndex", "ledgerEndIndex", "ledgerEndTerm", "committedIndex", "committedPos")) {
            own.put(field, R.num(ledger, field));
        }
        return Json.obj("dledger", own, "consumeQueues", State.queues(s), "index", State.index(s, g, knownIndex),
            "topicQueueTable", State.topicQueueTable(s));
    }
}
