package io.reactorraft.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Stands in for the scheduler and the kubelet: binds each pod that the controllers make, and runs it as a {@link Pod}. */
final class Kubelet {
    private final ControlPlane plane;
    private final Pod.Surroundings surroundings;
    private final Map<String, Pod> pods = new ConcurrentHashMap<>(); // all so far, by name

    /** {@code arguments} are given to each application, beside the environment of the manifest. */
    Kubelet(ControlPlane plane, Path folder, List<String> arguments, Consumer<String> problems) throws IOException {
        this.plane = plane;
        this.surroundings = new Pod.Surroundings(plane, Files.createDirectories(folder), arguments, problems);
        Files.createDirectories(Path.of("/run/netns"));
        Shell.run("mount -t tmpfs tmpfs /run/netns"); // names of networks, for this campaign alone
    }

    void start() {
        Shell.repeat("kubelet", Shell.POLL.multipliedBy(2), this::sync);
    }

    private void sync() {
        for (JsonNode described : plane.get(ControlPlane.PODS).path("items")) {
            String name = described.at("/metadata/name").asString();
            if (!pods.containsKey(name) && bind(name)) {
                Pod pod = new Pod(described, pods.size() + 1, surroundings);
                pods.put(name, pod);
                Shell.inBackground(name, pod::run);
            }
            Pod pod = pods.get(name);
            if (pod != null && described.path("metadata").has("deletionTimestamp")) {
                pod.terminate();
            }
        }
    }

    private boolean bind(String name) {
        String binding =
                "{\"metadata\": {\"name\": \"" + name + "\"}, \"target\": {\"name\": \"" + ControlPlane.NODE + "\"}}";
        return plane.send("POST", ControlPlane.PODS + "/" + name + "/binding", binding)
                .isOk();
    }

    /** The pods that have not ended. */
    List<Pod> running() {
        return pods.values().stream().filter(pod -> !pod.hasEnded()).toList();
    }

    /** Whether the campaign has killed the process at this address, and its successor is not ready yet. */
    boolean isKilled(String address) {
        return pods.values().stream().anyMatch(pod -> pod.address().equals(address) && pod.isKilled());
    }
}
