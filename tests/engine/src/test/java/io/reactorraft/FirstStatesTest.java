package io.reactorraft;

import static io.reactorraft.ClusterSteps.stop;
import static io.reactorraft.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.state.ElectionOnly;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.spi.StartRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** State machines that keep their state in files: each node gets new objects, which find what the last ones have left. */
class FirstStatesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster(7, 3);
    private final Map<String, List<String>> files = new HashMap<>();
    private final List<String> restores = new ArrayList<>();
    private Consumer<OnDisk> flaw = machine -> {};
    private boolean hasPart;

    private class OnDisk implements StateMachine<String, Long> {
        private final String name;
        private final List<String> file;
        private Flux<ByteBuffer> afterSnapshot = Flux.empty();
        private Mono<Void> beforeRestore = Mono.empty();
        private boolean ignoresEmptySnapshots;

        OnDisk(String name) {
            this.name = name;
            this.file = file(name);
            flaw.accept(this);
        }

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<String> entry) {
            file.add(entry.command());
            if (entry.command().equals("half")) {
                throw new IllegalStateException("half way");
            }
            return (long) file.size();
        }

        @Override
        public void begunAnew(int version) {
            file.add("anew");
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.fromIterable(List.copyOf(file))
                    .map(Codec.utf8()::encode)
                    .concatWith(afterSnapshot);
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            restores.add(name);
            return beforeRestore
                    .then(snapshot.map(Codec.utf8()::decode).collectList())
                    .filter(lines -> !lines.isEmpty() || !ignoresEmptySnapshots)
                    .doOnNext(lines -> {
                        file.clear();
                        file.addAll(lines);
                    })
                    .then();
        }
    }

    private final class Locks extends OnDisk {
        Locks(String id) {
            super(id + " locks");
        }
    }

    private List<String> file(String name) {
        return files.computeIfAbsent(name, any -> new ArrayList<>());
    }

    private Told<Void> start(String id) {
        Map<String, StateMachine<?, ?>> parts = hasPart ? Map.of("locks", new Locks(id)) : Map.of();
        RaftNode<String, Long> node = cluster.create(id, new Machines<>(new OnDisk(id), parts));
        cluster.nodes.put(id, node);
        return Told.of(node.start());
    }

    private List<String> startAndWrite() {
        ALL.forEach(this::start);
        cluster.pass(SECOND.multipliedBy(3));
        List<String> written = write(cluster, cluster.leader(), 0, 5);
        cluster.pass(SECOND);
        return written;
    }

    private Told<Void> tryToRestart(String id) {
        stop(cluster, id);
        Told<Void> started = start(id);
        cluster.pass(SECOND.multipliedBy(5));
        return started;
    }

    private void restart(String id) {
        stop(cluster, id);
        catchUp(id);
    }

    /** A node that does not come up leaves its files as they were, which would pass for the right state. */
    private void catchUp(String id) {
        start(id);
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(Told.of(cluster.node(id).readIndex(Consistency.LINEARIZABLE))
                        .after(cluster)
                        .value())
                .isPositive();
    }

    private static StartRefusedException refusal(Told<Void> started) {
        assertThat(started.error()).hasCauseInstanceOf(StartRefusedException.class);
        return (StartRefusedException) Objects.requireNonNull(started.error().getCause());
    }

    @Test
    void eachRestartAppliesTheLogOnce() {
        List<String> written = startAndWrite();
        restart("n3");
        assertThat(file("n3")).isEqualTo(written);

        cluster.kill("n3");
        catchUp("n3");
        assertThat(file("n3")).isEqualTo(written);
    }

    @Test
    void whatTheStateMachineBeganWithComesBack() {
        ALL.forEach(id -> file(id).add("schema"));
        startAndWrite();
        restart("n3");
        assertThat(file("n3")).startsWith("schema", "w0").isEqualTo(file("n1"));
    }

    @Test
    void aStateMachineThatHoldsItsFirstStateIsNotAskedToRestoreIt() {
        List<String> written = startAndWrite();
        stop(cluster, "n3");
        file("n3").clear();
        catchUp("n3");
        assertThat(file("n3")).isEqualTo(written);
        assertThat(restores).isEmpty();
    }

    @Test
    void aSnapshotTakesThePlaceOfTheFirstStateUnlessItIsDamaged() {
        List<String> written = startAndWrite();
        Told.of(cluster.node("n3").snapshot()).after(cluster).value();
        restart("n3");
        assertThat(restores).containsExactly("n3");

        cluster.snapshots("n3").damageAll();
        restart("n3");
        assertThat(file("n3")).isEqualTo(written);
    }

    @Test
    @Tag("slow")
    void aCrashAtAnyMomentOfTheFirstStartLeavesAFirstStateOrNoCommand() {
        for (int millis = 0; millis < 60; millis += 2) {
            files.clear();
            cluster.list("n1");
            cluster.giveDisk("n1", new MemoryLog(cluster.time, "n1"));
            cluster.snapshots("n1")
                    .savesFirstStateAfter(
                            Mono.delay(Duration.ofMillis(20), cluster.time).then());
            start("n1");
            Told.of(cluster.node("n1").ready().then(cluster.node("n1").propose("early")));
            cluster.pass(Duration.ofMillis(millis));
            cluster.kill("n1");
            files.put("n1", new ArrayList<>(file("n1"))); // the dead process writes to no file any more
            start("n1");
            cluster.pass(SECOND.multipliedBy(3));
            write(cluster, "n1", 0, 1);
            List<String> before = List.copyOf(file("n1"));
            restart("n1");
            assertThat(file("n1"))
                    .as("killed after %d ms", millis)
                    .isEqualTo(before)
                    .doesNotHaveDuplicates();
            stop(cluster, "n1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartThatWasAddedLaterHasAFirstStateOfItsOwn(boolean afterSnapshot) {
        cluster.network.askPeers();
        List<String> written = startAndWrite();
        if (afterSnapshot) {
            ALL.forEach(
                    id -> Told.of(cluster.node(id).snapshot()).after(cluster).value());
        }
        hasPart = true;
        ALL.forEach(this::restart);
        Told<Applied<Long>> locked =
                Told.of(cluster.node("n1").part(Locks.class).propose("lock"));
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(locked.value().result()).isEqualTo(1);
        assertThat(file("n3 locks")).containsExactly("lock");

        restart("n3");
        assertThat(file("n3 locks")).containsExactly("lock");
        assertThat(file("n3")).isEqualTo(written);
    }

    @Test
    void aStateMachineThatIsAddedToAGroupThatOnlyElectedLeadersAppliesTheLogOnce() {
        ALL.forEach(id -> cluster.electOnly(id, true));
        cluster.started().pass(SECOND);
        ALL.forEach(id -> Told.of(cluster.node(id).snapshot()).after(cluster).value());
        ALL.forEach(this::restart);
        List<String> written = write(cluster, cluster.leader(), 0, 3);

        restart("n3");
        assertThat(file("n3")).isEqualTo(written);
    }

    @Test
    void aNodeWithoutAStateMachineSavesNothing() {
        cluster.snapshots("n1").savesFirstStateAfter(Mono.never());
        Told<Void> started =
                Told.of(cluster.create("n1", Machines.of(new ElectionOnly())).start());
        assertThat(started.after(cluster).done()).isTrue();
    }

    @Test
    void aMemberThatJoinedAppliesTheLogOnce() {
        List<String> written = startAndWrite();
        cluster.join("n4", "host1:7000");
        cluster.pass(SECOND.multipliedBy(5));
        file("n4").addAll(cluster.applied("n4"));

        restart("n4");
        assertThat(file("n4")).isEqualTo(written);
    }

    @Test
    void aSkipAfterARestartGoesBackToTheFirstState() {
        List<String> written = startAndWrite();
        Told.of(cluster.node(cluster.leader()).propose("half")).after(cluster);
        assertThat(tryToRestart("n3").done()).isTrue();
        ClusterSteps.skipWhereHalted(cluster);
        cluster.pass(SECOND.multipliedBy(5));
        ALL.forEach(id -> assertThat(file(id)).as(id).isEqualTo(written));
    }

    @Test
    void aSurvivorThatGoesOnAloneAppliesTheLogOnce() {
        List<String> written = startAndWrite();
        written.add("anew");
        stop(cluster, "n1", "n2", "n3");
        cluster.force("n1", "n1", cluster.log("n1").lastIndex());
        catchUp("n1");
        assertThat(file("n1")).isEqualTo(written);
        restart("n1");
        assertThat(file("n1")).isEqualTo(written);
    }

    @Test
    void aGroupFromAnEmptyBackupAppliesTheLogOnce() {
        flaw = machine -> machine.ignoresEmptySnapshots = true;
        ALL.forEach(id -> file(id).add("schema"));
        ALL.forEach(id -> Told.of(RaftNode.builder(id, new OnDisk(id))
                        .dataDir(Path.of("simulated", id))
                        .clusterId("simulated")
                        .members(IntStream.rangeClosed(1, 3)
                                .mapToObj(i -> cluster.member("n" + i))
                                .toList())
                        .logStore(cluster.log(id))
                        .snapshotStore(cluster.snapshots(id))
                        .found(Flux.empty()))
                .after(cluster));
        startAndWrite();
        restart("n3");
        assertThat(file("n3")).startsWith("schema", "anew", "w0").isEqualTo(file("n1"));
    }

    @Test
    void aDirectoryWithCommandsAndWithoutAFirstStateStartsWithWhatTheStateMachineHolds() {
        cluster.snapshots("n3").keepsFirstStates(false); // as in release 0.5
        List<String> written = startAndWrite();
        cluster.snapshots("n3").keepsFirstStates(true);
        restart("n3");
        assertThat(file("n3")).hasSize(2 * written.size());

        stop(cluster, "n3");
        file("n3").clear(); // the last start must not have taken the used state for the first one
        catchUp("n3");
        assertThat(file("n3")).isEqualTo(written);
        assertThat(restores).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateMachineWhoseSnapshotFailsOrHangsIsRefusedBeforeItTakesAnything(boolean hangs) {
        flaw = machine -> machine.afterSnapshot = hangs ? Flux.never() : Flux.error(new IOException());
        Told<Void> started = start("n1");
        cluster.pass(VirtualCluster.CONFIG.slowApply().plus(SECOND));

        assertThat(refusal(started).kind()).isEqualTo(StartRefusedException.Kind.STATE_MACHINE);
        assertThat(refusal(started))
                .hasMessageContainingAll("first state of the state machine", "snapshot() must also work");
        assertThat(cluster.log("n1").lastIndex()).isZero();
    }

    @Test
    void aSkipWorksWithAStoreThatKeepsNoFirstStates() {
        ALL.forEach(id -> cluster.snapshots(id).keepsFirstStates(false));
        flaw = machine -> machine.ignoresEmptySnapshots = true;
        ALL.forEach(id -> file(id).add("schema"));
        startAndWrite();
        List<String> before = List.copyOf(file("n1"));
        Told.of(cluster.node(cluster.leader()).propose("half")).after(cluster);
        cluster.pass(SECOND.multipliedBy(2));

        ClusterSteps.skipWhereHalted(cluster);
        cluster.pass(SECOND.multipliedBy(5));

        ALL.forEach(id -> assertThat(file(id)).as(id).isEqualTo(before));
    }

    @Test
    void aNewDirectoryThatTakesNoFirstStateIsRefused() {
        cluster.snapshots("n1").savesFirstStateAfter(Mono.error(new IOException("no space left")));
        Told<Void> started = start("n1");
        cluster.pass(SECOND);
        assertThat(refusal(started).kind()).isEqualTo(StartRefusedException.Kind.UNWRITABLE);
        assertThat(cluster.log("n1").lastIndex()).isZero();
    }

    @Test
    void aStartIsRefusedIfTheStateMachineCannotGoBack() {
        List<String> written = startAndWrite();
        flaw = machine -> machine.beforeRestore = Mono.error(new UnsupportedOperationException());
        assertThat(refusal(tryToRestart("n3")).kind()).isEqualTo(StartRefusedException.Kind.STATE_MACHINE);
        assertThat(file("n3")).isEqualTo(written);
    }

    @Test
    void aStartIsRefusedIfTheFirstStateIsDamaged() {
        startAndWrite();
        cluster.snapshots("n3").endsFirstStateWith(Mono.error(new IOException("a frame is damaged")));
        StartRefusedException refused = refusal(tryToRestart("n3"));
        assertThat(refused.kind()).isEqualTo(StartRefusedException.Kind.DAMAGED);
        assertThat(refused).hasMessageContaining("a frame is damaged");
    }
}
