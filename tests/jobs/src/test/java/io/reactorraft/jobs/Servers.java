package io.reactorraft.jobs;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A cluster of {@code raft-server}: three members in the full campaigns, and else one. */
final class Servers implements AutoCloseable {
    private static final int COUNT = Campaigns.areFull() ? 3 : 1;

    private final Path directory;
    private final List<String> peers = Application.freeAddresses();
    private final List<String> http = Application.freeAddresses();
    private final List<String> rsocket = Application.freeAddresses();
    private final List<Instance> running = new ArrayList<>();
    private int starts;

    Servers(Path directory) {
        this.directory = directory;
    }

    String addresses() {
        return String.join(",", rsocket.subList(0, COUNT));
    }

    void start(Build build) {
        for (int place = 0; place < COUNT; place++) {
            running.add(launch(place, build));
        }
        http.subList(0, COUNT).forEach(Servers::awaitReady);
    }

    void rollTo(Build build) {
        for (int place = 0; place < COUNT; place++) {
            running.get(place).stop();
            running.set(place, launch(place, build));
            awaitReady(http.get(place));
        }
    }

    private Instance launch(int place, Build build) {
        String members = peers.stream()
                .limit(COUNT)
                .map(peer -> "n" + peers.indexOf(peer) + "=" + peer)
                .collect(Collectors.joining(","));
        List<String> command = Java.quick()
                .running(
                        build.root().resolve("server/raft-server/target/raft-server.jar"),
                        "serve",
                        "--id=n" + place,
                        "--cluster-id=jobs",
                        "--initial-cluster=" + members,
                        "--data-dir=" + directory.resolve("n" + place),
                        "--peer-listen=" + peers.get(place),
                        "--http-listen=" + http.get(place),
                        "--rsocket-listen=" + rsocket.get(place));
        return Instance.start(command, directory.resolve("server-" + starts++ + ".log"));
    }

    private static void awaitReady(String address) {
        Instance.await("the server at " + address, () -> get(address, "/readyz").isPresent());
    }

    private static Optional<String> get(String address, String path) {
        try (var body = URI.create("http://" + address + path).toURL().openStream()) {
            return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException notReady) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        running.forEach(Instance::close);
    }
}
