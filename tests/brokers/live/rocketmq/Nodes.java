import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.BrokerStartup;

/** The RocketMQ nodes of a {@link Host}, each started as `BrokerStartup.main` does. */
final class Nodes {
    private final List<BrokerController> brokers = new ArrayList<>();
    private final Map<String, BrokerController> byFile = new HashMap<>();

    Nodes() {
        Clients.startNameServer();
    }

    /** A new store needs no formatting, and does not record the name of its cluster. */
    void create(String name, List<String> files) {
        start(files);
    }

    void start(List<String> files) {
        for (String file : files) {
            String[] arguments = {"-c", file};
            brokers.add(BrokerStartup.start(BrokerStartup.createBrokerController(arguments)));
            byFile.put(file, brokers.get(brokers.size() - 1));
        }
    }

    /** Stops the node that has this settings file. */
    void stop(String file) {
        BrokerController broker = byFile.remove(file);
        brokers.remove(broker);
        broker.shutdown();
    }

    void stop() {
        byFile.clear();
        while (!brokers.isEmpty()) {
            brokers.remove(brokers.size() - 1).shutdown();
        }
    }
}
