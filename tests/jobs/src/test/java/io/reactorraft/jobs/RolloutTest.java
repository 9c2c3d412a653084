package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One application with the libraries of a release and with today's. {@link DatabaseRolloutTest} has the rollout of the sample. */
@FullCampaign
class RolloutTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.reactorraft.jobs.ReleasedLibraries#withJobs")
    void membersGoForwardAndBack(ReleasedLibraries release) {
        goForwardAndBack(Form.MEMBER, release.build());
    }

    @ParameterizedTest
    @MethodSource("io.reactorraft.jobs.ReleasedLibraries#withJobs")
    void clientsGoForwardAndBack(ReleasedLibraries release) {
        goForwardAndBack(Form.CLIENT, release.build());
    }

    @Test
    void aNewGroupNeedsNoFurtherVersionForAJobThatHasRetries() {
        try (Deployment members = new Deployment(directory, Form.MEMBER)) {
            members.startAll(Form.TODAY);
            addRetries(members, "5", "5");
        }
    }

    @Test
    void releasedServersRunTodaysJobsAndKeepVersion2AfterTheirUpgradeUntilAJobHasRetries() {
        try (Deployment clients = new Deployment(directory, Form.CLIENT)) {
            clients.startAll(Form.TODAY, ReleasedLibraries.withJobs().get(0).build());
            int leader = clients.owner("plain-1");
            clients.stopAmidFirings(leader);
            clients.start(leader, Form.TODAY);
            clients.assertEachFiringRanOnce();

            clients.servers().rollTo(Form.TODAY);
            addRetries(clients, "2", "3");
        }
    }

    private void goForwardAndBack(Form form, Path released) {
        try (Deployment deployment = new Deployment(directory, form)) {
            deployment.startAll(released);
            for (int place : Deployment.PLACES) {
                deployment.stopBetweenFirings(place); // release 0.4 loses a firing that waits for its thread
                deployment.start(place, Form.TODAY);
            }
            deployment.assertEachFiringRanOnce();
            assertThat(deployment.version()).isEqualTo(form == Form.MEMBER ? "2" : "5"); // the servers are new

            for (int place : Deployment.PLACES) {
                deployment.stopAmidFirings(place);
                deployment.start(place, released);
            }
            deployment.assertEachFiringRanOnce();
        }
    }

    private static void addRetries(Deployment deployment, String versionBefore, String versionAfter) {
        deployment.awaitRuns();
        deployment.stopAmidFirings(1);
        assertThat(deployment.version()).isEqualTo(versionBefore);

        deployment.start(1, Form.TODAY, FiveJobs.RETRIED);
        Instance.await("version " + versionAfter, () -> deployment.version().equals(versionAfter));
        Instance.await(
                "a second attempt",
                () -> deployment.journal().last(FiveJobs.RETRIED).isPresent());
        deployment.assertEachFiringRanOnce();
    }
}
