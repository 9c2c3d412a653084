package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.await;
import static io.reactorraft.integration.RealNodes.patiently;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One shard of a host is replaced or returns, with real files and sockets. Hosts 1 to 3 are the first members of each group. */
@Tag("slow")
class RejoinTest {
    private static final String SHARD = "shard";
    private static final String OTHER = "other";

    private final List<Integer> ports = FreePorts.find(4);
    private final Map<Integer, RaftHost> hosts = new HashMap<>();
    private final Map<String, RaftNode<Long, Long>> nodes = new HashMap<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        Flux.fromIterable(hosts.values()).flatMap(RaftHost::stop).blockLast(SOON);
    }

    @Test
    void aDamagedShardIsReplacedTwiceWhileTheOtherShardOfItsHostKeepsItsVote() {
        startFirstMembers(SHARD, OTHER);
        long sum = add(1, SHARD, 5);
        Flux.just(1, 2).flatMap(host -> node(host, SHARD).snapshot()).blockLast(SOON);
        node(2, OTHER).stop().block(SOON); // from now on the other shard needs host 3 for each write

        for (int round = 0; round < 2; round++) {
            String before = members().dataId("h3");
            node(3, SHARD).stop().block(SOON);
            members().replace("h3").retryWhen(patiently()).block(SOON);
            host(3).delete(SHARD).then(host(3).rejoin(SHARD)).block(SOON);
            add(3, OTHER, 1);
            start(3, SHARD);

            awaitVote("h3");
            assertThat(members().dataId("h3"))
                    .isNotIn(before, node(1, OTHER).membership().dataId("h3"));
            assertThat(add(3, SHARD, 0)).isEqualTo(sum);
        }

        requireNonNull(hosts.remove(3)).stop().block(SOON);
        node(2, SHARD).stop().block(SOON);
        requireNonNull(host(3).groups().block(SOON)).forEach(group -> start(3, group));
        assertThat(add(3, SHARD, 0)).isEqualTo(sum);
        assertThat(add(3, OTHER, 0)).isGreaterThanOrEqualTo(2);
    }

    @Test
    void aShardReturnsToAHostThatItHasLeftOnceItIsAddedAgain() {
        startFirstMembers(SHARD, OTHER);
        long sum = add(1, SHARD, 5);
        members().remove("h3").retryWhen(patiently()).block(SOON);
        node(3, SHARD)
                .stop()
                .then(host(3).delete(SHARD))
                .then(host(3).rejoin(SHARD))
                .block(SOON);
        assertEnds(start(3, SHARD), "it was removed from the group: add it first");

        Mono<List<Member>> added = members()
                .add(Member.voter("h3", address(3)))
                .retryWhen(patiently())
                .cache();
        added.onErrorComplete().subscribe();
        await("h3 is expected", () -> members().members().size() == 3);
        start(3, SHARD);

        added.block(SOON);
        awaitVote("h3");
        assertThat(add(3, SHARD, 0)).isEqualTo(sum);
        add(3, OTHER, 1);
    }

    @Test
    void aShardThatWasNotReplacedIsRefusedUntilItIs() {
        startFirstMembers(SHARD, OTHER);
        long sum = add(3, SHARD, 5);
        node(3, SHARD).stop().block(SOON);
        assertThatThrownBy(() -> host(3).rejoin(SHARD).block(SOON)).hasMessageContaining("shard has data");
        host(3).delete(SHARD).then(host(3).rejoin(SHARD)).block(SOON);

        assertEnds(start(3, SHARD), "still counts on its earlier data", "have the member replaced");
        assertThat(node(3, SHARD).status().lastIndex()).isZero();

        members().replace("h3").retryWhen(patiently()).block(SOON);
        host(3).rejoin(SHARD).block(SOON);
        start(3, SHARD);
        awaitVote("h3");
        assertThat(add(3, SHARD, 0)).isEqualTo(sum);
    }

    @Test
    void reuseInThePlaceOfRejoinIsRefusedWithAdvice() {
        startFirstMembers(SHARD);
        add(3, SHARD, 5);
        node(3, SHARD).stop().block(SOON);
        members().replace("h3").retryWhen(patiently()).block(SOON);
        host(3).delete(SHARD).then(host(3).reuse(SHARD)).block(SOON);

        assertEnds(start(3, SHARD), "RaftHost.rejoin");
    }

    @Test
    void aGroupThatHasRejoinedIsNeverBootstrapped() {
        host(1).rejoin(SHARD).block(SOON);
        UnaryOperator<RaftNodeBuilder<Long, Long>> alone = node -> node.members("h1=" + address(1));

        assertThatThrownBy(() -> start(1, SHARD, alone)).hasMessageContaining("bootstraps no group after rejoin");
        node(1, SHARD).stop().block(SOON);
        assertThatThrownBy(() -> alone.apply(host(1).group(SHARD, new Sum()))
                        .found(Flux.empty())
                        .block(SOON))
                .hasMessageContaining("has rejoined");
    }

    @Test
    void aHostThatHasJoinedNeedsNoSeedsOnceItHasData() {
        startFirstMembers(SHARD);
        long sum = add(1, SHARD, 5);
        assertThatThrownBy(() -> start(4, SHARD)).hasMessageContaining("name members to ask with join(...)");
        node(4, SHARD).stop().block(SOON);
        start(4, SHARD, node -> node.join(address(1)));
        assertThat(add(4, SHARD, 0)).isEqualTo(sum);
        requireNonNull(hosts.remove(4)).stop().block(SOON);

        start(4, SHARD);

        assertThat(add(4, SHARD, 0)).isEqualTo(sum);
    }

    private void startFirstMembers(String... groups) {
        for (String group : groups) {
            List.of(1, 2, 3).forEach(host -> start(host, group));
            List.of(1, 2, 3).forEach(host -> add(host, group, 0));
        }
    }

    private RaftHost host(int number) {
        return hosts.computeIfAbsent(
                number,
                none -> RaftHost.builder("h" + number)
                        .dataDir(directory.resolve("h" + number))
                        .address(address(number))
                        .members("h1=" + address(1), "h2=" + address(2), "h3=" + address(3))
                        .build());
    }

    private String address(int host) {
        return "127.0.0.1:" + ports.get(host - 1);
    }

    private RaftNode<Long, Long> start(int host, String group) {
        return start(host, group, UnaryOperator.identity());
    }

    private RaftNode<Long, Long> start(int host, String group, UnaryOperator<RaftNodeBuilder<Long, Long>> settings) {
        RaftNode<Long, Long> node =
                settings.apply(host(host).group(group, new SumInAFile())).build();
        nodes.put(group + host, node);
        node.start().block(SOON);
        return node;
    }

    private RaftNode<Long, Long> node(int host, String group) {
        return requireNonNull(nodes.get(group + host));
    }

    private Membership members() {
        return node(1, SHARD).membership();
    }

    /** Answers the sum, once this host has applied it. */
    private long add(int host, String group, long amount) {
        RaftNode<Long, Long> node = node(host, group);
        return requireNonNull(node.ready()
                .then(node.propose(amount).retryWhen(patiently()))
                .delayUntil(applied -> node.read(() -> 0).retryWhen(patiently()))
                .mapNotNull(applied -> applied.result())
                .block(SOON));
    }

    private void awaitVote(String id) {
        await(
                id + " votes",
                () -> members().members().stream()
                        .anyMatch(member -> member.id().equals(id) && !member.learner()));
    }

    private static void assertEnds(RaftNode<Long, Long> node, String... words) {
        assertThatThrownBy(() -> node.closed().block(SOON))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll(words);
    }
}
