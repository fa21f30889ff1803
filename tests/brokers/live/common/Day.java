import java.util.List;

/**
 * Carries out one step of a broker's life. xtask/laboratory/src/live/ageing/story.rs lists the
 * actions.
 */
final class Day {
    private static final int IDS_PER_STEP = 1000;

    private final Events events;
    private int sequence;

    private Day(Events events, int step) {
        this.events = events;
        sequence = step * IDS_PER_STEP;
    }

    /** An action can fail, as during an election. It is then reported, and the others still run. */
    static void live(Events events, int step, List<String> actions) throws Exception {
        Actions broker = new Actions(new Day(events, step));
        for (String action : actions) {
            List<String> words = List.of(action.split(" "));
            try {
                broker.run(words.get(0), words.get(1), words.subList(2, words.size()));
            } catch (Exception error) {
                events.write("other", "failed", action, error);
            }
        }
        broker.close();
    }

    /** The ids have the form that the mutation trials search the files for. */
    String nextId() {
        return "own0x" + sequence++;
    }

    static byte[] body(String id) {
        return Payload.of(id, 100 + Math.floorMod(id.hashCode() * 7919, 1200));
    }

    /** Records a message that the broker has acknowledged, and that consumers must get. */
    void acknowledged(Object queue, String id) {
        events.write("message", queue, -1, id);
    }

    void aborted(Object queue, String id) {
        events.write("aborted", queue, -1, id);
    }
}
