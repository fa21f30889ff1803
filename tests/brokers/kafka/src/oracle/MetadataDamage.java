package oracle;

import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.*;

/** What crashes, disks and people do to the folder of KRaft's own log. */
final class MetadataDamage {
    private MetadataDamage() {}
    static final int KINDS = 20;

    /** Says what was done. */
    static String one(Path dir, int kind, Random rnd) throws Exception {
        List<Path> segments = Fs.files(dir, ".log"), snapshots = Fs.files(dir, ".checkpoint");
        if (segments.isEmpty()) return "nothing";
        Path any = segments.get(rnd.nextInt(segments.size())), last = segments.get(segments.size() - 1), quorum = dir.resolve("quorum-state");
        Path snapshot = snapshots.isEmpty() ? any : snapshots.get(snapshots.size() - 1);
        switch (kind) {
            case 0: return spoil(last, rnd);
            case 1: case 2: return spoil(any, rnd);
            case 3: case 4: return spoil(snapshot, rnd);
            case 5: return spoil(quorum, rnd);
            case 6: return spoil(dir.resolve(rnd.nextBoolean() ? "leader-epoch-checkpoint" : "partition.metadata"), rnd);
            case 7: return delete(List.of(any));
            case 8: return delete(segments.subList(0, 1 + rnd.nextInt(segments.size())));
            case 9: return delete(segments.subList(rnd.nextInt(segments.size()), segments.size()));
            case 10: return delete(rnd.nextBoolean() ? snapshots : List.of(snapshot));
            case 11: return delete(Fs.ls(dir).stream().filter(f -> !segments.contains(f) && rnd.nextInt(3) == 0).toList());
            case 12: {
                for (Path f : segments.subList(Math.max(0, segments.size() - 2), segments.size())) Fs.write(f, "");
                return "the last segments never reached the disk";
            }
            case 13: return copy(snapshot, String.format("%020d-%010d", rnd.nextInt(90), 1) + (rnd.nextBoolean() ? "4711.checkpoint.part" : ".checkpoint.deleted"));
            // Fetched from the leader, just before the crash.
            case 14: return copy(snapshot, String.format("%020d-%010d.checkpoint", 40 + rnd.nextInt(80), rnd.nextInt(9)));
            case 15: return copy(snapshot, rnd.nextBoolean() ? "saved.checkpoint" : snapshot.getFileName() + ".bak");
            case 16: Fs.write(dir.resolve("partition.metadata"), "version: 0\ntopic_id: EjRWeJCrze_____4A1OFVw"); return "another topic's id";
            case 17: {
                if (!Files.exists(quorum)) return "nothing";
                String[][] all = {{"leaderId", "leaderID"}, {"votedId", "voted"}, {"voterId", "id"}, {"clusterId", "cluster"}, {"data_version", "version"}, {"\"data_version\":", "\"data_version\":2"},
                    {"\"data_version\":0", "\"data_version\":2"}, {",", ",\n"}, {":-1", ":\"none\""}, {"AAAA\"", "\""}, {"{\"", "{ \"more\":1, \""}};
                String[] edit = all[rnd.nextInt(all.length)];
                Fs.write(quorum, new String(Fs.read(quorum)).replace(edit[0], edit[1]));
                return "quorum-state: " + edit[1];
            }
            case 18: {
                // No checksum covers a batch's offset and epoch.
                byte[] b = Fs.read(any);
                int at = 0;
                for (int size; at + 12 < b.length && (size = ByteBuffer.wrap(b).getInt(at + 8)) > 0 && size < b.length - at - 28 && rnd.nextInt(5) > 0; ) at += 12 + size;
                if (at + 16 > b.length) return "nothing";
                at += rnd.nextBoolean() ? 7 : 15;
                b[at] ^= 1 << rnd.nextInt(8);
                Fs.write(any, b);
                return any.getFileName() + ": a bit at " + at;
            }
            default: return "nothing";
        }
    }

    private static String spoil(Path f, Random rnd) throws Exception {
        if (!Files.exists(f) || Files.size(f) == 0) return "nothing";
        byte[] b = Fs.read(f);
        int at = rnd.nextInt(rnd.nextInt(5) == 0 ? Math.min(20, b.length) : b.length), how = rnd.nextInt(5);
        switch (how) {
            case 0: b = Arrays.copyOf(b, at); break;
            case 1: b[at] ^= 0x20; break;
            case 2: Arrays.fill(b, at, b.length, (byte) 0); break;
            case 3: b = Arrays.copyOf(b, b.length + at); break;
            default: b = new byte[0];
        }
        Fs.write(f, b);
        return f.getFileName() + ": " + List.of("cut at " + at, "a bit at " + at, "zeros from " + at, at + " zeros more", "empty").get(how);
    }

    private static String delete(List<Path> files) throws Exception {
        for (Path f : files) Files.delete(f);
        return "deleted " + files.stream().map(Path::getFileName).toList();
    }

    private static String copy(Path f, String name) throws Exception {
        Fs.write(f.resolveSibling(name), Fs.read(f));
        return "made " + name;
    }
}
