import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A running instance of the shop, or its server. */
record ShopProcess(Process process, Path log) {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static ShopProcess start(String java, List<String> arguments) throws IOException {
        Path log = Files.createTempFile(Path.of("."), "process", ".log");
        String temporary = "-Djava.io.tmpdir=" + Path.of("").toAbsolutePath();
        Stream<String> quick = Stream.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", temporary);
        Process process = new ProcessBuilder(
                        Stream.concat(quick, arguments.stream()).toList())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new ShopProcess(process, log);
    }

    /** The rest of each line that begins so. */
    List<String> said(String begin) {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.startsWith(begin))
                    .map(line -> line.substring(begin.length()))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Repeats the request until the status and the body begin so. An election may come between. */
    void expect(String method, String path, String begin) throws Exception {
        String body = method.equals("GET") ? "" : "{\"name\": \"work.tick\"}";
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + said("READY ").get(0) + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(LIMIT)
                .build();
        await(method + " " + path, () -> {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            String answer = response.statusCode() + " " + response.body();
            if (response.statusCode() < 500 && !answer.startsWith(begin)) {
                throw new AssertionError(log + ": " + path + " answers " + answer + ", not " + begin);
            }
            return answer.startsWith(begin);
        });
    }

    void await(String what, Callable<Boolean> reached) throws Exception {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!reached.call()) {
            if (!process.isAlive() || System.nanoTime() > end) {
                throw new AssertionError(log + ": waited in vain for " + what);
            }
            LockSupport.parkNanos(200_000_000);
        }
    }
}
