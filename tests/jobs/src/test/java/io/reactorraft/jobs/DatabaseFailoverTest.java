package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.harness.Namespaces;
import io.reactorraft.testkit.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two replicas with default settings run in two {@link Zones}. The zones split, PostgreSQL fails over to its streaming standby, and later
 * the zones reach each other again. No term has two leaders, no fencing token repeats, and the near replica rejoins by itself.
 *
 * <p>With an asynchronous standby, the near replica continues alone until the primary crashes, and the standby never hears of that. The
 * writes of that time are lost, its firings may run again, and its holders may overlap with the next ones.
 *
 * <p>CI's sample runs one round with an asynchronous standby. The full tier varies the leader's zone and the delay, and
 * also checks that a synchronous standby loses no write.
 */
@Tag("campaign")
class DatabaseFailoverTest {
    /** The promise holds for a failover that takes more than an election timeout and 3 s. */
    private static final int SHORT_SECONDS = 6;

    /** The lease has run out by then. */
    private static final int LONG_SECONDS = 15;

    @TempDir
    Path directory;

    /**
     * What a replica has been given so far.
     *
     * @param terms one for each time that the replica began to lead
     */
    private record Grants(List<Long> terms, List<Long> ofLocks, List<Long> ofRuns) {
        static Grants of(Instance replica) {
            return new Grants(
                    replica.said(RaftReplica.LEADS_IN).stream()
                            .map(Long::valueOf)
                            .toList(),
                    replica.said(Clients.HOLD).stream()
                            .map(line -> ClientHistory.Hold.parse(0, line).fence())
                            .toList(),
                    Run.of(replica).map(Run::token).toList());
        }

        Grants since(Grants earlier) {
            return new Grants(
                    terms.subList(earlier.terms.size(), terms.size()),
                    ofLocks.subList(earlier.ofLocks.size(), ofLocks.size()),
                    ofRuns.subList(earlier.ofRuns.size(), ofRuns.size()));
        }

        Grants and(Grants other) {
            return new Grants(both(terms, other.terms), both(ofLocks, other.ofLocks), both(ofRuns, other.ofRuns));
        }

        List<Long> tokens() {
            return both(ofLocks, ofRuns);
        }

        private static List<Long> both(List<Long> one, List<Long> other) {
            return Stream.concat(one.stream(), other.stream()).toList();
        }
    }

    static Stream<Arguments> rounds() {
        return Campaigns.areFull()
                ? Stream.of(SHORT_SECONDS, LONG_SECONDS)
                        .flatMap(seconds -> Stream.of(Arguments.of(false, seconds), Arguments.of(true, seconds)))
                : Stream.of(Arguments.of(false, SHORT_SECONDS));
    }

    @ParameterizedTest(name = "the leader is near the primary: {0}, and the failover comes after {1} s")
    @MethodSource("rounds")
    void aStandbyThatLacksTheTieBreakRepeatsNoTermAndNoToken(boolean nearLeads, int seconds) {
        try (Namespaces machines = Zones.machines();
                Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            Zones zones = new Zones(machines, replicas, false, nearLeads);
            String kept = beginWork(replicas);

            zones.split();
            long split = System.currentTimeMillis();
            awaitWork("alone", zones.near());
            zones.near().ask(RaftReplica.WRITE);
            Instance.passUntil(split + Duration.ofSeconds(seconds).toMillis());
            Grants beforeTheFailover = Grants.of(zones.far());
            failOver(zones, split);
            assertTheFarReplicaIsAboveAllEarlierGrants(zones, beforeTheFailover);
            assertThat(zones.far().ask(RaftReplica.READ))
                    .as("the last write before the split, and not the write that the near replica made alone")
                    .isEqualTo(kept);

            heal(zones, replicas);
        }
    }

