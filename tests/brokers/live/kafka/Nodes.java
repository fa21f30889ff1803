import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.Server;
import kafka.tools.StorageTool;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import scala.Option;

/** The Kafka nodes of a {@link Host}, each built from its settings file as `kafka.Kafka` does. */
final class Nodes {
    /** Each key is a settings file. */
    private final Map<String, Server> servers = new HashMap<>();

    Nodes() throws InterruptedException {
        if (Layout.is("zookeeper")) {
            Coordinator.start();
            Coordinator.awaitExpiredSessions();
        }
    }

    /** Formats and starts a new cluster, whose id follows from its name. */
    void create(String name, List<String> files) throws Exception {
        String id = new Uuid(1, name.hashCode()).toString();
        for (String file : Layout.is("zookeeper") ? List.<String>of() : files) {
            List<String> words = new ArrayList<>(List.of("format", "-t", id, "-c", file));
            if (!Utils.loadProps(file).containsKey("controller.quorum.voters")) {
                words.add("--standalone");
            }
            if (Layout.has("workloads")) {
                words.addAll(List.of("--feature", "share.version=1"));
            }
            if (StorageTool.execute(words.toArray(String[]::new), System.out) != 0) {
                throw new IllegalStateException("Cannot format with " + file);
            }
        }
        start(files);
    }

    void start(List<String> files) throws Exception {
        for (String file : files) {
            KafkaConfig config = KafkaConfig.fromProps(Utils.loadProps(file), false);
            servers.put(file, build(config));
        }
        onAllAtOnce(files.stream().map(servers::get).toList(), Server::startup);
    }

    private static Server build(KafkaConfig config) throws ReflectiveOperationException {
        if (!Layout.is("zookeeper")) {
            return new KafkaRaftServer(config, Time.SYSTEM);
        }
        // Reflection lets the same source compile against 4.x, which has no such class.
        return (Server) Class.forName("kafka.server.KafkaServer")
            .getConstructor(KafkaConfig.class, Time.class, Option.class, boolean.class)
            .newInstance(config, Time.SYSTEM, Option.empty(), false);
    }

    /** Stops the node that has this settings file. */
    void stop(String file) {
        servers.remove(file).shutdown();
    }

    void stop() throws InterruptedException {
        onAllAtOnce(servers.values(), Server::shutdown);
        servers.clear();
    }

    /** Each node waits for a quorum, so they cannot take turns. */
    private static void onAllAtOnce(Collection<Server> servers, Consumer<Server> action)
        throws InterruptedException {
        CountDownLatch pending = new CountDownLatch(servers.size());
        for (Server server : servers) {
            Harness.inBackground(() -> {
                action.accept(server);
                pending.countDown();
            });
        }
        pending.await();
    }
}
