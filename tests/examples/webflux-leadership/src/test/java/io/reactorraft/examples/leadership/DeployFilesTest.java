package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The files in the folder deploy, and the manual's manifest, have what keeps the state through a rollout or a drain. */
class DeployFilesTest {

    private static final String FIRST_ROLLOUT = "reactor-raft.discovery.first-rollout";

    private final Map<String, Object> variables = new HashMap<>();

    private static JsonNode read(String file, String kind) throws IOException {
        return parse(Files.readString(Path.of(System.getProperty("example.folder"), "deploy", file)), kind);
    }

    private static JsonNode parse(String yaml, String kind) {
        return StreamSupport.stream(new Yaml().loadAll(yaml).spliterator(), false)
                .<JsonNode>map(new ObjectMapper()::valueToTree)
                .filter(document -> document.path("kind").asString("").equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private @Nullable String property(String name) {
        return new Binder(ConfigurationPropertySources.from(
                        List.of(new SystemEnvironmentPropertySource("systemEnvironment", variables))))
                .bind(name, String.class)
                .orElse(null);
    }

    @Test
    void theManifestDeclaresNoFirstRolloutLimitsStorageAndSpreadsThePods() throws IOException {
        JsonNode pod = read("kubernetes.yaml", "Deployment").at("/spec/template/spec");
        pod.at("/containers/0/env")
                .forEach(each -> variables.put(
                        each.path("name").asString(), each.path("value").asString("")));

        assertThat(property(FIRST_ROLLOUT)).isNull();
        assertThat(pod.has("hostname")).isFalse();
        assertThat(pod.at("/containers/0/resources").findValues("ephemeral-storage"))
                .hasSize(2);
        assertThat(pod.at("/volumes/0/emptyDir").has("sizeLimit")).isTrue();
        assertThat(pod.path("topologySpreadConstraints"))
                .extracting(each -> each.at("/matchLabelKeys/0").asString(""))
                .containsOnly("pod-template-hash");
        assertThat(read("kubernetes.yaml", "PodDisruptionBudget")
                        .at("/spec/unhealthyPodEvictionPolicy")
                        .asString(""))
                .isEqualTo("AlwaysAllow");
    }

    @Test
    void bothFilesMountTheCertificateWhereTheProfileReadsIt() throws IOException {
        JsonNode pod = read("kubernetes.yaml", "Deployment").at("/spec/template/spec");
        Path example = Path.of(System.getProperty("example.folder"));

        assertThat(pod.at("/containers/0/volumeMounts/1/name")).isEqualTo(pod.at("/volumes/1/name"));
        assertThat(example.resolve("README.md"))
                .content()
                .contains("secret generic "
                        + pod.at("/volumes/1/secret/secretName").asString() + " --from-file=members.pem");
        assertThat(example.resolve("src/main/resources/application.yaml"))
                .content()
                .contains(
                        "file:"
                                + pod.at("/containers/0/volumeMounts/1/mountPath")
                                        .asString() + "/members.pem",
                        "file:"
                                + read("compose.yaml", "")
                                        .at("/services/leadership-raft/secrets/0/target")
                                        .asString());
    }

    @Test
    void theManifestOfTheManualFitsThePropertiesAndCommandsOfItsPage() throws IOException {
        Path example = Path.of(System.getProperty("example.folder"));
        String page = Files.readString(example.resolve("../../docs/embedding/kubernetes.md"));
        String yaml = page.split("```yaml\n", 2)[1].split("```", 2)[0];
        JsonNode template = parse(yaml, "Deployment").at("/spec/template");
        JsonNode container = template.at("/spec/containers/0");
        JsonNode policy = parse(yaml, "NetworkPolicy");
        int port = container.at("/ports/1/containerPort").asInt();
        String secret = container.at("/envFrom/0/secretRef/name").asString();

        assertThat(page)
                .contains("reactor-raft.discovery.port=" + port + "\n")
                .contains("secret generic " + secret + " ")
                .contains("docker push " + container.path("image").asString() + "\n");
        assertThat(policy.at("/spec/ingress/1/ports/0/port").asInt()).isEqualTo(port);
        assertThat(List.of(
                        policy.at("/spec/ingress/1/from/0/podSelector/matchLabels"),
                        parse(yaml, "Service").at("/spec/selector"),
                        parse(yaml, "PodDisruptionBudget").at("/spec/selector/matchLabels")))
                .containsOnly(template.at("/metadata/labels"));
        assertThat(container.at("/livenessProbe/httpGet/path").asString()).isEqualTo("/actuator/health/liveness");
        assertThat(container.at("/volumeMounts/0/mountPath").asString()).isEqualTo("/tmp");

        JsonNode management = container.at("/ports/2");
        assertThat(page).contains("management.server.port=" + management.path("containerPort") + "\n");
        assertThat(container.findValues("httpGet"))
                .hasSize(3)
                .allSatisfy(probe -> assertThat(probe.path("port")).isEqualTo(management.path("name")));
        assertThat(policy.findValues("port")).doesNotContain(management.path("containerPort"));
    }

    @Test
    void theComposeFileDeclaresNoFirstRolloutAndHasAClusterIdAndAHealthCheck() throws IOException {
        JsonNode service = read("compose.yaml", "").at("/services/leadership-raft");
        service.path("environment").forEachEntry((name, value) -> variables.put(name, value.asString()));

        assertThat(property(FIRST_ROLLOUT)).isNull();
        assertThat(property("reactor-raft.cluster-id")).isEqualTo("${COMPOSE_PROJECT_NAME}");
        assertThat(service.at("/healthcheck/test/3").asString("")).contains("/actuator/health/readiness");
    }
}
