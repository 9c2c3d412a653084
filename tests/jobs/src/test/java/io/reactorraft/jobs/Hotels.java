package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three processes of the application in {@code Hotel.java.txt}. Its releases have the same class names, so each is compiled on its own. */
final class Hotels implements AutoCloseable {
    private final Path directory;
    private final String members;
    private final List<Instance> started = new ArrayList<>();
    private final Map<Integer, Instance> running = new TreeMap<>();

    /** An application's classes, on a build of the libraries. */
    record Release(Path classes, Build libraries) {}

    Hotels(Path directory) {
        this.directory = directory;
        List<Integer> ports = FreePorts.find(3);
        this.members = IntStream.range(0, 3)
                .mapToObj(place -> "n" + place + "=127.0.0.1:" + ports.get(place))
                .collect(Collectors.joining(","));
    }

    /** Compiles the application, after replacing each key of {@code changes} with its value. */
    Release release(Build libraries, Map<String, String> changes) {
        Path source = Path.of("src/test/resources/Hotel.java.txt");
        return new Release(ChangedSource.compile(source, changes, libraries, directory), libraries);
    }

    /** Stops the member in this place if it runs, and starts it with the release. */
    Instance start(int place, Release release) {
        if (running.containsKey(place)) {
            at(place).stop();
        }
        String classPath = release.classes() + File.pathSeparator + Form.WEB_MEMBER.classPath(release.libraries());
        String id = "n" + place;
        Instance instance = Instance.start(
                Java.quick()
                        .openedToLog()
                        .command(
                                "-cp",
                                classPath,
                                "io.reactorraft.jobs.Hotel",
                                id,
                                members,
                                directory.resolve(id).toString()),
                directory.resolve(id + "-" + started.size() + ".log"));
        started.add(instance);
        running.put(place, instance);
        return instance;
    }

    void startAll(Release release) {
        IntStream.range(0, 3).forEach(place -> start(place, release));
    }

    Instance at(int place) {
        return Objects.requireNonNull(running.get(place));
    }

    Collection<Instance> running() {
        return running.values();
    }

    /** An alarm ends with its process, but the log keeps it. */
    List<String> warnings() {
        return started.stream().flatMap(each -> each.warnings().stream()).toList();
    }

    @Override
    public void close() {
        started.forEach(Instance::close);
    }
}
