package io.reactorraft.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** etcd, the API server and the controller manager, on a bridge to which the pods are connected. */
final class ControlPlane {
    static final String ADDRESS = "10.77.0.1";
    static final String BRIDGE = "pods";
    static final String NODE = "node";
    static final String PODS = "/api/v1/namespaces/default/pods";

    private static final String PROXY = "http://127.0.0.1:8001";
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String KUBECONFIG = """
            apiVersion: v1
            kind: Config
            current-context: test
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]
            users: [{name: test, user: {token: campaign}}]
            contexts: [{name: test, context: {cluster: test, user: test}}]
            """;

    private final Path folder;

    ControlPlane(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        Shell.run("ip link set lo up");
        // Without an address of its own, the bridge would take that of a pod, and change it when that pod goes.
        Shell.run("ip link add name " + BRIDGE + " address 02:00:00:00:00:01 type bridge");
        Shell.run("ip address add " + ADDRESS + "/16 dev " + BRIDGE);
        Shell.run("ip link set " + BRIDGE + " up");
        Shell.run(List.of("openssl", "genrsa", "-out", folder.resolve("sa.key").toString(), "2048"));
        Files.writeString(folder.resolve("tokens.csv"), "campaign,admin,1,system:masters\n");
        Files.writeString(folder.resolve("config"), KUBECONFIG);
        start("etcd", "--data-dir etcd --unsafe-no-fsync");
        start(
                "kube-apiserver",
                "--etcd-servers http://127.0.0.1:2379 --cert-dir certs --advertise-address " + ADDRESS
                        + " --token-auth-file tokens.csv --service-account-key-file sa.key --service-account-signing-key-file sa.key"
                        + " --service-account-issuer https://test --service-cluster-ip-range 10.78.0.0/24"
                        + " --disable-admission-plugins ServiceAccount");
        start("kubectl", "--kubeconfig config proxy --port 8001");
        if (!Shell.await(PATIENCE, () -> Http.get(PROXY + "/readyz", PATIENCE).isOk())) {
            throw new IllegalStateException("the API server did not start: see the logs in " + folder);
        }
        start(
                "kube-controller-manager",
                "--kubeconfig config --leader-elect=false --secure-port 0 --controllers deployment,replicaset,endpointslice");
        send("POST", "/api/v1/nodes", "{\"metadata\": {\"name\": \"" + NODE + "\"}}");
    }

    private void start(String program, String arguments) {
        ProcessBuilder builder = new ProcessBuilder((program + " " + arguments).split(" ", -1));
        Shell.start(builder, folder.resolve(program + ".log"));
    }

    void kubectl(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "kubectl", "--kubeconfig=" + folder.resolve("config"), "--cache-dir=" + folder.resolve("cache")));
        command.addAll(List.of(arguments));
        Shell.run(command);
    }

    JsonNode get(String path) {
        return send("GET", path, "").json();
    }

    /** A pod that is gone is no failure: the controllers delete pods at any time. */
    Http.Answer send(String method, String path, String json) {
        Http.Answer answer = Http.send(method, PROXY + path, json, PATIENCE);
        if (!answer.isOk() && !(answer.status() == 404 && path.startsWith(PODS))) {
            throw new IllegalStateException(method + " " + path + ": " + answer);
        }
        return answer;
    }

    /** The addresses that the controllers show as ready for this service. */
    Set<String> endpoints(String service) {
        Set<String> addresses = new TreeSet<>();
        String slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
        for (JsonNode slice : get(slices + "?labelSelector=kubernetes.io/service-name=" + service)
                .path("items")) {
            for (JsonNode endpoint : slice.path("endpoints")) {
                if (endpoint.at("/conditions/ready").asBoolean(false)) {
                    addresses.add(endpoint.at("/addresses/0").asString());
                }
            }
        }
        return addresses;
    }
}
