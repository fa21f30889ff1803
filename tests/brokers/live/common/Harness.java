import java.io.IOException;
import java.util.concurrent.Callable;

/** Coordinates a client with xtask, which reads its output and writes to its input. */
final class Harness {
    private static final long POLL_MILLIS = 250;

    /** A part of a client that may throw anything. */
    interface Task {
        void run() throws Exception;
    }

    private Harness() {
    }

    /** Runs a client and halts, because client libraries leave threads that never end. */
    static void runAndHalt(Task task) {
        runOrHalt(task);
        Runtime.getRuntime().halt(0);
    }

    static void inBackground(Task task) {
        Thread thread = new Thread(() -> runOrHalt(task));
        thread.setDaemon(true);
        thread.start();
    }

    private static void runOrHalt(Task task) {
        try {
            task.run();
        } catch (Throwable error) {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    static void announce(String stage) {
        System.out.println("STAGE " + stage);
    }

    /** Announces a stage and blocks until xtask has started or killed the brokers for the next. */
    static void pause(String stage) throws IOException {
        announce(stage);
        if (System.in.read() < 0) {
            throw new IOException("xtask has ended");
        }
    }

    /** Returns false if the condition is still false, or still throws, after the timeout. */
    static boolean await(int seconds, Callable<Boolean> condition) throws InterruptedException {
        long deadline = System.currentTimeMillis() + seconds * 1000L;
        Exception lastError = null;
        do {
            try {
                if (condition.call()) {
                    return true;
                }
            } catch (Exception error) {
                lastError = error;
            }
            Thread.sleep(POLL_MILLIS);
        } while (System.currentTimeMillis() < deadline);
        System.out.println("Gave up after " + seconds + " s. Last error: " + lastError);
        return false;
    }

    static void retry(String what, Task task) throws InterruptedException {
        require(what, () -> {
            task.run();
            return true;
        });
    }

    static void require(String what, Callable<Boolean> condition) throws InterruptedException {
        if (!await(90, condition)) {
            throw new IllegalStateException("Timed out waiting for " + what);
        }
    }
}