    /** The primary acknowledges no write without its standby, so the near replica cannot continue alone. */
    @FullCampaign
    @ParameterizedTest(name = "the leader is near the primary: {0}")
    @ValueSource(booleans = {false, true})
    void aSynchronousStandbyAlsoLosesNoWriteAndRepeatsNoFiring(boolean nearLeads) {
        try (Namespaces machines = Zones.machines();
                Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            Zones zones = new Zones(machines, replicas, true, nearLeads);
            replicas.askAll(Ledger.BEGIN);
            beginWork(replicas);

            zones.split();
            long split = System.currentTimeMillis();
            Instance.passUntil(split + Duration.ofSeconds(SHORT_SECONDS).toMillis());
            failOver(zones, split);
            heal(zones, replicas);

            assertThat(replicas.askAll(Ledger.LACKS + " " + String.join(",", replicas.acknowledged())))
                    .as("the acknowledged writes that each replica lacks")
                    .containsOnly("");
            assertThat(replicas.runs()).map(Run::firing).isSorted().doesNotHaveDuplicates();
            Verdict<?, ?> locks = ClientHistory.of(replicas.running()).verdictOnLocks();
            assertThat(locks.outcome()).as(locks.explanation()).isEqualTo(Verdict.Outcome.LINEARIZABLE);
        }
    }

    /** Answers the last write before the split. Two runs take several renewals, so the standby has a record that names both voters. */
    private String beginWork(Replicas replicas) {
        replicas.askAll(Clients.BEGIN);
        replicas.running().forEach(each -> awaitSuccesses("at first", each));
        replicas.awaitRuns(2);
        return replicas.ask(RaftReplica.WRITE);
    }

    /** Returns when the far replica works again. */
    private void failOver(Zones zones, long split) {
        zones.failOver();
        long promoted = System.currentTimeMillis();
        awaitWork("after the failover", zones.far());
        System.out.printf(
                "The standby was promoted %d ms after the split, and the far replica worked %d ms later.%n",
                promoted - split, System.currentTimeMillis() - promoted);
    }

    private static void assertTheFarReplicaIsAboveAllEarlierGrants(Zones zones, Grants beforeTheFailover) {
        Grants earlier = Grants.of(zones.near()).and(beforeTheFailover);
        Grants later = Grants.of(zones.far()).since(beforeTheFailover);
        assertSoftly(softly -> {
            checkNothingRepeats(softly, zones);
            softly.assertThat(later.terms().stream().min(Long::compare).orElse(0L))
                    .as("the lowest term in which the far replica began to lead after the failover, or 0")
                    .isGreaterThan(Collections.max(earlier.terms()));
            softly.assertThat(Collections.min(later.tokens()))
                    .as("the far replica's lowest token after the failover")
                    .isGreaterThan(Collections.max(earlier.tokens()));
        });
    }

    private void heal(Zones zones, Replicas replicas) {
        String note = zones.far().ask(RaftReplica.WRITE);
        zones.heal();
        long healed = System.currentTimeMillis();
        awaitSuccesses("after the link has healed", zones.near());
        replicas.scaleTo(2);
        System.out.printf(
                "Both replicas voted again %d ms after the link healed.%n", System.currentTimeMillis() - healed);

        assertThat(replicas.askAll(RaftReplica.GROUP)).containsOnly(zones.far().ask(RaftReplica.GROUP));
        assertThat(replicas.askAll(RaftReplica.READ)).containsOnly(note);
        assertThat(replicas.askAll(RaftReplica.LEADS)).containsExactlyInAnyOrder("true", "false");
        replicas.awaitRuns(2);
        replicas.askAll(Clients.END);
        assertSoftly(softly -> checkNothingRepeats(softly, zones));
    }

    private static void checkNothingRepeats(SoftAssertions softly, Zones zones) {
        Grants near = Grants.of(zones.near());
        Grants far = Grants.of(zones.far());
        softly.assertThat(near.terms().stream().filter(far.terms()::contains).distinct())
                .as("the terms in which both replicas have led")
                .isEmpty();
        Set<Long> seen = new HashSet<>();
        softly.assertThat(near.and(far).tokens().stream().filter(token -> !seen.add(token)))
                .as("the tokens that were given twice")
                .isEmpty();
    }

    /** Until the replica has written, read, held a lock and run the job. */
    private void awaitWork(String when, Instance replica) {
        long now = System.currentTimeMillis();
        awaitSuccesses(when, replica);
        Instance.await(
                "a run " + when + " in " + replica.log(), () -> Run.of(replica).anyMatch(run -> run.began() > now));
    }

    private void awaitSuccesses(String when, Instance replica) {
        long now = System.nanoTime();
        Instance.await(
                "successes " + when + " in " + replica.log(),
                () -> ClientHistory.of(List.of(replica)).hasSuccessesAfter(now));
    }
}
