import java.util.List;
import java.util.Map;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** Follows and steers the election of the master, with DLedger or in controller mode. */
final class Election {
    private static final String CONTROLLER = "127.0.0.1:9878";

    private final DefaultMQAdminExt admin;

    Election(DefaultMQAdminExt admin) {
        this.admin = admin;
    }

    static String address(int node) {
        return "127.0.0.1:" + (10911 + 10 * node);
    }

    /** Returns the address of the master, or null if there is none. */
    String master() throws Exception {
        var group = admin.examineBrokerClusterInfo().getBrokerAddrTable().get(Clients.BROKER_NAME);
        return group == null ? null : group.getBrokerAddrs().get(0L);
    }

    /** Returns true if the controller counts every node as in sync. */
    boolean allAreInSync() throws Exception {
        // Reflection lets the same source compile against 4.9, which has no controller.
        Object answer = admin.getClass()
            .getMethod("getInSyncStateData", String.class, List.class)
            .invoke(admin, CONTROLLER, List.of(Clients.BROKER_NAME));
        Object group = ((Map<?, ?>) call(answer, "getReplicasInfoTable"))
            .get(Clients.BROKER_NAME);
        return ((List<?>) call(group, "getInSyncReplicas")).size() >= Layout.LIVING_NODES;
    }

    /**
     * Damage on a slave stays hidden until it leads, as it will after some later failover. DLedger
     * hands over by itself, because the node is its preferred leader. A controller elects it when
     * xtask kills the master.
     */
    void leadFromDamagedNode() throws Exception {
        String wanted = address(Layout.DAMAGED_NODE);
        if (Layout.is("controller")) {
            boolean isInSync = Harness.await(60, this::hasCaughtUp);
            if (!Layout.PEERS_FIRST) {
                return;
            }
            if (isInSync) {
                Harness.announce("in-sync");
            }
            Harness.pause("may-fail-over");
            if (!isInSync) {
                return;
            }
        }
        Harness.await(60, () -> wanted.equals(master()));
    }

    /** The controller may still count a node as in sync that has just lost its tail. */
    private boolean hasCaughtUp() throws Exception {
        return allAreInSync() && logEnd(master()) <= logEnd(address(Layout.DAMAGED_NODE));
    }

    private long logEnd(String address) throws Exception {
        var statistics = admin.fetchBrokerRuntimeStats(address).getTable();
        return Long.parseLong(statistics.get("commitLogMaxOffset"));
    }

    private static Object call(Object target, String method) throws Exception {
        return target.getClass().getMethod(method).invoke(target);
    }
}
