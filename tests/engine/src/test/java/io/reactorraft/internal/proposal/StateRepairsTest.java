package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Notes;
import io.reactorraft.PickyCodec;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A state that no member can save raises an alarm and stops ordinary writes, until a command or a release repairs it. */
class StateRepairsTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster(23, 3)
            .config(VirtualCluster.CONFIG.withSnapshotLogBytes(1_000).withSnapshotPause(Duration.ZERO));
    private final Map<String, Notes> machines = new HashMap<>();
    private final Map<String, RaftNode<String, String>> nodes = new HashMap<>();

    private void start(String id, Codec<String> states) {
        Notes machine = new Notes(states);
        machines.put(id, machine);
        nodes.put(id, cluster.create(id, Machines.of(machine)));
        Told.of(node(id).start());
    }

    private void startAll(Codec<String> states) {
        ALL.forEach(id -> start(id, states));
        cluster.pass(Duration.ofSeconds(10));
    }

    /** The second command makes a snapshot due. */
    private void spoil() {
        told(node("n1").propose("secret?")).value();
        told(node("n1").propose("x".repeat(1_000))).value();
    }

    private void stop(String id) {
        Told.of(node(id).stop());
        cluster.pass(Duration.ofSeconds(5));
    }

    private RaftNode<String, String> node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private RaftNode<String, String> member(boolean leads) {
        return ALL.stream()
                .map(this::node)
                .filter(node -> node.status().leadership().leading() == leads)
                .findFirst()
                .orElseThrow();
    }

    private <T> Told<T> told(Mono<T> request) {
        return Told.of(request).after(cluster);
    }

    private void assertRefused(Told<?> write) {
        assertThat(write.error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContainingAll("cannot be saved", PickyCodec.PATH, "only a command that repairs");
    }

    private void assertHealthy() {
        told(member(false).propose("!")).value();
        cluster.pass(Duration.ofSeconds(70));
        assertThat(nodes.values()).allMatch(node -> node.status().alarms().isEmpty());
        assertThat(machines.values()).allMatch(machine -> machine.state().matches("secret\\??x{1000}!"));
        told(member(true).snapshot()).value();
    }

    @Test
    void theFirstFailureRaisesTheAlarmWithThePath() {
        PickyCodec states = new PickyCodec();
        startAll(states);
        told(node("n1").propose("?")).value();
        states.encoded.set(0);
        assertThat(told(node("n1").snapshot()).error()).hasMessageContaining(PickyCodec.PATH);

        cluster.pass(Duration.ofMillis(500));
        assertThat(states.encoded).hasValue(1);
        assertThat(node("n1").status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.SNAPSHOTS_FAIL);
            assertThat(alarm.message()).contains(PickyCodec.PATH);
        });

        told(node("n1").propose("repair")).value();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(node("n1").status().alarms()).as("though no snapshot is due").isEmpty();
    }

    @Test
    void anotherStateMachineRaisesTheAlarmAtOnceAndKeepsWriting() {
        VirtualCluster plain = new VirtualCluster(24, 1).started();
        Told.of(plain.node("n1").propose("a")).after(plain).value();
        plain.machine("n1").failToCapture(new LossyValueException(PickyCodec.PATH, null));
        Told.of(plain.node("n1").snapshot()).after(plain).error();
        plain.pass(Duration.ofMillis(500));

        assertThat(plain.node("n1").status().alarms())
                .singleElement()
                .matches(alarm -> alarm.message().contains(PickyCodec.PATH));
        Told.of(plain.node("n1").propose("b")).after(plain).value();
    }

    @Test
    void noKindOfWriteMakesTheLogGrow() {
        startAll(new PickyCodec());
        var session = told(member(false).session()).value();
        spoil();
        cluster.pass(Duration.ofSeconds(5));
        long last = cluster.log("n1").lastIndex();

        ALL.forEach(id -> assertRefused(told(node(id).propose("more"))));
        assertRefused(told(session.propose("more")));
        Told<Void> stream =
                Told.of(member(false).proposeAll(Flux.just("a", "b")).then());
        cluster.pass(VirtualCluster.CONFIG.requestTimeout().plusSeconds(2));
        assertRefused(stream);
        assertThat(cluster.log("n1").lastIndex()).isEqualTo(last);
        assertThat(told(member(false).read(() -> "reads continue")).failed()).isFalse();
    }

    @Test
    void aCommandRepairsTheStateAlsoAfterARestart() {
        startAll(new PickyCodec());
        spoil();
        ALL.forEach(this::stop);
        startAll(new PickyCodec());
        assertRefused(told(member(false).propose("more")));

        told(member(false).propose("repair")).value();
        assertHealthy();
    }

    @Test
    void aReleaseRepairsTheState() {
        startAll(new PickyCodec());
        spoil();
        for (String id : ALL) {
            stop(id);
            start(id, Codec.utf8());
            cluster.pass(Duration.ofSeconds(5));
        }

        assertHealthy();
    }

    @Test
    void aNewMemberBeginsWithTheLastGoodSnapshot() {
        cluster.config(VirtualCluster.CONFIG
                .withSnapshotLogBytes(1_000)
                .withSnapshotPause(Duration.ZERO)
                .withKeepEntries(0));
        startAll(new PickyCodec());
        for (int i = 0; i < 3; i++) {
            told(node("n1").propose("")).value();
            ALL.forEach(id -> told(node(id).snapshot()).value());
        }
        spoil();
        assertThat(cluster.log("n1").firstIndex()).isGreaterThan(2);

        cluster.prepareToJoin("n4", "host1:7000");
        start("n4", new PickyCodec());
        cluster.pass(Duration.ofSeconds(20));
        told(node("n4").propose("repair")).value();
        assertHealthy();
    }

    @Test
    void theFailureOfAnotherCodecIsNotQuoted() {
        startAll(Codec.of(Codec.utf8()::encode, bytes -> {
            String text = Codec.utf8().decode(bytes);
            if (text.contains("?")) {
                throw new IllegalStateException(text);
            }
            return text;
        }));
        spoil();

        assertThat(told(member(false).propose("more")).error())
                .hasMessageContaining("cannot be saved: java.lang.IllegalStateException")
                .hasMessageNotContaining("secret");
        told(member(false).propose("repair")).value();
        assertHealthy();
    }

    @Test
    void ordinaryWritesDoNotCrowdOutTheRepairOfALargeState() {
        VirtualCluster one = new VirtualCluster(25, 1);
        PickyCodec picky = new PickyCodec();
        Codec<String> slow = Codec.of(
                text -> {
                    one.standStill("n1", VirtualCluster.CONFIG.heartbeatInterval());
                    return picky.encode(text);
                },
                picky::decode);
        Codec<Object> commands = Codec.of(command -> Codec.utf8().encode(command.toString()), bytes -> {
            String text = Codec.utf8().decode(bytes);
            return text.equals("0") ? (Object) 0 : text;
        });
        // Its first state is too large for the early checks.
        RaftNode<Object, String> node = one.create(
                "n1",
                Machines.of(PureMachine.of(
                        "x".repeat(20_000),
                        slow,
                        commands,
                        Codec.utf8(),
                        (text, entry) ->
                                new Step<>(entry.command() instanceof Integer ? "" : text + entry.command(), "done"))));
        Told.of(node.start());
        one.pass(Duration.ofSeconds(5));
        Told.of(node.propose("?")).after(one).value();
        Told.of(node.snapshot()).after(one).error();
        picky.encoded.set(0);

        List<Told<Applied<String>>> writes = new ArrayList<>();
        one.time.schedule(
                () -> Stream.<Object>concat(Stream.generate(() -> "more").limit(100), Stream.of(0))
                        .forEach(command -> writes.add(Told.of(node.propose(command)))));
        one.pass(Duration.ofMillis(100));

        writes.subList(0, 100).forEach(this::assertRefused);
        writes.get(100).value();
        assertThat(picky.encoded).hasValueLessThan(5);
    }
}
