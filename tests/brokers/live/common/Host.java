import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Runs whole brokers and their clients in one JVM, one store after another, because loading their
 * classes costs more than a trial. Any failure ends the process.
 *
 * <p>Each line of the input has a file for the events, a command and its arguments, separated by
 * tabs. The last event of a command is `done`.
 */
final class Host {
    private Host() {
    }

    public static void main(String[] unused) {
        Harness.runAndHalt(() -> {
            var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            Nodes nodes = new Nodes();
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                List<String> words = List.of(line.split("\t"));
                var log = new PrintStream(words.get(0) + ".log", StandardCharsets.UTF_8);
                System.setOut(log);
                System.setErr(log);
                Events events = new Events(words.get(0));
                run(nodes, events, words.get(1), words.subList(2, words.size()));
                events.write("done");
            }
        });
    }

    private static void run(Nodes nodes, Events events, String command, List<String> arguments)
        throws Exception {
        switch (command) {
            case "create" -> nodes.create(arguments.get(0), arguments.subList(1, arguments.size()));
            case "start" -> nodes.start(arguments);
            case "stop" -> nodes.stop();
            case "stop-node" -> nodes.stop(arguments.get(0));
            case "live" -> Day.live(events,
                Integer.parseInt(arguments.get(0)), arguments.subList(1, arguments.size()));
            case "survey" -> Survey.take(events,
                Integer.parseInt(arguments.get(0)), arguments.subList(1, arguments.size()));
            case "write" -> Rounds.write(events, arguments.get(0),
                Integer.parseInt(arguments.get(1)), arguments.subList(2, arguments.size()));
            case "read" -> Census.take(events,
                Integer.parseInt(arguments.get(0)), arguments.subList(1, arguments.size()));
            default -> throw new IllegalArgumentException(command);
        }
    }
}
