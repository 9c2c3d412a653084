package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Plays the manifests of {@code server/raft-server/deploy} without Kubernetes: each pod is a process with the settings, the names and the
 * certificates that it would have there, at a loopback address of its own.
 */
@Tag("campaign")
class KubernetesTest {

    private static final Path DEPLOY = Path.of("../../server/raft-server/deploy");
    private static final Path PAGE = Path.of("../../server/docs/operating/deployment.md");
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int MOST_PODS = 5;
    private static final String IN_NAMESPACE = ".default.svc";

    /** Pods know each other by names. */
    private static final String WITH_HOSTS = "mount --bind \"$1\" /etc/hosts && shift && exec env \"$@\"";

    @TempDir
    Path directory;

    private final Map<String, String> ports = new LinkedHashMap<>();
    private final Map<Integer, ServerProcess> pods = new LinkedHashMap<>();

    /** That ran after one was stopped. */
    private long fewest = Long.MAX_VALUE;

    @AfterEach
    void end() {
        pods.values().forEach(ServerProcess::close);
    }

    @Test
    void aClusterStartsIsUpdatedAndGrowsByTheManifests() throws IOException {
        startThree();
        write("first");
        // A client of another namespace. The service leads to one pod here, and only advertised names to the others.
        writesThroughAnUpdate("raft.default:9001", address(0) + " raft.default\n" + hosts(IN_NAMESPACE));
        start(3); // kubectl scale statefulset raft --replicas=4
        awaitReady(3);
        until("raft-3 votes", () -> curl(0, "read", "/v1/members").matches("(?s).*\"raft-3\"[^}]*\"voter\":true.*"));
        for (String key : List.of("first", "without-2", "without-1", "without-0")) {
            until(key + " is there", () -> curl(3, "read", "/v1/kv/" + key).equals("1"));
        }
    }

    @Test
    @FullCampaign
    void aJavaClientGoesOnWithACertificateThatNamesNoNamespace() throws IOException {
        startThree("raft-server certs raft=raft,raft-0.raft-peers,raft-1.raft-peers,raft-2.raft-peers");
        writesThroughAnUpdate(
                "raft-0.raft-peers:9001,raft-1.raft-peers:9001,raft-2.raft-peers:9001",
                hosts("") + hosts(IN_NAMESPACE));
    }

