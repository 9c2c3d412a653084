package io.reactorraft.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One pod: a JVM in a network of its own, with the environment, the probes, the {@code preStop} sleep and the grace period of its
 * description. Limits, volumes and network policies are not applied.
 */
final class Pod {
    private final JsonNode described;
    private final JsonNode container;
    private final String name;
    private final String link;
    private final String address;
    private final Surroundings around;
    private volatile @Nullable Process process;
    private volatile boolean isReady;
    private volatile boolean isTerminating;
    private volatile boolean isKilled;
    private volatile boolean hasVanished;
    private volatile boolean hasEnded;

    /** What all pods share. */
    record Surroundings(ControlPlane plane, Path folder, List<String> arguments, Consumer<String> problems) {}

    Pod(JsonNode described, int number, Surroundings around) {
        this.described = described;
        this.container = described.at("/spec/containers/0");
        this.name = described.at("/metadata/name").asString();
        this.link = "pod" + number;
        this.address = "10.77." + (1 + number / 200) + "." + (1 + number % 200);
        this.around = around;
    }

    String address() {
        return address;
    }

    boolean isReady() {
        return isReady && !isTerminating && !isKilled;
    }

    boolean isKilled() {
        return isKilled;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The pod's whole life. A process that ends is started again, at the same address. */
    void run() {
        connect();
        while (!isTerminating && !hasVanished) {
            report(false);
            Process running = launch();
            process = running;
            probe(running);
            if (running.isAlive()) {
                stop(running);
            } else if (!isKilled) {
                problem("its process ended by itself, with status " + running.exitValue());
            }
            running.onExit().join();
        }
        if (!hasVanished) {
            delete();
        }
    }

    /** The controllers want the pod to end. */
    void terminate() {
        isTerminating = true;
    }

    /** SIGKILL. The machine stays, and closes the connections. */
    void kill() {
        isKilled = true;
        Objects.requireNonNull(process).destroyForcibly().onExit().join();
    }

    /** The machine is gone without a word. The pod stays listed until it is deleted. */
    void vanish() {
        hasVanished = true;
        Shell.run("ip link set " + link + " down");
        kill();
    }

    /** What a kubelet does after the end of the process, and the node's controller after the end of a machine. */
    void delete() {
        Shell.run("ip link delete " + link);
        Shell.run("ip netns delete " + link);
        around.plane().send("DELETE", ControlPlane.PODS + "/" + name, "{\"gracePeriodSeconds\": 0}");
        hasEnded = true;
    }

    private void connect() {
        Shell.run("ip netns add " + link);
        Shell.run("ip link add name " + link + " type veth peer name eth0 netns " + link);
        Shell.run("ip link set " + link + " master " + ControlPlane.BRIDGE + " up");
        Shell.run("ip -n " + link + " address add " + address + "/16 dev eth0");
        Shell.run("ip -n " + link + " link set eth0 up");
        Shell.run("ip -n " + link + " link set lo up");
    }

    private Process launch() {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", link));
        command.addAll(Shell.java());
        try {
            command.add("-Djava.io.tmpdir="
                    + Files.createDirectories(around.folder().resolve(address)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        command.addAll(List.of(
                "io.reactorraft.examples.leadership.LeadershipApplication",
                "--spring.main.sources=" + Witness.class.getName(),
                "--witness.pod=" + address));
        command.addAll(around.arguments());
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOSTNAME", name);
        container
                .path("env")
                .forEach(variable -> environment.put(variable.path("name").asString(), valueOf(variable)));
        return Shell.start(builder, around.folder().resolve(address + ".log"));
    }

    private String valueOf(JsonNode variable) {
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asString("");
        if (field.isEmpty()) {
            return variable.path("value").asString("");
        }
        if (field.startsWith("metadata.labels['")) {
            return described
                    .at("/metadata/labels")
                    .path(field.split("'", -1)[1])
                    .asString("");
        }
        return field.equals("status.podIP")
                ? address
                : described.at("/" + field.replace('.', '/')).asString("");
    }

    /** Returns when the process has ended, or has to. */
    private void probe(Process running) {
        Probe startup = new Probe("startupProbe");
        Probe liveness = new Probe("livenessProbe");
        Probe readiness = new Probe("readinessProbe");
        while (running.isAlive() && !isTerminating) {
            Probe vital = startup.passes ? liveness : startup;
            vital.ask();
            if (vital.hasFailed() && running.isAlive()) {
                problem("its " + vital.kind + " failed");
                return;
            }
            if (startup.passes) {
                readiness.ask();
            }
            if (readiness.passes != isReady && running.isAlive()) {
                isKilled = isKilled && !readiness.passes; // the successor of a killed process serves
                report(readiness.passes);
            }
            Shell.pause(Shell.POLL);
        }
    }

    private void report(boolean ready) {
        String status = """
                {"status": {"phase": "Running", "podIP": "%s", "podIPs": [{"ip": "%s"}], "conditions": [{"type": "Ready", "status": "%s"}]}}
                """.formatted(address, address, ready ? "True" : "False");
        around.plane().send("PATCH", ControlPlane.PODS + "/" + name + "/status", status);
        isReady = ready;
    }

    private void stop(Process running) {
        Duration grace = Duration.ofSeconds(
                described.at("/spec/terminationGracePeriodSeconds").asLong());
        Duration preStop = Duration.ofSeconds(
                container.at("/lifecycle/preStop/sleep/seconds").asLong(0));
        Shell.pause(preStop);
        running.destroy();
        if (!Shell.await(grace.minus(preStop), () -> !running.isAlive())) {
            problem("it did not stop within its grace period");
            running.destroyForcibly();
        }
    }

    private void problem(String what) {
        around.problems().accept("pod " + address + ": " + what);
    }

    /** An HTTP probe of the description, to which the API server has added all defaults. */
    private final class Probe {
        final String kind;
        private final JsonNode spec;
        private long dueNanos = System.nanoTime();
        private int failures;
        boolean passes;

        Probe(String kind) {
            this.kind = kind;
            this.spec = container.path(kind);
            this.passes = spec.isMissingNode();
        }

        void ask() {
            if (spec.isMissingNode() || System.nanoTime() - dueNanos < 0) {
                return;
            }
            dueNanos = System.nanoTime()
                    + Duration.ofSeconds(spec.path("periodSeconds").asLong()).toNanos();
            String url = "http://" + address + ":" + port()
                    + spec.at("/httpGet/path").asString();
            boolean isOk = Http.get(
                            url, Duration.ofSeconds(spec.path("timeoutSeconds").asLong()))
                    .isOk();
            failures = isOk ? 0 : failures + 1;
            passes = isOk || (passes && !hasFailed());
        }

        boolean hasFailed() {
            return failures >= spec.path("failureThreshold").asInt(1);
        }

        private String port() {
            String named = spec.at("/httpGet/port").asString();
            return container
                    .path("ports")
                    .valueStream()
                    .filter(port -> port.path("name").asString("").equals(named))
                    .map(port -> port.path("containerPort").asString())
                    .findFirst()
                    .orElse(named);
        }
    }
}
