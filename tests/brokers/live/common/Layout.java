import java.util.List;

/** The layout of the run, as xtask/laboratory/src/live/layout.rs describes it. */
final class Layout {
    static final int NODES = Integer.getInteger("live.nodes");
    /** The others are gone for good. */
    static final int LIVING_NODES = NODES - Integer.getInteger("live.gone", 0);
    /** This is the zero-based index of the node that a trial has damaged. */
    static final int DAMAGED_NODE = Integer.getInteger("live.damaged", 0);
    /** If this is true, the other nodes start and elect a leader before the damaged one. */
    static final boolean PEERS_FIRST = Boolean.getBoolean("live.peersFirst");
    /** A drawn layout has a history and less traffic, because a run needs many recordings. */
    static final boolean IS_DRAWN = System.getProperty("live.history") != null;
    /** The traffic never ends, and xtask copies the nodes' disks several times while it runs. */
    static final boolean HAS_POWER_CUTS = has("cuts");

    private Layout() {
    }

    static boolean is(String topology) {
        return System.getProperty("live.topology").equals(topology);
    }

    static boolean has(String history) {
        return List.of(System.getProperty("live.history", "").split("\\+")).contains(history);
    }
}
