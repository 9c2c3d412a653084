package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.List;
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
    /** The interval of the comparisons, and two heartbeats for the request and its answer. */
    private static final int ROUND_SECONDS = 75;

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final List<VirtualMember> instances = VirtualMember.three(world, this::fail, _ -> Rules.LATEST_VERSION);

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

    @BeforeEach
    void useEverything() {
        pass(10);
        VirtualMember first = instances.getFirst();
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
        VirtualMember damaged = follower();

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
        VirtualMember follower = follower();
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

    private static long beats(VirtualMember instance) {
        return instance.state.sessions().values().stream()
                .mapToLong(OwnerSession::beat)
                .sum();
    }

    private VirtualMember follower() {
        return instances.stream()
                .filter(each -> !each.node.status().leadership().leading())
                .findFirst()
                .orElseThrow();
    }

    private void pass(long seconds) {
        VirtualMember.pass(world, seconds);
    }

    private void fail(Throwable error) {
        world.violation(error.toString());
    }
}
