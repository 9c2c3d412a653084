package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One application with the libraries of release 0.4 and with today's. */
@Tag("campaign")
class RolloutTest {
    private static final String RELEASE = "747120dc";

    @TempDir
    Path directory;

    @Test
    void membersGoForwardAndBack() {
        goForwardAndBack(Form.MEMBER);
    }

    @Test
    @FullCampaign
    void clientsGoForwardAndBack() {
        goForwardAndBack(Form.CLIENT);
    }

    @Test
    @FullCampaign
    void membersBeginVersion3WithTheFirstJobThatHasRetries() {
        try (Deployment members = new Deployment(directory, Form.MEMBER)) {
            members.startAll(Form.TODAY);
            addRetries(members);
        }
    }

    @Test
    @FullCampaign
    void releasedServersRunTodaysJobsAndKeepVersion2AfterTheirUpgradeUntilAJobHasRetries() {
        try (Deployment clients = new Deployment(directory, Form.CLIENT)) {
            clients.startAll(Form.TODAY, released());
            int leader = clients.owner("plain-1");
            clients.stopAmidFirings(leader);
            clients.start(leader, Form.TODAY);
            clients.assertEachFiringRanOnce();

            clients.servers().rollTo(Form.TODAY);
            addRetries(clients);
        }
    }

    private void goForwardAndBack(Form form) {
        Path released = released();
        try (Deployment deployment = new Deployment(directory, form)) {
            deployment.startAll(released);
            for (int place : Deployment.PLACES) {
                deployment.stopBetweenFirings(place); // the release loses a firing that waits for its thread
                deployment.start(place, Form.TODAY);
            }
            deployment.assertEachFiringRanOnce();
            assertThat(deployment.version()).isEqualTo("2");

            // In a sample only the leader goes back.
            for (int place : Campaigns.areFull() ? Deployment.PLACES : List.of(deployment.owner("plain-1"))) {
                deployment.stopAmidFirings(place);
                deployment.start(place, released);
            }
            deployment.assertEachFiringRanOnce();
        }
    }

    private static void addRetries(Deployment deployment) {
        deployment.awaitRuns();
        deployment.stopAmidFirings(1);
        assertThat(deployment.version()).isEqualTo("2");

        deployment.start(1, Form.TODAY, FiveJobs.RETRIED);
        Instance.await("version 3", () -> deployment.version().equals("3"));
        Instance.await(
                "a second attempt",
                () -> deployment.journal().last(FiveJobs.RETRIED).isPresent());
        deployment.assertEachFiringRanOnce();
    }

    /** Without the build the test fails if the variable {@code CI} is set, and else it is skipped. */
    private static Path released() {
        Path build = Form.TODAY.resolve("tests/released/target").resolve(RELEASE);
        boolean isBuilt = Instance.lines(build.resolve("done")).anyMatch(modules -> modules.contains("spring"));
        String advice = "the release is not built: run tests/released/build " + RELEASE;
        assumeTrue(isBuilt || System.getenv("CI") != null, advice);
        assertThat(isBuilt).as(advice).isTrue();
        return build;
    }
}
