package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.Discovery;
import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** An address that can never work is refused where it is typed, and a group that has one already continues. */
@Tag("slow")
class AddressesOfMembersTest {
    private static final Duration SOON = RealNodes.SOON;
    private static final RaftConfig QUICK =
            RaftConfig.defaults().withTimeouts(Duration.ofMillis(20), Duration.ofMillis(200));
    private static final String OWN = "n1=127.0.0.1:0";

    /** No name service is asked for it, since a name has no empty part. */
    private static final String URL = "http://..:7002";

    private static final Discovery NOBODY = () -> Mono.just(Set.of());

    private final List<RaftNode<?, ?>> started = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        started.forEach(node -> node.stop().block(SOON));
        started.clear();
    }

    @Test
    void theBuilderNamesTheSettingAndTheCause() throws IOException {
        Files.createDirectory(directory.resolve("lost+found"));
        refused(node().members(OWN, "n2=" + URL), "members", "member 'n2'", "leave out http://");
        refused(node().members("n1=me@localhost:7001"), "members", "member 'n1'", "leave out any user");
        refused(node().members(OWN, "n2=localhost:0"), "members", "member 'n2'", "port 0");
        refused(node().members(OWN).address("local host:7001"), "address", "it has a space");
        refused(node().members(OWN).listen("7001"), "listen", "both a host and a port");
        refused(node().address("127.0.0.1:7001").join("::1"), "join", "in brackets");
    }

    @Test
    void aNodeWithDiscoveryIsRefusedAsWell() {
        refused(RaftNode.builder(NOBODY).stateMayBeLost().address(URL), "address", "leave out http://");
        refused(
                RaftNode.builder(NOBODY)
                        .stateMayBeLost()
                        .transports(RSocketTransport::new)
                        .listen("0.0.0.0"),
                "listen",
                "add the port");
    }

    @Test
    void aNewHostRefusesEvenAfterItHasOpenedItsDirectory() {
        RaftHost host = RaftHost.builder("n1")
                .dataDir(directory)
                .members(OWN, "n2=" + URL)
                .build();
        try {
            assertThat(host.groups().block(SOON)).isEmpty();
            refused(host.group("orders"), "members", "leave out http://");
        } finally {
            host.stop().block(SOON);
        }
    }

    @Test
    void aGroupIsNotFoundedWithSuchAnAddress() {
        assertThatExceptionOfType(SettingRefusedException.class)
                .isThrownBy(() -> node().members(OWN, "n2=" + URL).found(Flux.empty()))
                .withMessageContainingAll("member 'n2'", "leave out http://");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aMemberThatRestartsWithSuchAnAddressKeepsItsFormerOne() {
        String address = "127.0.0.1:" + FreePorts.one();
        leading(node().members("n1=" + address));
        stop();

        Membership group = leading(node().members("n1=" + address).address(URL).listen(address))
                .membership();

        // A member asks for its new address at its first tick as the leader.
        StepVerifier.create(Flux.interval(QUICK.electionTimeout()).take(3).flatMapIterable(tick -> group.members()))
                .expectNext(Member.voter("n1", address), Member.voter("n1", address), Member.voter("n1", address))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void anotherTransportGivesItsOwnMeaningToAnAddress() {
        InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);
        AtomicInteger made = new AtomicInteger();
        String address = "memory://first node:1";
        RaftNode<?, ?> node = leading(RaftNode.builder(() -> Mono.just(Set.of(address)))
                .dataDir(directory)
                .config(QUICK)
                .stateMayBeLost()
                .settle(Duration.ofSeconds(1))
                .address(address)
                .transports(() -> {
                    made.incrementAndGet();
                    return network.transport();
                }));

        assertThat(node.membership().members()).map(Member::address).containsExactly(address);
        assertThat(made).hasValue(1);
    }

    @Test
    void aStoredAddressLoadsAndCanBeCorrectedOrRemoved() {
        String own = "n1=127.0.0.1:" + FreePorts.one();
        Member second = Member.learner("n2", URL);
        Member third = Member.learner("n3", "..:7003");
        // The test kit's transport accepts any host, as all transports did up to release 0.6.
        RaftNode<?, ?> before =
                leading(node().members(own).transport(new InMemoryNetwork(Schedulers.parallel(), 1).transport()));
        before.membership().add(second).block(SOON);
        before.membership().add(third).block(SOON);
        stop();

        refused(node().members(own).listen(URL), "listen", "leave out http://");
        Membership group =
                leading(node().members(own, "n2=" + URL).join("unused")).membership();
        RealNodes.await("the stored members", () -> group.members().containsAll(List.of(second, third)));

        assertThatExceptionOfType(RaftException.Rejected.class)
                .isThrownBy(
                        () -> group.add(Member.learner("n4", "http://..:7004")).block(SOON))
                .withMessageContainingAll("member 'n4'", "leave out http://");
        assertThatExceptionOfType(RaftException.Rejected.class)
                .isThrownBy(() ->
                        group.reconcile(List.of(Member.voter("n1", "..:7001"))).block(SOON))
                .withMessageContainingAll("member 'n1'", "a name is missing");
        assertThat(group.reconcile(group.members()).block(SOON)).contains(second, third);

        Member corrected = Member.learner("n2", "127.0.0.1:" + FreePorts.one());
        assertThat(group.add(corrected).block(SOON)).contains(corrected, third);
        assertThat(group.remove("n3").block(SOON)).map(Member::id).containsExactly("n1", "n2");
    }

    private RaftNodeBuilder<Void, Void> node() {
        return RaftNode.builder("n1").dataDir(directory).config(QUICK);
    }

    private RaftNode<?, ?> leading(RaftNodeBuilder<?, ?> builder) {
        RaftNode<?, ?> node = builder.build();
        started.add(node);
        node.start().block(SOON);
        RealNodes.await("a leader", () -> node.status().leadership().leading());
        return node;
    }

    private static void refused(RaftNodeBuilder<?, ?> builder, String setting, String... words) {
        assertThatExceptionOfType(SettingRefusedException.class)
                .isThrownBy(builder::build)
                .withMessageContainingAll(words)
                .satisfies(refusal -> assertThat(refusal.setting()).isEqualTo(setting));
    }
}
