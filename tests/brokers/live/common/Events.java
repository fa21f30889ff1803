import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/**
 * Writes what the clients see as tab-separated lines. xtask/laboratory/src/live/events.rs lists
 * them.
 */
final class Events {
    private final PrintStream out;

    Events(String file) throws IOException {
        out = new PrintStream(file, StandardCharsets.UTF_8);
    }

    /** Flushes every line, because the process ends without a shutdown. */
    synchronized void write(Object... cells) {
        StringJoiner line = new StringJoiner("\t");
        for (Object cell : cells) {
            line.add(String.valueOf(cell).replaceAll("\\s", " "));
        }
        out.println(line);
        out.flush();
    }
}
