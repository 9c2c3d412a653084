package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.table.TableHost;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** Three members with default settings compare their coordination, in virtual time. They have a row, an entry, a lock and a job. */
class DifferingStateTest {
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(id -> Member.voter(id, id + ":7000"))
            .toList();

    /** The interval of the comparisons, and two heartbeats for the request and its answer. */
    private static final int ROUND_SECONDS = 75;

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final List<Instance> instances = MEMBERS.stream().map(Instance::new).toList();

    /** Each changes one thing in the state of one member, beside the log. */
    enum Damage {
        ROW {
            @Override
            void plant(CoordinationState state) {
                changeLastValue(state.rows().keys());
            }
        },
        ENTRY {
            @Override
            void plant(CoordinationState state) {
                changeLastValue(state.keys());
            }
        },
        LOCK {
            @Override
            void plant(CoordinationState state) {
                assertThat(state.names(Kind.LOCK).all().pollFirstEntry()).isNotNull();
            }
        },
        JOB {
            @Override
            void plant(CoordinationState state) {
                StoredJob job = state.jobs().all().firstEntry().getValue();
                state.jobs().restore(job.toBuilder().setNext(job.getNext() + 1).build());
            }
        };

        abstract void plant(CoordinationState state);

        private static void changeLastValue(KeyTable keys) {
            StoreView.Entry entry = keys.tree().under(ByteString.EMPTY).toList().getLast();
            keys.restore(
                    entry.key(),
                    new Versioned(
                            ByteString.copyFromUtf8("other"), entry.value().revision()));
        }
    }

    private final class Instance {
        final CoordinationState state = new CoordinationState();
        final RaftNode<Void, Void> node;
        final LocalCoordination coordination;
        final Tables tables;

        Instance(Member self) {
            SimulatedProcess process = world.newProcess(self.address(), 0);
            InMemoryDisk disk = process.newDisk();
            node = VirtualNode.create(
                    new VirtualNode.Place(
                            self,
                            MEMBERS,
                            List.of(),
                            RaftConfig.defaults(),
                            process.newTransport(),
                            new InMemoryLogStore(disk),
                            new InMemorySnapshotStore(disk)),
                    VirtualNode.electionOnly(),
                    Map.of("coordination", state),
                    new VirtualNode.Clockwork(
                            process.newThread(),
                            process.newThread(),
                            process.newThread(),
                            process.wallClock(),
                            process::nanoTime,
                            process.nextSeed()));
            Workers workers =
                    new Workers(process.newThread(), process.newThread(), process.newThread(), process::nanoTime);
            coordination = (LocalCoordination) Wiring.start(new PartGroup(node), workers, Limits.DEFAULT_SESSION_TIME);
            tables = coordination.tables(
                    TableSettings.DEFAULTS, TableHost.NONE, process.newThread(), process.newThread());
            node.start().subscribe(null, DifferingStateTest.this::fail);
        }

        OutcomeChecks.Compared compared() {
            return ((LocalNode<?, ?>) node).applier().application().checks().compared();
        }
    }

    @BeforeEach
    void useEverything() {
        pass(10);
        Instance first = instances.getFirst();
        Table<String, String> names = first.tables.table("names", String.class, String.class);
        first.tables.execute(tx -> tx.put(names, "a", "1")).subscribe(null, this::fail);
        first.coordination.map("shared", Codec.utf8()).put("b", "2").subscribe(null, this::fail);
        first.coordination.lock("stock").hold(Mono.never()).subscribe(null, this::fail);
        Schedule daily = Schedule.fixedRate(Duration.ofDays(1), Duration.ofDays(1));
        first.coordination.schedule(Job.of("report", daily), _ -> Mono.empty()).subscribe(null, this::fail);
        pass(10);
    }

    @ParameterizedTest
    @Tag("slow")
    @EnumSource
    void aMemberWhoseStateDiffersRaisesTheAlarmAlone(Damage damage) {
        Instance damaged = follower();

        damage.plant(damaged.state);
        pass(ROUND_SECONDS);

        assertThat(instances)
                .filteredOn(each -> !each.node.status().alarms().isEmpty())
                .containsExactly(damaged);
        assertThat(damaged.node.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.STATE_DIFFERS);
            assertThat(alarm.message()).contains("'coordination'").doesNotContain("apply()");
        });
    }

    @Test
    void anIdleGroupComparesItsStatesInTheChecksOfItsHeartbeats() {
        Instance follower = follower();
        OutcomeChecks.Compared before = follower.compared();
        long entriesBefore = follower.node.status().appliedIndex();
        long beatsBefore = beats(follower);

        pass(2 * ROUND_SECONDS);

        OutcomeChecks.Compared after = follower.compared();
        assertThat(after.hashes() - before.hashes()).isGreaterThanOrEqualTo(2);
        assertThat(instances)
                .allSatisfy(each -> assertThat(each.node.status().alarms()).isEmpty());
        assertThat(follower.node.status().appliedIndex() - entriesBefore)
                .as("only heartbeats, and checks that cover commands")
                .isEqualTo(beats(follower) - beatsBefore + after.checks() - before.checks());
    }

    @Test
    void aCapturedHashIsThatOfItsMoment() {
        CoordinationState state = follower().state;
        long hash = state.hash();
        LongSupplier captured = state.captureHash();

        Stream.of(Damage.values()).forEach(damage -> damage.plant(state));

        assertThat(captured.getAsLong()).isEqualTo(hash).isNotEqualTo(state.hash());
    }

    private static long beats(Instance instance) {
        return instance.state.sessions().values().stream()
                .mapToLong(OwnerSession::beat)
                .sum();
    }

    private Instance follower() {
        return instances.stream()
                .filter(each -> !each.node.status().leadership().leading())
                .findFirst()
                .orElseThrow();
    }

    private void pass(long seconds) {
        long limit = world.now() + TimeUnit.SECONDS.toNanos(seconds);
        boolean goesOn = true;
        while (goesOn) {
            goesOn = world.step(limit);
        }
        assertThat(world.report(1).violation()).isNull();
    }

    private void fail(Throwable error) {
        world.violation(error.toString());
    }
}
