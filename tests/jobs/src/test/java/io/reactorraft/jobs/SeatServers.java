package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of the seat application in numbered places: three fixed members, or two instances that meet in PostgreSQL. The starter has
 * its default settings. For one thread, but for {@link #balanced} and {@link #isAwaitingStart}.
 */
final class SeatServers implements AutoCloseable {
    private final Path directory;
    private final @Nullable Database database;
    private final List<String> addresses = Application.freeAddresses();
    private final List<SeatServer> started = new ArrayList<>();
    private final Map<Integer, SeatServer> balanced = new ConcurrentSkipListMap<>();
    private volatile boolean isAwaitingStart;

    private SeatServers(Path directory, @Nullable Database database) {
        this.directory = directory;
        this.database = database;
    }

    static SeatServers fixed(Path directory) {
        return new SeatServers(directory, null);
    }

    static SeatServers inDatabase(Path directory) {
        return new SeatServers(directory, new Database(Setup.POSTGRES_JDBC, directory.resolve("database")));
    }

    int size() {
        return database == null ? addresses.size() : 2;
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
        if (database == null) {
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
        Form form = database == null ? Form.WEB_MEMBER : Form.WEB_JDBC_MEMBER;
        List<String> command = Java.quick()
                .with("-Djava.io.tmpdir=" + directory, "-cp", form.classPath(Form.TODAY))
                .command(
                        release.getName(),
                        "--spring.application.name=seats",
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--spring.reactor.netty.shutdown-quiet-period=0s", // saves 2 s at each stop
                        "--management.endpoints.web.exposure.include=health,raft",
                        "--management.endpoint.raft.access=unrestricted",
                        "--" + Hall.LIMIT + "=" + limit);
        command.addAll(membership(place));
        String log = "start-%02d-place-%d-%s.log".formatted(started.size(), place, release.getSimpleName());
        SeatServer server = new SeatServer(Instance.start(command, directory.resolve(log)), release, port);
        started.add(server);
        return server;
    }

    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    private List<String> membership(int place) {
        if (database == null) {
            String members = IntStream.range(0, size())
                    .mapToObj(each -> "n" + each + "=" + addresses.get(each))
                    .collect(Collectors.joining(","));
            return List.of(
                    "--reactor-raft.id=n" + place,
                    "--reactor-raft.members=" + members,
                    "--reactor-raft.data-dir=" + directory.resolve("n" + place));
        }
        List<String> properties = new ArrayList<>(database.properties());
        properties.add("--reactor-raft.discovery.database=true");
        properties.add("--reactor-raft.discovery.state-may-be-lost=true"); // for release 0.7
        properties.add("--reactor-raft.listen=127.0.0.1:0");
        return properties;
    }

    @Override
    public void close() {
        for (SeatServer each : started) {
            Instance instance = each.instance();
            instance.warnings()
                    .forEach(line -> System.out.println(instance.log().getFileName() + ": " + line));
            instance.close();
        }
        if (database != null) {
            database.close();
        }
    }
}
