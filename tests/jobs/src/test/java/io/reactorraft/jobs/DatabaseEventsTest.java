package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.GroupBegan;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A group in a real database goes through each {@link Event} without an operator. {@link EventsBenchmark} measures the pauses. */
@FullCampaign
class DatabaseEventsTest {
    private static final Set<Event> OWNER_LIVES = Set.of(
            Event.FOLLOWER_STUCK,
            Event.FOLLOWER_OF_TWO_KILLED,
            Event.FOLLOWER_OF_TWO_VANISHED,
            Event.POOLS_EXHAUSTED,
            Event.ALL_STOPPED,
            Event.DATABASE_AWAY);

    @TempDir
    Path directory;

    @Test
    void jobsOutlastTheLeaderOfTwoAllInstancesAndTheLeaderOfThree() {
        goThrough(Setup.POSTGRES_JDBC, Event.LEADER_OF_TWO_KILLED, Event.ALL_STOPPED, Event.LEADER_KILLED);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES_JDBC", "MARIADB_R2DBC"})
    void jobsOutlastEachEvent(Setup setup) {
        goThrough(
                setup,
                Stream.of(Event.values())
                        .filter(event -> event != Event.FIRST_START)
                        .toArray(Event[]::new));
    }

    private void goThrough(Setup setup, Event... events) {
        try (Replicas replicas = new Replicas(setup, directory, Java.quick())) {
            for (Event event : events) {
                check(event, replicas);
            }
        }
    }

    private static void check(Event event, Replicas replicas) {
        event.prepare(replicas);
        String group = replicas.ask(RaftReplica.GROUP);
        Outcome.Counts before = counts(replicas);
        Optional<GroupBegan.Origin> origin = nextOrigin(event);
        String note = write(replicas);

        Outcome outcome = event.happen(replicas);

        Outcome.Counts after = counts(replicas);
        System.out.println(event + ": " + outcome + ", in all " + after);
        assertThat(replicas.askAll(RaftReplica.READ))
                .as("the state after %s", event)
                .containsOnly(note);
        if (origin.isEmpty()) {
            assertThat(replicas.askAll(RaftReplica.GROUP))
                    .as("the group after %s", event)
                    .containsOnly(group);
        } else {
            assertThat(replicas.ask(RaftReplica.GROUP))
                    .as("the group after %s", event)
                    .isNotEqualTo(group);
            assertThat(replicas.ask(RaftReplica.ORIGIN)).isEqualTo(origin.get().name());
        }
        checkFirings(event, outcome, after.minus(before));
        assertThat(after.unknown()).as("unknown firings").isZero();
        assertThat(after.otherwiseLost())
                .as("failed, missed and skipped firings")
                .isZero();
        assertThat(replicas.runs().stream().map(Run::firing).toList())
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(replicas.runs().stream().map(Run::token).toList()).isSorted().doesNotHaveDuplicates();
    }

    private static void checkFirings(Event event, Outcome outcome, Outcome.Counts counted) {
        assertThat(counted.merged() + counted.brokenOff())
                .as("firings of %s that the group reports", event)
                .isGreaterThanOrEqualTo(outcome.lost());
        // On a busy machine, any crash may meet an open run.
        assertThat(counted.brokenOff())
                .as("runs that %s broke off", event)
                .isBetween(event == Event.LEADER_KILLED_IN_RUN ? 1L : 0L, OWNER_LIVES.contains(event) ? 0L : 1L);
        if (event == Event.FOLLOWER_STUCK || event == Event.POOLS_EXHAUSTED) {
            assertThat(outcome.lost()).as("firings of %s without a run", event).isZero();
        }
    }

    /** Empty if the group goes on. */
    private static Optional<GroupBegan.Origin> nextOrigin(Event event) {
        return switch (event) {
            case ALL_STOPPED, ALL_KILLED, ALL_VANISHED, ONLY_INSTANCE_CRASHED_A_MINUTE_AGO ->
                Optional.of(GroupBegan.Origin.SAVED);
            default -> Optional.empty();
        };
    }

    /** Writes a value into the map, and waits until all instances have it. */
    private static String write(Replicas replicas) {
        String note = replicas.ask(RaftReplica.WRITE);
        assertThat(replicas.askAll(RaftReplica.READ)).containsOnly(note);
        return note;
    }

    private static Outcome.Counts counts(Replicas replicas) {
        return Outcome.Counts.parse(replicas.ask(RaftReplica.COUNTS));
    }
}