    private void writesThroughAnUpdate(String addresses, String hosts) throws IOException {
        List<String> command = Java.quick()
                .with("-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts-of-client"), hosts))
                .running(
                        JavaClientVisit.class,
                        addresses.replace(":9001", ":" + ports.get("9001")),
                        directory.resolve("certs/client").toString());
        try (ServerProcess client = ServerProcess.run(directory.resolve("logs"), "client", command)) {
            client.awaitOut("written"::equals, SOON);
            for (int pod : List.of(2, 1, 0)) {
                stop(pod);
                write("without-" + pod);
                int before = Collections.frequency(client.outLines(), "written");
                until("the client writes without raft-" + pod, () -> {
                    assertThat(client.alive()).as(client::everything).isTrue();
                    return Collections.frequency(client.outLines(), "written") > before + 1;
                });
                start(pod);
                awaitReady(pod);
            }
        }
    }

    /** With a member down, and with an image that does not start. */
    @Test
    @FullCampaign
    void anUpdateByTheCommandsOfThePageNeverStopsWrites() throws IOException {
        startThree();
        Path programs = Files.createDirectories(directory.resolve("bin"));
        String strategy = String.valueOf(statefulSet().getOrDefault("updateStrategy", "RollingUpdate"))
                .replaceAll(".*type=(\\w+).*", "$1");
        try (FakeKubernetes kubernetes = new FakeKubernetes(new Processes(), 3, strategy)) {
            kubernetes.installKubectl(programs);
            Objects.requireNonNull(pods.get(0)).kill();
            assertThat(update(programs)).as("a member is down").isFalse();
            write("with-raft-0-down");

            start(0);
            awaitReady(0);
            kubernetes.nextImage(false);
            assertThat(update(programs)).as("the image does not start").isFalse();
            write("with-a-bad-image");

            kubernetes.nextImage(true);
            new Processes().stop(2); // kubectl delete pod raft-2, with the corrected file
            start(2);
            assertThat(update(programs)).isTrue();
            write("updated");
        }
        assertThat(fewest).as("members that ran at any time").isEqualTo(2);
    }

    /** Runs the loop of the page. Returns whether it came to its end. */
    private boolean update(Path programs) throws IOException {
        String page = Files.readString(PAGE);
        int from = page.indexOf("```sh\n", page.indexOf("### Update the members")) + 6;
        String commands = page.substring(from, page.indexOf("```", from));
        assertThat(commands).contains("kubectl wait", "kubectl delete pod");
        String script = "PATH=" + programs + ":$PATH\n" + commands;
        try (ServerProcess shell =
                ServerProcess.run(directory.resolve("logs"), "update", List.of("sh", "-c", script))) {
            shell.awaitExit(SOON.multipliedBy(3));
            return shell.outLines().stream().noneMatch(line -> line.endsWith("failed"));
        }
    }

    private final class Processes implements FakeKubernetes.Pods {

        @Override
        public void start(int pod, boolean works) {
            if (works) {
                KubernetesTest.this.start(pod);
            }
        }

        @Override
        public void stop(int pod) {
            if (pods.containsKey(pod)) {
                KubernetesTest.this.stop(pod);
                fewest = Math.min(
                        fewest,
                        pods.values().stream().filter(ServerProcess::alive).count());
            }
        }

        @Override
        public boolean awaitReady(int pod) {
            ServerProcess process = pods.get(pod);
            if (process == null || !process.alive()) {
                return false;
            }
            KubernetesTest.this.awaitReady(pod);
            return true;
        }
    }

    private void stop(int pod) {
        ServerProcess stopped = Objects.requireNonNull(pods.remove(pod));
        if (!stopped.alive()) {
            return;
        }
        stopped.signal("TERM");
        assertThat(stopped.awaitExit(SOON)).as(stopped.everything()).isZero();
    }

    /** With a certificate by the commands of the page. */
    private void startThree() throws IOException {
        String page = Files.readString(PAGE);
        startThree(page.substring(page.indexOf("ns=default"), page.indexOf("kubectl create secret")));
    }

    private void startThree(String certs) throws IOException {
        assumeTrue(run("unshare", "--mount", "true").isEmpty(), "names of their own need root and unshare");
        List<Integer> free = FreePorts.find(4);
        List.of("7001", "8001", "9001", "9101")
                .forEach(port -> ports.put(port, free.get(ports.size()).toString()));
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n" + hosts("") + hosts(IN_NAMESPACE));
        makeCertificates(certs);

        List.of(0, 1, 2).forEach(this::start);
        List.of(0, 1, 2).forEach(this::awaitReady);
    }

    private static String hosts(String suffix) {
        return IntStream.range(0, MOST_PODS)
                .mapToObj(pod -> address(pod) + " " + name(pod) + suffix + "\n")
                .collect(Collectors.joining());
    }

    private void makeCertificates(String commands) {
        List<String> words = new ArrayList<>(List.of("sh", "-c", commands.replace("raft-server", "\"$@\""), "sh"));
        words.addAll(QuickStart.jar());
        try (ServerProcess certs = ServerProcess.runIn(directory, directory.resolve("logs"), "certs", words)) {
            assertThat(certs.awaitExit(SOON)).as(certs.everything()).isZero();
        }
    }

    private static String address(int pod) {
        return "127.0.0." + (10 + pod);
    }

    private static String name(int pod) {
        return "raft-" + pod + ".raft-peers";
    }

    private void start(int pod) {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--propagation", "private"));
        command.addAll(
                List.of("sh", "-c", WITH_HOSTS, "sh", directory.resolve("hosts").toString()));
        settings(pod).forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(QuickStart.jar());
        command.add("serve");
        pods.put(pod, ServerProcess.run(directory.resolve("logs"), "raft-" + pod, command));
    }

    /** What Kubernetes would set, with addresses, ports and folders of this machine. */
    private Map<String, String> settings(int pod) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (Map<String, String> variable : variables()) {
            String value = variable.getOrDefault("value", "raft-" + pod)
                    .replace("$(RAFT_ID)", "raft-" + pod)
                    .replace("$(POD_NAMESPACE)", "default")
                    .replace("0.0.0.0", address(pod))
                    .replace("/tls/", directory.resolve("certs/raft") + "/");
            for (Map.Entry<String, String> port : ports.entrySet()) {
                value = value.replace(":" + port.getKey(), ":" + port.getValue());
            }
            settings.put(variable.getOrDefault("name", ""), value);
        }
        settings.put("RAFT_DATA_DIR", directory.resolve("data-" + pod).toString());
        return settings;
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, String>> variables() {
        Object at = statefulSet();
        for (String part : List.of("template", "spec", "containers")) {
            at = ((Map<String, Object>) at).getOrDefault(part, Map.of());
        }
        return (List<Map<String, String>>)
                ((List<Map<String, Object>>) at).get(0).getOrDefault("env", List.of());
    }

    /** What the manifest says of it. */
    @SuppressWarnings("unchecked")
    private static Map<String, Object> statefulSet() {
        try {
            for (Object document :
                    new Yaml().loadAll(Files.readString(DEPLOY.resolve("kubernetes/raft-server.yaml")))) {
                Map<String, Object> resource = (Map<String, Object>) document;
                if ("StatefulSet".equals(resource.get("kind"))) {
                    return (Map<String, Object>) resource.getOrDefault("spec", Map.of());
                }
            }
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
        throw new AssertionError("no StatefulSet");
    }

    /** As its readiness probe asks. */
    private void awaitReady(int pod) {
        until(
                "raft-" + pod + " is ready",
                () -> run(
                                "curl",
                                "-sf",
                                "--max-time",
                                "10",
                                "http://" + address(pod) + ":" + ports.get("9101") + "/readyz")
                        .contains("[+]leader ok"));
    }

    /** Through any pod that runs, as clients do. */
    private void write(String key) {
        until(
                key + " is written",
                () -> pods.keySet().stream()
                        .anyMatch(pod -> curl(pod, "write", "/v1/kv/" + key, "-X", "PUT", "-d", "1")
                                .contains("revision")));
    }

    private String curl(int pod, String role, String path, String... more) {
        String host = name(pod) + ":" + ports.get("8001");
        List<String> command = new ArrayList<>(List.of("curl", "-sf", "--max-time", "10", "https://" + host + path));
        command.addAll(
                List.of("--cacert", directory.resolve("certs/client/ca.pem").toString()));
        command.addAll(List.of("--resolve", host + ":" + address(pod)));
        try {
            String token = Files.readString(directory.resolve("certs/client/" + role + ".token"))
                    .strip();
            command.addAll(List.of("-H", "Authorization: Bearer " + token));
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
        command.addAll(List.of(more));
        return run(command.toArray(String[]::new));
    }

    /** What it said on standard output; why it could not be run, where it could not. */
    private static String run(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int code = process.waitFor();
            return code == 0 ? said : "exit code " + code;
        } catch (IOException failed) {
            return failed.toString();
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    private void until(String what, BooleanSupplier reached) {
        TooSlow.await(what, SOON, pods.values(), reached);
    }
}
