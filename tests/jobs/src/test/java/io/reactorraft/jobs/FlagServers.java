package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/**
 * The instances of the flag and quota service, in one {@link FlagProcess} for each build. For one thread, but for {@link #balanced} and
 * {@link #isAwaitingStart}.
 */
final class FlagServers implements AutoCloseable {
    private final Places places;
    private final Map<Build, Instance> processes = new LinkedHashMap<>();
    private final Map<Integer, Server> balanced = new ConcurrentSkipListMap<>();
    private int starts;
    private volatile boolean isAwaitingStart;

    /** @param number counts from 1, which is the example as it is. Only the test knows it */
    record Release(int number, Build libraries, Path classes) {}

    record Server(Instance instance, String name, Release release, int port) implements WebInstance {
        /** Waits for the end of the start, and returns {@link FlagProcess#RUNS} or the reason of the failure. */
        String outcome() {
            String prefix = FlagProcess.STARTED + name + " ";
            Instance.await(
                    "the start of " + name + " in " + instance.log(),
                    () -> !instance.said(prefix).isEmpty());
            return instance.said(prefix).getFirst();
        }
    }

    FlagServers(Places places) {
        this.places = places;
    }

    private Instance start(Build libraries) {
        return Instance.start(
                Java.quick()
                        .with(
                                "-Djava.io.tmpdir=" + places.directory(),
                                "-cp",
                                places.form().classPath(libraries))
                        .command(FlagProcess.class.getName()),
                places.directory().resolve("instances-" + libraries + ".log"));
    }

    /** The rest of each line that begins so, of all processes. */
    List<String> said(String prefix) {
        return processes.values().stream()
                .flatMap(process -> process.said(prefix).stream())
                .toList();
    }

    List<String> warnings() {
        return processes.values().stream()
                .flatMap(process -> process.warnings().stream())
                .toList();
    }

    /** The instances to which a load balancer sends requests. */
    List<Server> balanced() {
        return List.copyOf(balanced.values());
    }

    boolean isAwaitingStart() {
        return isAwaitingStart;
    }

    Server at(int place) {
        return Objects.requireNonNull(balanced.get(place));
    }

    void startAll(Release release) {
        List<Server> all = IntStream.range(0, places.size())
                .mapToObj(place -> launch(place, release))
                .toList();
        IntStream.range(0, places.size()).forEach(place -> balance(place, all.get(place)));
    }

    /** A fixed member stops before its successor starts, as in a StatefulSet. Any other instance stops afterwards, as in a Deployment. */
    void replace(int place, Release release) {
        Server old = at(place);
        if (places.areFixed()) {
            stop(place);
        }
        start(place, release);
        if (!places.areFixed()) {
            stop(old);
        }
    }

    /** The instance gets requests until it has ended. */
    void stop(int place) {
        stop(at(place));
        balanced.remove(place);
    }

    private static void stop(Server server) {
        server.instance().ask(FlagProcess.STOP + "\t" + server.name());
    }

    void start(int place, Release release) {
        isAwaitingStart = true;
        balance(place, launch(place, release));
        isAwaitingStart = false;
    }

    private void balance(int place, Server server) {
        assertThat(server.outcome()).isEqualTo(FlagProcess.RUNS);
        server.awaitReady();
        balanced.put(place, server);
    }

    /** Does not wait for the start, and gives the instance no requests. */
    Server launch(int place, Release release) {
        Instance process = processes.computeIfAbsent(release.libraries(), this::start);
        Server server = new Server(process, "instance-" + ++starts, release, FreePorts.one());
        process.ask(String.join(
                "\t",
                FlagProcess.START,
                server.name(),
                release.classes().toString(),
                "--spring.application.name=flags",
                "--reactor-raft.web.problems=true",
                "--management.endpoint.raft.access=unrestricted",
                String.join("\t", places.arguments(place, server.port()))));
        return server;
    }

    @Override
    public void close() {
        warnings().forEach(System.out::println);
        processes.values().forEach(Instance::close);
    }
}
