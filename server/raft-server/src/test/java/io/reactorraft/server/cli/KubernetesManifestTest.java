package io.reactorraft.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The parts of the manifests in {@code server/raft-server/deploy} fit each other, and the server. No cluster is needed for that. */
class KubernetesManifestTest {

    private static final Path DEPLOY = Path.of("deploy");

    private final Map<String, JsonNode> documents = new LinkedHashMap<>();
    private final JsonNode set;
    private final JsonNode container;
    private final Map<String, String> environment = new LinkedHashMap<>();

    KubernetesManifestTest() throws IOException {
        for (Object document : new Yaml().loadAll(Files.readString(DEPLOY.resolve("kubernetes/raft-server.yaml")))) {
            JsonNode json = new ObjectMapper().valueToTree(document);
            documents.put(
                    json.path("kind").asString() + " "
                            + json.at("/metadata/name").asString(),
                    json);
        }
        set = document("StatefulSet raft").path("spec");
        container = set.at("/template/spec/containers/0");
        container
                .path("env")
                .forEach(each -> environment.put(
                        each.path("name").asString(), each.path("value").asString("raft-0")));
    }

    private JsonNode document(String name) {
        assertThat(documents).containsKey(name);
        return documents.getOrDefault(name, new ObjectMapper().createObjectNode());
    }

    @Test
    void servicesAndTheDisruptionBudgetFindThePods() {
        JsonNode labels = set.at("/template/metadata/labels");
        assertThat(set.at("/selector/matchLabels")).isEqualTo(labels);
        assertThat(document("Service raft-peers").at("/spec/selector")).isEqualTo(labels);
        assertThat(document("Service raft").at("/spec/selector")).isEqualTo(labels);
        assertThat(document("PodDisruptionBudget raft").at("/spec/selector/matchLabels"))
                .isEqualTo(labels);
    }

    /** A member is ready once it knows a leader; it knows one once it finds the others. */
    @Test
    void membersFindEachOtherBeforeTheyAreReady() {
        JsonNode peers =
                document("Service " + set.path("serviceName").asString()).path("spec");
        assertThat(peers.path("clusterIP").asString()).isEqualTo("None");
        assertThat(peers.path("publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(set.path("podManagementPolicy").asString()).isEqualTo("Parallel");
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < set.path("replicas").asInt(); i++) {
            founders.add("raft-" + i + "=raft-" + i + ".raft-peers:7001");
        }
        assertThat(environment.get("RAFT_INITIAL_CLUSTER")).isEqualTo(String.join(",", founders));
        assertThat(environment.get("RAFT_PEER_ADVERTISE")).isEqualTo("$(RAFT_ID).raft-peers:7001");
    }

    @Test
    void javaClientsHaveAPortAndNamesThatHoldInEveryNamespace() throws IOException {
        assertThat(environment)
                .containsEntry("RAFT_RSOCKET_LISTEN", "0.0.0.0:9001")
                .containsEntry("RAFT_RSOCKET_ADVERTISE", "$(RAFT_ID).raft-peers.$(POD_NAMESPACE).svc:9001");
        assertThat(List.copyOf(environment.keySet()))
                .as("Kubernetes puts in earlier variables only")
                .containsSubsequence("POD_NAMESPACE", "RAFT_RSOCKET_ADVERTISE");
        assertThat(document("Service raft").findValuesAsString("port")).contains("9001");
        assertThat(Files.readString(DEPLOY.resolve("container/Containerfile"))).containsPattern("EXPOSE .*9001");
    }

    @Test
    void everyVariableIsASettingOfServe() {
        ByteArrayOutputStream help = new ByteArrayOutputStream();
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        CommandLineInterface.run(new String[] {"serve", "--help"}, Map.of(), help, nowhere);
        environment.remove("POD_NAMESPACE"); // a part of other values
        assertThat(environment).hasSizeGreaterThan(10);
        for (String variable : environment.keySet()) {
            String flag = variable.replaceFirst("^RAFT_", "--")
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '-');
            assertThat(help.toString(StandardCharsets.UTF_8)).contains(flag + "=");
        }
    }

