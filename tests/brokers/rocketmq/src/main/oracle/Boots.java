package oracle;

import java.io.BufferedReader;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A whole broker in a process of its own, on an empty store: with which ports, and with which `lock`, it comes up. */
final class Boots {
    /** What stands in broker.conf, and how it is with `lock`. */
    private static final String[][] CASES = {
        {"listenPort=20911", "left"}, {"listenPort=20911", "held"}, {"listenPort=20911", "folder"},
        {"listenPort=65535", "left"}, {"listenPort=109110", "left"}, {"listenPort=none", "left"},
        {"listenPort=20911\nhaListenPort=20911", "left"}, {"haListenPort=10909", "left"},
        {"listenPort=65535\nhaListenPort=20912", "left"}};

    private Boots() { }

    static void save(Path out, Path tmp) throws Exception {
        StringBuilder lines = new StringBuilder();
        for (String[] one : CASES) {
            lines.append(Json.compact(of(one[0], one[1], Files.createTempDirectory(tmp, "home")))).append('\n');
        }
        Json.save(out, lines.toString());
    }

    private static Map<String, Object> of(String conf, String lock, Path home) throws Exception {
        Fs.write(home.resolve("conf/logback_broker.xml"), "<configuration/>");
        Fs.write(home.resolve("broker.conf"), "brokerIP1=127.0.0.1\nmappedFileSizeCommitLog=65536\ntimerWheelEnable=false\n" + conf + "\n");
        Path file = home.resolve(lock.equals("folder") ? "store/lock/inside" : "store/lock");
        Fs.write(file, "lock");
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            if (lock.equals("held")) {
                open.getChannel().lock(0, 1, false);
            }
            String why = boot(home);
            return Json.obj("conf", conf, "lock", lock, "starts", why == null, "why", why,
                "loaded", Files.exists(home.resolve("store/checkpoint")));
        }
    }

    /** The last exception that it printed; null where it came up. */
    private static String boot(Path home) throws Exception {
        List<String> call = new ArrayList<>(List.of("java"));
        call.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        call.addAll(List.of("-cp", System.getProperty("java.class.path"), "-Duser.home=" + home, "-Drocketmq.home.dir=" + home,
            "org.apache.rocketmq.broker.BrokerStartup", "-c", home + "/broker.conf"));
        Process broker = new ProcessBuilder(call).redirectErrorStream(true).start();
        String why = "";
        try (BufferedReader said = broker.inputReader()) {
            for (String line = said.readLine(); line != null; line = said.readLine()) {
                if (line.contains("boot success")) {
                    return null;
                }
                if (line.startsWith("java.")) {
                    why = line.replace(home.toString(), "HOME");
                }
            }
            return why;
        } finally {
            broker.destroyForcibly().waitFor();
        }
    }
}
