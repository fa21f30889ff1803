package oracle;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import org.apache.rocketmq.store.DefaultMessageStore;

/** Queue extension files (`enableConsumeQueueExt`): what they hold, and what may happen to them. */
final class Extensions {
    private static final String FOLDER = "consumequeue_ext";

    private Extensions() { }

    static Geometry geometry(long base) {
        Geometry g = Geometry.forSeed(base);
        g.ext = new int[] {204, 256, 403, 1024}[(int) (base % 4)];
        return g;
    }

    /** Some messages get filter bits, as where consumers have expressions: units are then of several sizes. */
    static void withBitMaps(DefaultMessageStore s) {
        s.getDispatcherList().addFirst(r -> r.setBitMap(r.getMsgSize() % 3 == 0 ? new byte[] {0, 5, 0, 0, 64, 0, 1} : null));
    }

    /** The files that a queue has, how far each is written, and a sum of all its bytes. */
    static List<Object> state(Object extension) {
        List<Object> files = new ArrayList<>();
        for (Object f : (List<?>) R.call(R.get(extension, "mappedFileQueue"), "getMappedFiles")) {
            CRC32 crc = new CRC32();
            crc.update(State.buffer(f));
            files.add(Json.obj("name", State.base(f), "wrotePosition", R.callNum(f, "getWrotePosition"), "crc32", crc.getValue()));
        }
        return files;
    }

    /** Mostly something of the extension files, and mostly something of the rest. */
    static void damage(Surgery s) {
        for (int i = s.rnd.nextInt(3); i > 0; i--) {
            one(s, s.rnd.nextBoolean() ? s.biggest() : s.pick(s.queues()));
        }
        switch (s.rnd.nextInt(12)) {
            case 0: case 1: case 2: case 3: Fuzz.act(s); break;
            case 4: case 5: RocksQueues.cutLog(s); break;
            case 6: case 7: cleanUp(s); break;
            case 8: s.emptyDir(s.pick(List.of("commitlog", "consumequeue", FOLDER)), "a whole folder is lost"); break;
            case 9: s.setting("ext", s.rnd.nextBoolean() ? -1 : s.g.ext * 2, "switched off, or another size"); break;
            default: break;
        }
    }

    /** The first files of the log are gone, and those of queues that lead there. */
    private static void cleanUp(Surgery s) {
        List<String> logs = s.usedLogs();
        logs.subList(0, 1 + s.rnd.nextInt(logs.size() - 1)).forEach(log -> s.delete(log, "cleaned away"));
        long begin = s.msgs().get(0).phys;
        for (Scan.Cq c : s.queues()) {
            for (String name : c.files.subList(0, c.files.size() - 1)) {
                if (ByteBuffer.wrap(Fs.read(s.dir.resolve(c.rel).resolve(name))).getLong(s.g.cqFile() - 20) < begin) {
                    s.delete(c.rel + "/" + name, "cleaned away");
                }
            }
        }
    }

    private static void one(Surgery s, Scan.Cq c) {
        String folder = FOLDER + "/" + c.topic + "/" + c.queueId;
        List<String> names = Fs.names(s.dir.resolve(folder));
        if (names.isEmpty() || c.units == 0) {
            return;
        }
        String file = folder + "/" + (s.rnd.nextBoolean() ? names.get(names.size() - 1) : s.pick(names));
        String next = String.format("%s/%020d", folder, names.size() * s.g.ext);
        int unit = s.pick(units(s.dir.resolve(file)));
        int last = c.units - 1;
        switch (s.rnd.nextInt(14)) {
            case 0: case 1: s.zero(file, unit, s.g.ext, "units never came to the disk"); break;
            case 2: s.write(file, unit, new byte[] {(byte) (s.rnd.nextInt(6) - 1), (byte) s.rnd.nextInt(60)}, "a unit's size"); break;
            case 3: s.write(file, unit + 18, new byte[] {0, (byte) s.rnd.nextInt(256)}, "the size of a unit's bit map"); break;
            case 4: s.write(file, s.rnd.nextInt(s.g.ext), s.random(1 + s.rnd.nextInt(30)), "garbage"); break;
            case 5: s.delete(file, "a file is lost"); break;
            case 6: s.delete(folder, "a queue's extension is lost"); break;
            case 7: s.length(file, s.rnd.nextInt(s.g.ext * 2), "another length"); break;
            case 8: s.create(next, new byte[s.rnd.nextBoolean() ? 0 : s.g.ext], "a file that was made and never written"); break;
            case 9: s.rename(file, s.rnd.nextBoolean() ? file + ".bak" : next, "another name"); break;
            case 10: s.int64(c.fileOf(last), c.posOf(last) + 12, Long.MIN_VALUE + s.rnd.nextInt(names.size() * s.g.ext), "the last address"); break;
            case 11: s.delete(c.rel, "a queue is lost, and not its extension"); break;
            default: s.zeroCqTail(c, 1 + s.rnd.nextInt(16));
        }
    }

    private static List<Integer> units(Path file) {
        ByteBuffer b = ByteBuffer.wrap(Fs.read(file));
        List<Integer> all = new ArrayList<>(List.of(0));
        for (int at = 0; at + 2 <= b.capacity() && b.getShort(at) > 0; at += b.getShort(at)) {
            all.add(at);
        }
        return all;
    }
}
