import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs ZooKeeper or a separate controller in this process, which saves one JVM in every run. */
final class Coordinator {
    private static final String CONF = "coordinator.conf";
    private static final int ZOOKEEPER_PORT = 2181;

    private Coordinator() {
    }

    static void start() throws InterruptedException {
        String[] arguments = {CONF};
        if (Layout.is("zookeeper")) {
            // Reflection lets the same source compile against 4.x, which has no ZooKeeper.
            Harness.inBackground(() ->
                Class.forName("org.apache.zookeeper.server.ZooKeeperServerMain")
                    .getMethod("main", String[].class).invoke(null, (Object) arguments));
            Harness.require("ZooKeeper", () -> sessions().contains("Sessions with Ephemerals"));
        } else if (Files.exists(Path.of(CONF)) && !Layout.is("dedicated")) {
            Harness.inBackground(() -> kafka.Kafka.main(arguments));
        }
    }

    /** A broker exits at startup if ZooKeeper still has the session of its killed process. */
    static void awaitExpiredSessions() throws InterruptedException {
        Harness.require("the sessions to expire", () -> !sessions().contains("/brokers/ids"));
    }

    private static String sessions() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", ZOOKEEPER_PORT)) {
            socket.setSoTimeout(5000);
            socket.getOutputStream().write("dump".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
