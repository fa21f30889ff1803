import java.util.List;
import org.apache.kafka.clients.admin.Admin;

/** An application that needs Kafka 4.1 or later. The implementations are in kafka-workloads/. */
interface Workload {
    /** Returns no application unless the layout has workloads. */
    static List<Workload> all(Events events) throws ReflectiveOperationException {
        if (!Layout.has("workloads")) {
            return List.of();
        }
        return List.of(named("Counting", events), named("Jobs", events));
    }

    /** Reflection lets the callers compile against releases that lack the client classes. */
    static Workload named(String name, Events events) throws ReflectiveOperationException {
        return (Workload) Class.forName(name).getDeclaredConstructor(Events.class)
            .newInstance(events);
    }

    void createTopics(Admin admin) throws Exception;

    /** Starts a new instance, which has no local state. */
    void start();

    void send(int count) throws Exception;

    /** Waits until the instance has processed everything that was sent to it. */
    void settle() throws InterruptedException;

    /** Sends new input to an instance after a crash, and writes what becomes of it as events. */
    void probe() throws Exception;

    void stop() throws InterruptedException;
}
