import java.io.BufferedReader;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Starts the server's demo as the README does, waits until it names a leader, and ends it. */
final class Demo {
    private Demo() {}

    /** Arguments: the java command, the server's jar. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Process demo = new ProcessBuilder(
                        args[0], "--sun-misc-unsafe-memory-access=allow", "-jar", args[1], "demo", "--http-port", "0")
                .redirectErrorStream(true)
                .start();
        Thread limit = new Thread(() -> endAfter(demo, 180));
        limit.setDaemon(true);
        limit.start();
        StringBuilder printed = new StringBuilder();
        try (BufferedReader lines = demo.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                printed.append(line).append('\n');
                if (line.startsWith("WARNING:")) {
                    throw new AssertionError("the JDK warns:\n" + printed);
                }
                if (line.startsWith("leader n")) {
                    System.out.println("The demo says: " + line);
                    return;
                }
            }
        } finally {
            demo.destroy();
            demo.waitFor();
        }
        throw new AssertionError("the demo named no leader:\n" + printed);
    }

    private static void endAfter(Process demo, int seconds) {
        try {
            if (!demo.waitFor(seconds, TimeUnit.SECONDS)) {
                demo.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
