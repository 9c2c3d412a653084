import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs several builds of the shop as one application: first as members of a group, then as clients of a server. */
final class Shops {

    /** The stored form, which no version of Jackson may change. */
    private static final String ORDER = "{\"at\":\"1970-01-01T00:00:01Z\",\"due\":\"1970-01-01T00:00:02.000+00:00\","
            + "\"id\":\"a\",\"shelf\":{\"xPlace\":4}}";

    private final String java;
    private final List<ShopProcess> started = new ArrayList<>();

    /** Below the ports that the system gives to connections. */
    private int nextPort = 19_000;

    private Shops(String java) {
        this.java = java;
    }

    /** Arguments: java, the jar of the server, and for each build the beginning of the files with its class paths. */
    public static void main(String[] args) throws Exception {
        Shops shops = new Shops(args[0]);
        List<String> builds = List.of(args).subList(2, args.length);
        try {
            shops.asMembers(builds);
            shops.killAll();
            shops.asClients(builds, args[1]);
        } catch (Exception | AssertionError failed) {
            shops.started.forEach(
                    each -> System.out.println("== " + each.log() + "\n" + String.join("\n", each.said(""))));
            throw failed;
        } finally {
            shops.killAll();
        }
    }

    private void asMembers(List<String> builds) throws Exception {
        List<String> addresses = builds.stream().map(build -> freeAddress()).toList();
        List<ShopProcess> shops = new ArrayList<>();
        for (String build : builds) {
            shops.add(shop(
                    build + "-starter.txt",
                    "--shop.instances=" + String.join(",", addresses),
                    "--reactor-raft.address=" + addresses.get(shops.size()),
                    "--reactor-raft.discovery.settle=3s",
                    "--reactor-raft.discovery.state-may-be-lost=true"));
        }
        checkStart(shops);
        for (ShopProcess writer : shops) {
            writer.expect("POST", "/orders/" + shops.indexOf(writer), "200");
            writer.expect("GET", "/actuator/raft", "200");
            writer.expect("POST", "/actuator/raft/snapshot", "404");
        }
        for (ShopProcess reader : shops) {
            reader.expect("GET", "/places", "200 " + 4 * shops.size());
        }
        checkJob(shops);
    }

    private void asClients(List<String> builds, String jar) throws Exception {
        String address = freeAddress();
        String peer = freeAddress();
        started.add(ShopProcess.start(
                java,
                List.of(
                        "-jar",
                        jar,
                        "serve",
                        "--id=n1",
                        "--cluster-id=shop",
                        "--peer-listen=" + peer,
                        "--initial-cluster=n1=" + peer,
                        "--data-dir=server",
                        "--http-listen=127.0.0.1:0",
                        "--rsocket-listen=" + address)));
        ShopProcess server = started.get(0);
        server.await("a leader", () -> server.said("").stream().anyMatch(line -> line.contains(" is leader ")));
        List<ShopProcess> shops = new ArrayList<>();
        for (String build : builds) {
            shops.add(shop(build + "-starter-client.txt", "--reactor-raft.servers=" + address));
        }
        checkStart(shops);
        checkJob(shops);
    }

    private static void checkStart(List<ShopProcess> shops) throws Exception {
        for (ShopProcess shop : shops) {
            shop.await("its start", () -> !shop.said("READY ").isEmpty());
            shop.expect("GET", "/sample", "200 " + ORDER);
            for (String path : List.of("health", "health/raft", "metrics/raft.is.leader", "raftjobs")) {
                shop.expect("GET", "/actuator/" + path, "200");
            }
            shop.expect("GET", "/readyz", "200");
            shop.expect("POST", "/actuator/raftjobs/pause", "404 {\"reason\":\"the endpoint is read-only");
        }
        require(
                Set.copyOf(said(shops, "LOCKED ")).size() == shops.size(),
                "each instance had the lock, with a token of its own");
        require(said(shops, "MIGRATED").size() == 1, "one instance has migrated");
    }

    /** Stops whoever has run the job, until every build has. */
    private static void checkJob(List<ShopProcess> shops) throws Exception {
        List<ShopProcess> left = new ArrayList<>(shops);
        while (!left.isEmpty()) {
            left.get(0).await("the job", () -> !said(left, "FIRED ").isEmpty());
            ShopProcess owner = left.stream()
                    .filter(each -> !each.said("FIRED ").isEmpty())
                    .findFirst()
                    .orElseThrow();
            left.remove(owner);
            owner.process().destroy();
            require(owner.process().waitFor(3, TimeUnit.MINUTES), "an instance stops");
        }
        List<String> firings = said(shops, "FIRED ");
        require(Set.copyOf(firings).size() == firings.size(), "no firing has run twice");
    }

    private ShopProcess shop(String classPath, String... properties) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-cp", Files.readString(Path.of(classPath)), "shop.Shop", "--server.port=0"));
        arguments.addAll(List.of(properties));
        ShopProcess shop = ShopProcess.start(java, arguments);
        started.add(shop);
        return shop;
    }

    private void killAll() {
        started.forEach(each -> each.process().destroyForcibly().onExit().join());
        started.clear();
    }

    private String freeAddress() {
        try (ServerSocket socket = new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException taken) {
            return freeAddress();
        }
    }

    private static List<String> said(List<ShopProcess> shops, String begin) {
        return shops.stream().flatMap(shop -> shop.said(begin).stream()).toList();
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError("not true: " + what);
        }
    }
}
