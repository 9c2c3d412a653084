package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/** The processes of the seat application. For one thread, but for {@link #balanced} and {@link #isAwaitingStart}. */
final class SeatServers implements AutoCloseable {
    private final Places places;
    private final List<SeatServer> started = new ArrayList<>();
    private final Map<Integer, SeatServer> balanced = new ConcurrentSkipListMap<>();
    private volatile boolean isAwaitingStart;

    private SeatServers(Places places) {
        this.places = places;
    }

    static SeatServers fixed(Path directory) {
        return new SeatServers(Places.fixed(directory));
    }

    static SeatServers inDatabase(Path directory) {
        return new SeatServers(Places.inDatabase(directory));
    }

    int size() {
        return places.size();
    }

    /** The instances to which a load balancer sends requests. */
    List<SeatServer> balanced() {
        return List.copyOf(balanced.values());
    }

    boolean isAwaitingStart() {
        return isAwaitingStart;
    }

    List<SeatServer> started() {
        return List.copyOf(started);
    }

    SeatServer at(int place) {
        return Objects.requireNonNull(balanced.get(place));
    }

    void startAll(Class<?> release) {
        IntStream.range(0, size()).forEach(place -> balanced.put(place, launch(place, release, Hall.USUAL_LIMIT)));
        balanced().forEach(SeatServer::awaitServing);
    }

    /** A fixed member stops before its successor starts, as in a StatefulSet. Any other instance stops afterwards, as in a Deployment. */
    void replace(int place, Class<?> release) {
        if (places.areFixed()) {
            stop(place);
            start(place, release);
        } else {
            SeatServer old = at(place);
            start(place, release);
            old.instance().stop();
        }
    }

    /** The instance gets requests until it has ended. */
    void stop(int place) {
        at(place).instance().stop();
        balanced.remove(place);
    }

    void start(int place, Class<?> release) {
        SeatServer server = launch(place, release, Hall.USUAL_LIMIT);
        isAwaitingStart = true;
        server.awaitServing();
        isAwaitingStart = false;
        balanced.put(place, server);
    }

    /** Does not wait for the start, and gives the instance no requests. */
    SeatServer launch(int place, Class<?> release, int limit) {
        int port = FreePorts.one();
        Path directory = places.directory();
        List<String> command = Java.quick()
                .with("-Djava.io.tmpdir=" + directory, "-cp", places.form().classPath(Build.TODAY))
                .command(release.getName(), "--spring.application.name=seats", "--" + Hall.LIMIT + "=" + limit);
        command.add("--management.endpoint.raft.access=unrestricted");
        command.addAll(places.arguments(place, port));
        String log = "start-%02d-place-%d-%s.log".formatted(started.size(), place, release.getSimpleName());
        SeatServer server = new SeatServer(Instance.start(command, directory.resolve(log)), release, port);
        started.add(server);
        return server;
    }

    @Override
    public void close() {
        for (SeatServer each : started) {
            Instance instance = each.instance();
            instance.warnings()
                    .forEach(line -> System.out.println(instance.log().getFileName() + ": " + line));
            instance.close();
        }
        places.close();
    }
}
