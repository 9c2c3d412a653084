package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** One process of the executable jar, its stream of leadership, and a client. */
final class Instance implements AutoCloseable {
    static final Path JAR = Path.of(System.getProperty("example.jar", "target/webflux-leadership.jar"))
            .toAbsolutePath();
    private static final Duration ANSWER = Duration.ofSeconds(60);

    /** A web server that waits for open streams would take this long to stop. */
    static final Duration HELD_UP = Duration.ofMinutes(5);

    private final String id;
    private final Path log;
    private final Process process;
    private final String url;
    private final WebClient http;
    private final List<Leadership> shown = new CopyOnWriteArrayList<>();
    private final Sinks.Empty<Void> streamCompleted = Sinks.empty();
    private Disposable stream = () -> {};

    /** The answer to an addition. */
    record Written(long term, long index, long result) {}

    private Instance(String id, Path log, Process process, int port) {
        this.id = id;
        this.log = log;
        this.process = process;
        this.url = "http://localhost:" + port;
        this.http = WebClient.create(url);
    }

    /** Returns before they answer. */
    static List<Instance> startThree(Path directory) throws IOException {
        List<Integer> ports = FreePorts.find(6);
        String members = IntStream.range(0, 3)
                .mapToObj(i -> "n" + (i + 1) + "=localhost:" + ports.get(i))
                .collect(Collectors.joining(","));
        return IntStream.range(0, 3)
                .mapToObj(i -> start("n" + (i + 1), directory, members, ports.get(3 + i)))
                .toList();
    }

    private static Instance start(String id, Path directory, String members, int port) {
        Path log = directory.resolve(id + ".log");
        try {
            Process process = new ProcessBuilder(Java.quick()
                            .with("-Xmx256m")
                            .running(
                                    JAR,
                                    "--server.port=" + port,
                                    "--spring.lifecycle.timeout-per-shutdown-phase=" + HELD_UP.toMinutes() + "m",
                                    "--reactor-raft.id=" + id,
                                    "--reactor-raft.data-dir=" + directory.resolve(id),
                                    "--reactor-raft.members=" + members))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            return new Instance(id, log, process, port);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String id() {
        return id;
    }

    String url() {
        return url;
    }

    BoardClient board() {
        return new BoardClient(http);
    }

    /** Opens the stream of leadership, which then stays open. */
    void listen() {
        stream = http.get()
                .uri("/leadership")
                .retrieve()
                .bodyToFlux(Leadership.class)
                .subscribe(shown::add, error -> {}, streamCompleted::tryEmitEmpty);
    }

    boolean answers() {
        if (!process.isAlive()) {
            throw new AssertionError(id + " has ended: " + said());
        }
        return http.get()
                .uri("/job")
                .retrieve()
                .toBodilessEntity()
                .hasElement()
                .onErrorReturn(false)
                .blockOptional(ANSWER)
                .orElse(false);
    }

    /** The events of its stream, in order. */
    List<Leadership> shown() {
        return shown;
    }

    /** The leader that the last event names; empty: none. */
    String leaderShown() {
        String leader = shown.isEmpty() ? null : shown.get(shown.size() - 1).leaderId();
        return leader == null ? "" : leader;
    }

    /** Whether the last event shows this instance as the leader. */
    boolean leads() {
        return !shown.isEmpty() && shown.get(shown.size() - 1).leading();
    }

    LeaderJob.Progress job() {
        return answer(http.get().uri("/job").retrieve().bodyToMono(LeaderJob.Progress.class));
    }

    long counter() {
        return answer(http.get().uri("/counter").retrieve().bodyToMono(Long.class));
    }

    Written add(long amount) {
        return answer(http.post().uri("/counter/{amount}", amount).retrieve().bodyToMono(Written.class));
    }

    private <T> T answer(Mono<T> asked) {
        return asked.blockOptional(ANSWER).orElseThrow(() -> new AssertionError(id + " answered with nothing"));
    }

    /** SIGKILL. */
    void kill() {
        process.destroyForcibly();
        awaitEnd(ANSWER);
    }

    /** SIGTERM; answers how long the process took to end. */
    Duration terminate() {
        long begun = System.nanoTime();
        process.destroy();
        awaitEnd(HELD_UP);
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** Waits for the orderly end of the stream; a broken connection is none. */
    void awaitCompletion() {
        streamCompleted.asMono().block(ANSWER);
    }

    /** Sends a signal such as {@code STOP}. */
    void signal(String name) throws IOException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
        assertThat(kill.onExit().join().exitValue()).isZero();
    }

    private void awaitEnd(Duration patience) {
        try {
            if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(id + " still runs after " + patience + ": " + said());
            }
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    String said() {
        try {
            return Files.readString(log);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        stream.dispose();
        process.destroyForcibly();
        awaitEnd(ANSWER);
    }
}