    @Test
    void filesAndPortsThatAreNamedAreThere() {
        List<String> mounts = new ArrayList<>();
        container
                .path("volumeMounts")
                .forEach(mount -> mounts.add(mount.path("mountPath").asString() + "/"));
        environment.values().stream()
                .filter(value -> value.startsWith("/"))
                .forEach(file -> assertThat(mounts).as(file).anyMatch(file::startsWith));
        List<String> ports = new ArrayList<>();
        container.path("ports").forEach(port -> ports.add(port.path("name").asString()));
        Stream.of("startupProbe", "livenessProbe", "readinessProbe")
                .forEach(probe -> assertThat(ports)
                        .contains(container.path(probe).at("/httpGet/port").asString()));
        assertThat(environment.get("RAFT_METRICS_LISTEN"))
                .endsWith(":"
                        + set.at("/template/metadata/annotations")
                                .path("prometheus.io/port")
                                .asString());
    }

    /** The container recipe makes the same user, and the same folder. */
    @Test
    void thePodAndTheContainerAgree() throws IOException {
        String recipe = Files.readString(DEPLOY.resolve("container/Containerfile"));
        String user = set.at("/template/spec/securityContext/runAsUser").asString();
        assertThat(recipe).contains("USER " + user + ":" + user, "chown " + user + ":" + user + " /data");
        assertThat(recipe).containsPattern("ENV RAFT_DATA_DIR=/data/");
        assertThat(container.at("/securityContext/readOnlyRootFilesystem").asBoolean())
                .isTrue();
    }

    /** It restores a backup for a member, with that member's disk, user and memory. */
    @Test
    void thePodForADiskAgreesWithTheMembers() throws IOException {
        Object document = new Yaml().load(Files.readString(DEPLOY.resolve("kubernetes/disk.yaml")));
        JsonNode pod = new ObjectMapper().<JsonNode>valueToTree(document).path("spec");
        JsonNode disk = pod.at("/containers/0");
        for (String same : List.of("image", "securityContext", "resources")) {
            assertThat(disk.path(same)).as(same).isEqualTo(container.path(same));
        }
        assertThat(pod.path("securityContext")).isEqualTo(set.at("/template/spec/securityContext"));
        assertThat(disk.path("volumeMounts")).allMatch(mount -> contains(container.path("volumeMounts"), mount));
        assertThat(pod.at("/volumes/0/persistentVolumeClaim/claimName").asString())
                .isEqualTo(set.at("/volumeClaimTemplates/0/metadata/name").asString() + "-raft-0");
    }

    @Test
    void theBackupJobAgreesWithTheMembersAndIsNotTakenForOne() throws IOException {
        List<JsonNode> parts = new ArrayList<>();
        for (Object document : new Yaml().loadAll(Files.readString(DEPLOY.resolve("kubernetes/backup.yaml")))) {
            parts.add(new ObjectMapper().valueToTree(document));
        }
        JsonNode pod = parts.get(1).at("/spec/jobTemplate/spec/template");
        for (String same : List.of("securityContext", "containers/0/image", "containers/0/securityContext")) {
            assertThat(pod.at("/spec/" + same)).as(same).isEqualTo(set.at("/template/spec/" + same));
        }
        assertThat(pod.at("/metadata/labels/app")).isNotEqualTo(set.at("/selector/matchLabels/app"));
        assertThat(pod.findPath("claimName")).isEqualTo(parts.get(0).at("/metadata/name"));
        assertThat(pod.findPath("volumeMounts").findValuesAsString("name"))
                .isEqualTo(pod.findPath("volumes").findValuesAsString("name"));
        assertThat(pod.findPath("args").toString())
                .contains(pod.findValuesAsString("mountPath"))
                .contains("https://raft:" + document("Service raft").at("/spec/ports/0/port"));
    }

    private static boolean contains(JsonNode all, JsonNode wanted) {
        for (JsonNode each : all) {
            if (each.equals(wanted)) {
                return true;
            }
        }
        return false;
    }
}
