package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.reactorraft.Discovery;
import io.reactorraft.rsocket.Cluster;
import io.reactorraft.spi.internal.NameService;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DnsNameServiceTest {

    private static final String OF_A_POD =
            "# of a pod\r\nsearch shop.svc.cluster.local svc.cluster.local\r\noptions ndots:5\r\n";
    private static final String FULL = "orders-raft.shop.svc.cluster.local";
    private static final int SERVER_FAILURE = 2;
    private static final int NO_SUCH_NAME = 3;
    private static final int REFUSED = 5;
    private static final int TRUNCATED = 0x200;

    @TempDir
    private Path directory;

    private final Map<String, List<String>> zone = new ConcurrentHashMap<>();
    private final Map<String, Integer> flags = new ConcurrentHashMap<>();
    private String hostsOfMachine = "";
    private DatagramSocket server;
    private ServerSocket tcp;

    @BeforeEach
    void serve() throws IOException {
        int port = FreePorts.one();
        server = new DatagramSocket(port, InetAddress.getLoopbackAddress());
        tcp = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        new Thread(() -> answerAll(server, zone, flags)).start();
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        tcp.close();
    }

    private static void answerAll(DatagramSocket server, Map<String, List<String>> zone, Map<String, Integer> flags) {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                server.receive(query);
                ByteBuffer answer = answer(ByteBuffer.wrap(query.getData()), zone, flags);
                server.send(new DatagramPacket(answer.array(), answer.position(), query.getSocketAddress()));
            }
        } catch (IOException closed) {
            return; // the test is over
        }
    }

    /** RFC 1035, section 4.1. Records live for an hour, which a cache would believe. */
    private static ByteBuffer answer(ByteBuffer query, Map<String, List<String>> zone, Map<String, Integer> flags)
            throws IOException {
        List<String> labels = new ArrayList<>();
        query.position(12);
        for (int length = query.get(); length > 0; length = query.get()) {
            byte[] label = new byte[length];
            query.get(label);
            labels.add(new String(label, StandardCharsets.US_ASCII));
        }
        String name = String.join(".", labels);
        short type = query.getShort();
        List<String> found = zone.getOrDefault(name, List.of()).stream()
                .filter(address -> address.contains(":") == (type != 1))
                .toList();
        int code = flags.getOrDefault(name, zone.containsKey(name) ? 0 : NO_SUCH_NAME);
        ByteBuffer answer = ByteBuffer.allocate(4_096)
                .putShort(query.getShort(0))
                .putShort((short) (0x8180 | code))
                .putShort((short) 1)
                .putShort((short) found.size())
                .putInt(0)
                .put(query.slice(12, query.position() + 2 - 12));
        for (String address : found) {
            byte[] bytes = InetAddress.getByName(address).getAddress();
            answer.putShort((short) 0xC00C).putShort(type).putShort((short) 1).putInt(3_600);
            answer.putShort((short) bytes.length).put(bytes);
        }
        return answer;
    }

    private NameService names(String resolverFile, @Nullable Path hosts) throws IOException {
        var own = new SingletonDnsServerAddressStreamProvider((InetSocketAddress) server.getLocalSocketAddress());
        return names(resolverFile, hosts, new DnsQueries(() -> own));
    }

    private NameService names(String resolverFile, @Nullable Path hosts, DnsQueries queries) throws IOException {
        Path ofMachine = Files.writeString(directory.resolve("etc-hosts"), hostsOfMachine);
        return new DnsNameService(
                Files.writeString(directory.resolve("resolv.conf"), resolverFile),
                () -> HostsFileEntriesProvider.parser().parseSilently(ofMachine.toFile()),
                hosts == null ? null : hosts.toString(),
                queries,
                address -> address.getHostAddress().endsWith(".0.1"));
    }

    /** Our server, and behind it one that knows no name. */
    private DnsQueries withIgnorant(DatagramSocket second) {
        new Thread(() -> answerAll(second, Map.of(), Map.of())).start();
        var both = new SequentialDnsServerAddressStreamProvider(
                (InetSocketAddress) server.getLocalSocketAddress(), (InetSocketAddress) second.getLocalSocketAddress());
        return new DnsQueries(() -> both);
    }

    private static @Nullable List<String> lookUp(NameService names, String name) {
        return names.lookUp(name).block(Cluster.SOON);
    }

    @Test
    void findsAllAddressesAndCachesNeitherThemNorTheirAbsence() throws IOException {
        NameService names = names(OF_A_POD, null);
        List<String> many =
                IntStream.range(0, 100).mapToObj(host -> "10.1.0." + host).toList();

        assertThat(lookUp(names, "orders-raft")).isEmpty();
        zone.put(FULL, many);
        assertThat(lookUp(names, "orders-raft")).isEqualTo(many);
        zone.put(FULL, List.of("10.1.0.1", "fd00::1"));
        assertThat(lookUp(names, "orders-raft.shop")).containsExactly("10.1.0.1");
        zone.put(FULL, List.of("fd00::1"));
        assertThat(lookUp(names, FULL)).containsExactly("fd00::1");
    }

    @Test
    void failsRatherThanAnswerInPartOrForAnotherDomain() throws IOException {
        NameService names = names("search first.example second.example", null);
        zone.put("orders.second.example", List.of("10.1.0.1"));
        assertThat(lookUp(names, "orders")).containsExactly("10.1.0.1");
        zone.put("orders.first.example", List.of("10.2.0.1"));
        assertThat(lookUp(names, "orders")).containsExactly("10.2.0.1");

        flags.put("orders.first.example", SERVER_FAILURE);
        assertThatThrownBy(() -> lookUp(names, "orders")).hasMessageContainingAll("orders.first.example", "ServFail");

        flags.put("orders.second.example", TRUNCATED); // and nobody accepts the connection
        assertThatThrownBy(() -> lookUp(names, "orders.second.example")).hasMessageContaining("orders.second.example");
    }

    @ParameterizedTest
    @ValueSource(ints = {SERVER_FAILURE, REFUSED})
    void passesOverADomainThatFailsButThenNeverSaysThatThereIsNobody(int code) throws IOException {
        NameService names = names("search broken.example second.example", null);
        flags.put("orders.broken.example", code);
        assertThatThrownBy(() -> lookUp(names, "orders")).hasMessageContaining("orders.broken.example");

        zone.put("orders.second.example", List.of("10.1.0.1"));
        assertThat(lookUp(names, "orders")).containsExactly("10.1.0.1");
    }

    @Test
    void staysWithAServerThatFailsForOneDomainAlone() throws IOException {
        try (DatagramSocket second = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            NameService names = names("search broken.example second.example", null, withIgnorant(second));
            flags.put("orders.broken.example", SERVER_FAILURE);
            zone.put("orders.second.example", List.of("10.1.0.1"));

            assertThat(lookUp(names, "orders")).containsExactly("10.1.0.1");
            assertThat(lookUp(names, "orders")).containsExactly("10.1.0.1");
        }
    }

    @Test
    void asksNoSearchDomainForTheFullNameOfAService() throws IOException {
        NameService names = names("search shop.svc.cluster.local corp.example\noptions ndots:5", null);
        zone.put(FULL, List.of("10.1.0.1"));
        zone.put(FULL + ".corp.example", List.of("10.9.9.9")); // a wildcard

        assertThat(lookUp(names, FULL)).containsExactly("10.1.0.1");
    }

    @Test
    void returnsToTheFirstServerIfTheSecondOneLacksTheName() throws IOException {
        try (DatagramSocket second = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            NameService names = names(OF_A_POD, null, withIgnorant(second));
            zone.put(FULL, List.of("10.1.0.1"));
            flags.put(FULL, SERVER_FAILURE);
            assertThatThrownBy(() -> lookUp(names, "orders-raft")).hasMessageContaining("ServFail");
            flags.clear();

            assertThat(lookUp(names, "orders-raft")).as("of the second server").isEmpty();
            assertThat(lookUp(names, "orders-raft")).containsExactly("10.1.0.1");
        }
    }

    @Test
    void doesNotTakeTheHostNameOfAContainerForTheWholeService() throws IOException {
        hostsOfMachine = "127.0.0.1 localhost\n10.1.0.1 orders\n10.2.0.1 machines\n10.2.0.2 machines\n";
        NameService names = names("options ndots:0", null);
        zone.put("orders", List.of("10.1.0.2", "10.1.0.1"));
        assertThat(lookUp(names, "orders")).containsExactly("10.1.0.1", "10.1.0.2");

        List.of("orders", "localhost", "machines").forEach(name -> flags.put(name, SERVER_FAILURE));
        assertThatThrownBy(() -> lookUp(names, "orders")).hasMessageContaining("ServFail");
        assertThat(lookUp(names, "localhost")).containsExactly("127.0.0.1");
        assertThat(lookUp(names, "machines")).containsExactly("10.2.0.1", "10.2.0.2");
    }

    @Test
    void doesNotTakeAContainerOnTwoNetworksForTheWholeService() throws IOException {
        hostsOfMachine = "10.1.0.1 orders\n10.2.0.1 orders\n";
        NameService names = names("options ndots:0", null);
        zone.put("orders", List.of("10.2.0.2", "10.2.0.1"));
        assertThat(lookUp(names, "orders")).as("each instance once").containsExactlyInAnyOrder("10.2.0.1", "10.2.0.2");

        flags.put("orders", SERVER_FAILURE);
        assertThatThrownBy(() -> lookUp(names, "orders")).hasMessageContaining("ServFail");
    }

    @Test
    void readsTheHostsFileOfTheJdkEachTime() throws IOException {
        Path hosts = directory.resolve("hosts");
        NameService names = names(OF_A_POD, hosts);
        zone.put(FULL, List.of("10.9.9.9"));

        assertThatThrownBy(() -> lookUp(names, "orders-raft")).hasMessageContaining(hosts.toString());
        Files.writeString(hosts, "10.1.0.1 Orders-Raft # first\r\n10.1.0.2\tother orders-raft\r\n10.1.0.3 other\r\n");
        assertThat(lookUp(names, "orders-raft")).containsExactly("10.1.0.1", "10.1.0.2");
        Files.writeString(hosts, "");
        assertThat(lookUp(names, "orders-raft")).isEmpty();
    }

    @Test
    void namesAKubernetesServiceWithItsNamespace() throws IOException {
        assertThat(names(OF_A_POD, null).spellings("orders-raft"))
                .containsExactly(FULL, "orders-raft.shop.svc", "orders-raft.shop", "orders-raft");
        assertThat(names(OF_A_POD, null).spellings(FULL + ".")).containsExactly(FULL);
        assertThat(names("search zone-a.example", null).spellings("orders")).containsExactly("orders");
    }

    @Test
    void isRefusedForWhatIsNoName() {
        assertThatThrownBy(() -> Discovery.dns("orders-raft:7001", 7001))
                .hasMessageContaining("without a scheme or a port");
        assertThatThrownBy(() -> Discovery.dns("orders-raft", 0)).hasMessageContaining("port");
        assertThat(Discovery.dns(" Orders.Example. ", 7001).serviceNames()).containsExactly("orders.example");
    }
}
