package io.reactorraft.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.reactorraft.ClusterSteps;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.GroupState;
import io.reactorraft.replicated.Roster;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The text of a position, and the reads and writes that have one. */
class PositionsTest {
    private static final Position EXAMPLE = new Position("9f3c2a1be07d4c55", 1234);

    @ParameterizedTest
    @ValueSource(strings = {"9f3c2a1be07d4c55-1234", " 9f3c2a1be07d4c55-1234\r\n"})
    void theTextIsReadBack(String text) {
        assertThat(Position.parse(text)).isEqualTo(EXAMPLE).hasToString("9f3c2a1be07d4c55-1234");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1234",
                "null",
                "9f3c2a1be07d4c55",
                "9f3c2a1be07d4c55--1",
                "9f3c2a1be07d4c55-9223372036854775808"
            })
    void otherTextIsRefusedAndShown(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Position.parse(text))
                .withMessageStartingWith("'" + text + "' is no position");
    }

    @Test
    void aStrangersTextCannotForgeALineOrMarkup() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            String text = random.ints(random.nextInt(200), 0, 300)
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining());
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Position.parse(text))
                    .withMessageMatching("[ -~&&[^<>&]]{1,220}");
        }
    }

    /** Users store positions, so every release must give the same log the same history. */
    @Test
    void theHistoryOfALogNeverChanges() {
        GroupState group = GroupState.newBuilder()
                .addDataIds(ByteString.copyFromUtf8("disk"))
                .setGeneration(2)
                .build();
        Roster roster = Roster.of(ConfState.getDefaultInstance(), group);

        assertThat(Positions.history("orders", roster, 0x123456789abcdef0L)).isEqualTo("cd95e3d6bf123456");
    }

    @Test
    void aFollowerServesAClientItsOwnWriteWithoutTheLeader() {
        VirtualCluster cluster = new VirtualCluster(3, 3).started();
        String follower = cluster.follower();
        Positioned<Long> written = Told.of(cluster.node(cluster.leader()).proposeAt("a"))
                .after(cluster)
                .value();
        cluster.network.isolate(follower);
        Position later = Told.of(cluster.node(cluster.leader()).proposeAt("b"))
                .after(cluster)
                .value()
                .position();

        assertThat(read(cluster, follower, written.position()).value())
                .isEqualTo(new Positioned<>(List.of("a"), written.position()));
        Told<Positioned<List<String>>> waits = read(cluster, follower, later);
        assertThat(waits.done()).isFalse();

        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(waits.value().value()).containsExactly("a", "b");

        Told<?> never = read(cluster, follower, later.at(1_000_000));
        cluster.pass(VirtualCluster.CONFIG.requestTimeout().plusSeconds(1));
        assertThat(never.error()).isInstanceOf(RaftException.Overloaded.class);
    }

    @Test
    void eachTryOfASessionHasThePositionOfTheOneEntry() {
        VirtualCluster cluster = new VirtualCluster(3, 3).started();
        String follower = cluster.follower();
        Mono<Positioned<Long>> write =
                Told.of(cluster.node(follower).session()).after(cluster).value().proposeAt("a");
        Positioned<Long> written = Told.of(write).after(cluster).value();

        assertThat(Told.of(write).after(cluster).value()).isEqualTo(written);
        assertThat(read(cluster, follower, written.position()).value().value()).containsExactly("a");
        Flux<Committed<String>> fromJustBefore = cluster.node(follower)
                .committed(written.position().at(written.position().index() - 1));
        assertThat(Told.of(fromJustBefore.next()).after(cluster).value().command())
                .isEqualTo("a");
    }

    @Test
    void aForcedClusterIsAnotherHistoryAlsoWhileItAppliesItsOldLog() {
        VirtualCluster cluster = new VirtualCluster(4, 3).started();
        Position before = Told.of(cluster.node("n1").proposeAt("a"))
                .after(cluster)
                .value()
                .position();
        ClusterSteps.stop(cluster, "n1", "n2", "n3");
        cluster.force("n1", "n1", cluster.log("n1").lastIndex());
        cluster.nodes.clear();
        Told<?> stream = Told.of(cluster.start("n1").committed(before.at(0)).next());
        Told<Positioned<Long>> written = Told.of(cluster.node("n1").proposeAt("b"));
        cluster.pass(Duration.ofSeconds(5));

        assertThat(List.of(
                        stream.error(),
                        read(cluster, "n1", before.at(1_000_000)).error()))
                .allMatch(error -> error instanceof GapException gap && gap.kind() == GapException.Kind.OTHER_HISTORY);
        assertThat(read(cluster, "n1", written.value().position()).value().value())
                .containsExactly("a", "b");
    }

    @Test
    void twoSurvivorsThatAreBothForcedHaveDifferentHistories() {
        VirtualCluster cluster = new VirtualCluster(5, 3).started();
        cluster.pass(Duration.ofSeconds(1));
        ClusterSteps.stop(cluster, "n1", "n2", "n3");
        List<Position> written = new ArrayList<>();
        for (String id : List.of("n1", "n2")) {
            cluster.nodes.values().forEach(node -> Told.of(node.stop()).after(cluster));
            cluster.nodes.clear();
            cluster.force(id, id, cluster.log(id).lastIndex());
            Told<Positioned<Long>> write = Told.of(cluster.start(id).proposeAt("of " + id));
            cluster.pass(Duration.ofSeconds(5));
            written.add(write.value().position());
        }
        Told.of(cluster.node("n2").snapshot()).after(cluster).value();
        ClusterSteps.stop(cluster, "n2");
        cluster.start("n2");
        cluster.pass(Duration.ofSeconds(5));

        assertThat(read(cluster, "n2", written.get(0)).error()).isInstanceOf(GapException.class);
        Position withoutOrigin = new Position(written.get(1).history().substring(0, 10) + "000000", 0);
        for (Position own : List.of(written.get(1), withoutOrigin)) {
            assertThat(read(cluster, "n2", own).value().value()).containsExactly("of n2");
        }
    }

    @Test
    void eachStandaloneNodeHasAHistoryOfItsOwn() {
        Mono<String> history = Mono.usingWhen(
                Mono.fromSupplier(() ->
                        RaftNode.standalone(new VirtualCluster.Journal("alone")).build()),
                node -> node.start()
                        .then(node.ready())
                        .then(node.proposeAt("a"))
                        .map(written -> written.position().history()),
                RaftNode::stop);

        StepVerifier.create(history.repeat(1).distinct())
                .expectNextCount(2)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
    }

    private static Told<Positioned<List<String>>> read(VirtualCluster cluster, String id, Position atLeast) {
        return Told.of(cluster.node(id).readAt(atLeast, () -> List.copyOf(cluster.applied(id))))
                .after(cluster);
    }
}
