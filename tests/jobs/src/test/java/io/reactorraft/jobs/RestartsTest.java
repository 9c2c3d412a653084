package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planned restarts lose no firing, though the firings queue for one thread. */
@Tag("campaign")
class RestartsTest {
    @TempDir
    Path directory;

    /** In a sample, {@link RolloutTest} stops members in the same way. */
    @Test
    @FullCampaign
    void membersRunEachFiringOnce() {
        try (Deployment members = new Deployment(directory, Deployment.Mode.DNS)) {
            members.startAll(Build.TODAY);
            restart(members);
            members.assertEachFiringRanOnce();
        }
    }

    @Test
    void clientsRunEachFiringOnceAndHandTheLeadershipToTheOnlyInstanceWithAJob() {
        try (Deployment clients = new Deployment(directory, Deployment.Mode.CLIENT)) {
            clients.startAll(Build.TODAY);
            restart(clients);

            // One instance leads, and two wait for the leadership ahead of the new instance.
            int fourth = Deployment.PLACES.size();
            clients.start(fourth, Build.TODAY, FiveJobs.EXTRA);
            Instance.await(
                    "a run of the extra job",
                    () -> clients.journal().last(FiveJobs.EXTRA).isPresent());
            clients.at(fourth).awaitYes(FiveJobs.LEADS);
            clients.assertEachFiringRanOnce();
            assertThat(clients.owner("plain-1")).isEqualTo(fourth);
        }
    }

    /** Every second restart hits the leader, and the others hit the owner of a named job. */
    private static void restart(Deployment deployment) {
        List<String> jobs = List.of("plain-1", "named", "plain-1", "named-mono");
        for (int round = 0; round < Campaigns.share(20, 1); round++) {
            int place = deployment.owner(jobs.get(round % jobs.size()));
            deployment.stopAmidFirings(place);
            deployment.start(place, Build.TODAY);
        }
        if (Campaigns.areFull()) {
            assertThat(deployment.stopsWithQueue())
                    .as("stops that met queued firings")
                    .isPositive();
        }
    }
}
