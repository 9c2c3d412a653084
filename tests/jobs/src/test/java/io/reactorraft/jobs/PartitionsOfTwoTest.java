package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.harness.Namespaces;
import io.reactorraft.testkit.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two replicas with default settings and their database each have a network namespace, and the ways between them break. */
@FullCampaign
class PartitionsOfTwoTest {
    private static final String DATABASE = "database";
    private static final String KEPT = "kept";

    /** A success within the lease of 7 s would not show that a replica can go on. */
    private static final Duration LEASE = Duration.ofSeconds(7);

    /** What happens to one replica, the victim. */
    private enum Partition {
        /** Neither hears the other, so it is the same for the leader and the follower. */
        APART,
        /** The other replica does not hear the victim, which still hears it. */
        UNHEARD,
        WITHOUT_DATABASE,
        /** The victim reaches neither the other replica nor the database. */
        ALONE
    }

    @TempDir
    Path directory;

    private final Map<Instance, String> places = new HashMap<>();

    @Test
    void theHistoryOfWritesAndLocksIsLinearizable() {
        try (Namespaces machines =
                        new Namespaces(Map.of("one", "10.78.0.1", "two", "10.78.0.2", DATABASE, "10.78.0.3"));
                Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            replicas.database().moveTo(machines, DATABASE);
            for (String name : List.of("one", "two")) {
                places.put(replicas.launch(command -> machines.in(name, command)), name);
            }
            replicas.scaleTo(2);
            String group = replicas.ask(RaftReplica.GROUP);
            replicas.askAll(Clients.BEGIN);

            for (Partition partition : Partition.values()) {
                for (boolean hitsLeader : partition == Partition.APART ? List.of(true) : List.of(true, false)) {
                    endure(partition, hitsLeader, machines, replicas);
                    assertThat(replicas.askAll(RaftReplica.GROUP))
                            .as("the group after %s", partition)
                            .containsOnly(group);
                }
            }

            replicas.askAll(Clients.END);
            check(ClientHistory.of(replicas.running()));
            assertThat(replicas.runs()).map(Run::firing).isSorted().doesNotHaveDuplicates();
        }
    }

    private void endure(Partition partition, boolean hitsLeader, Namespaces machines, Replicas replicas) {
        String what = partition + (hitsLeader ? " of the leader" : " of the follower");
        Instance leader = replicas.find("the leader", each -> Boolean.parseBoolean(each.ask(RaftReplica.LEADS)));
        Instance follower = replicas.find("the follower", each -> !each.equals(leader));
        Instance victim = hitsLeader ? leader : follower;
        Instance other = hitsLeader ? follower : leader;
        if (partition == Partition.ALONE) {
            victim.ask(Clients.KEEP + KEPT);
            victim.awaitYes(Clients.KEEPS + KEPT);
            other.ask(Clients.KEEP + KEPT);
        }

        forEachWay(partition, victim, other, machines::cut);
        long cut = System.nanoTime();
        // While both reach the database, either may win the tie.
        boolean eitherGoesOn = partition == Partition.APART || partition == Partition.UNHEARD;
        awaitSuccesses("during " + what, eitherGoesOn ? replicas.running() : List.of(other), cut + LEASE.toNanos());
        if (partition == Partition.ALONE) {
            other.awaitYes(Clients.KEEPS + KEPT);
        }
        if (partition != Partition.WITHOUT_DATABASE) {
            assertThat(replicas.running())
                    .as("the replicas that went on during %s", what)
                    .filteredOn(each -> ClientHistory.of(List.of(each)).hasSuccessesAfter(cut + LEASE.toNanos()))
                    .hasSize(1);
        }

        forEachWay(partition, victim, other, machines::mend);
        long mended = System.nanoTime();
        replicas.askAll(Clients.LET_GO);
        replicas.running().forEach(each -> awaitSuccesses("after " + what, List.of(each), mended));
        replicas.scaleTo(2);
        System.out.println(
                what + " lasted " + Duration.ofNanos(mended - cut).toMillis() + " ms, and both voted again after "
                        + Duration.ofNanos(System.nanoTime() - mended).toMillis() + " ms.");
    }

    private void forEachWay(Partition partition, Instance victim, Instance other, BiConsumer<String, String> change) {
        String here = Objects.requireNonNull(places.get(victim));
        String there = Objects.requireNonNull(places.get(other));
        List<String> lost = switch (partition) {
            case APART, UNHEARD -> List.of(there);
            case WITHOUT_DATABASE -> List.of(DATABASE);
            case ALONE -> List.of(there, DATABASE);
        };
        for (String place : lost) {
            change.accept(here, place);
            if (partition != Partition.UNHEARD) {
                change.accept(place, here);
            }
        }
    }

    private void awaitSuccesses(String when, List<Instance> instances, long since) {
        Instance.await(
                "successes " + when + " in " + directory,
                () -> System.nanoTime() > since && ClientHistory.of(instances).hasSuccessesAfter(since));
    }

    private static void check(ClientHistory history) {
        for (Verdict<?, ?> verdict : List.of(history.verdictOnMap(), history.verdictOnLocks())) {
            System.out.println(verdict.explanation());
            assertThat(verdict.outcome()).as(verdict.explanation()).isEqualTo(Verdict.Outcome.LINEARIZABLE);
        }
        assertThat(history.withStaleRead().verdictOnMap().outcome()).isEqualTo(Verdict.Outcome.NOT_LINEARIZABLE);
        assertThat(history.withTwoHolders().verdictOnLocks().outcome()).isEqualTo(Verdict.Outcome.NOT_LINEARIZABLE);
    }
}
