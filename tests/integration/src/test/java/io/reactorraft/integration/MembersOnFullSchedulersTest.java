package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Members with sockets, files and TLS need none of Reactor's shared schedulers. */
@Tag("slow")
class MembersOnFullSchedulersTest {
    private static final Duration VALID = Duration.ofDays(100);
    private static final int ROWS = 10;
    private static final Retry PATIENTLY =
            Retry.fixedDelay(2_000, Duration.ofMillis(50)).scheduler(RaftSchedulers.timers());

    @TempDir
    private Path directory;

    private final List<String> addresses =
            FreePorts.find(4).stream().map(port -> "127.0.0.1:" + port).toList();
    private final Set<String> list = new CopyOnWriteArraySet<>();
    private final List<Running> members = new ArrayList<>();

    private record Running(RaftNode<String, Integer> node, RealNodes.Table table, RSocketTransport transport) {}

    @ParameterizedTest(name = "with a discovery: {0}")
    @ValueSource(booleans = {false, true})
    void membersComeThroughAFailoverARenewedCertificateAndASnapshot(boolean hasDiscovery) throws Exception {
        FullSchedulers full = new FullSchedulers();
        try (full) {
            try {
                run(hasDiscovery);
            } finally {
                Flux.fromIterable(members)
                        .flatMap(each -> each.node.stop().then(each.transport.close()))
                        .blockLast(SOON);
            }
        }
    }

    private void run(boolean hasDiscovery) throws Exception {
        certify("first");
        for (int i = 0; i < 3; i++) {
            start(hasDiscovery);
        }
        await("three voters", () -> members.stream().allMatch(each -> voters(each) == 3));
        Running leader = members.get(0);
        List<Running> others = List.copyOf(members.subList(1, 3));

        // The voters are shown while the change is still joint, and until its end the first member is needed for a
        // majority.
        for (int write = 0; write < 2; write++) {
            leader.node.propose("0=before").retryWhen(PATIENTLY).block(SOON);
        }
        others.forEach(each -> each.node
                .readIndex(Consistency.LINEARIZABLE)
                .retryWhen(PATIENTLY)
                .block(SOON));

        leader.transport.close().block(SOON); // it cannot hand over
        for (int row = 0; row < ROWS; row++) {
            others.get(0)
                    .node
                    .propose(row + "=" + "x".repeat(50_000))
                    .retryWhen(PATIENTLY)
                    .block(SOON);
        }
        others.forEach(each -> each.node.snapshot().retryWhen(PATIENTLY).block(SOON));
        others.get(0).node.propose("0=again").retryWhen(PATIENTLY).block(SOON);
        others.forEach(each -> each.node.snapshot().retryWhen(PATIENTLY).block(SOON));

        certify("second"); // the next member trusts no certificate from before
        Running late = start(hasDiscovery);

        assertThat(late.node.read(late.table::rows).retryWhen(PATIENTLY).block(SOON))
                .isEqualTo(ROWS);
        assertThat(late.node.status().firstIndex())
                .as("its log begins after a snapshot")
                .isGreaterThan(ROWS);
    }

    private static long voters(Running member) {
        return member.node.membership().members().stream()
                .filter(each -> !each.learner())
                .count();
    }

    private void certify(String authority) throws Exception {
        Issued root = CertificateAuthority.create(authority, VALID);
        Issued own = new CertificateAuthority(root.certificate(), root.key())
                .issue("member", List.of("127.0.0.1"), VALID.dividedBy(2));
        Files.writeString(directory.resolve("ca.pem"), root.certificatePem());
        Files.writeString(directory.resolve("key.pem"), own.keyPem());
        Files.writeString(directory.resolve("own.pem"), own.certificatePem());
    }

    private Running start(boolean hasDiscovery) {
        String id = "n" + members.size();
        String address = addresses.get(members.size());
        RealNodes.Table table = new RealNodes.Table();
        RSocketTransport transport = new RSocketTransport(RSocketTransportConfig.defaults()
                .withTls(new TlsFiles(
                        directory.resolve("own.pem"), directory.resolve("key.pem"), directory.resolve("ca.pem"))));
        RaftNodeBuilder<String, Integer> builder = hasDiscovery
                ? RaftNode.builder(() -> Mono.just(Set.copyOf(list)), table)
                        .stateMayBeLost()
                        .settle(Duration.ofSeconds(1))
                        .address(address)
                        .transports(() -> transport)
                : fixed(id, address, table).transport(transport);
        list.add(address);
        Running member = new Running(builder.dataDir(directory.resolve(id)).build(), table, transport);
        members.add(member);
        member.node.start().then(member.node.ready()).block(SOON);
        return member;
    }

    private RaftNodeBuilder<String, Integer> fixed(String id, String address, RealNodes.Table table) {
        RaftNodeBuilder<String, Integer> builder = RaftNode.builder(id, table)
                .config(RaftConfig.defaults().withKeepEntries(0))
                .ownLogStore(new ChronicleLogStore(WalConfig.defaults().withSegmentBytes(256 << 10)));
        return list.isEmpty()
                ? builder.members(id + "=" + address)
                : builder.address(address).join(list.toArray(String[]::new));
    }
}
