package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An application is rolled from the libraries of the latest release to those of this build, and an instance is rolled back. All instances
 * write and run jobs meanwhile. {@link DatabaseRolloutTest} does the same for a group that meets in a database.
 */
@Tag("campaign")
class RolloutTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void aRolloutAndARollbackLoseNoWriteAndRepeatNoFiring(Deployment.Mode mode) {
        Path released = ReleasedLibraries.latest().build();
        try (Deployment deployment = new Deployment(directory, mode)) {
            deployment.startAll(released);
            Deployment.PLACES.forEach(deployment::beginWrites);

            Deployment.PLACES.forEach(place -> replace(deployment, place, Form.TODAY));
            replace(deployment, deployment.owner("plain-1"), released);
            deployment.assertEachFiringRanOnce();

            if (Campaigns.areFull()) {
                // A sample has a single server, whose restart would be an outage.
                if (mode == Deployment.Mode.CLIENT) {
                    deployment.servers().rollTo(Form.TODAY);
                }
                Deployment.PLACES.forEach(place -> replace(deployment, place, released));
                deployment.assertEachFiringRanOnce();
            }
        }
    }

    @Test
    @FullCampaign
    void aNewGroupNeedsNoFurtherVersionForAJobThatHasRetries() {
        try (Deployment members = new Deployment(directory, Deployment.Mode.DNS)) {
            members.startAll(Form.TODAY);
            members.stopAmidFirings(1);
            assertThat(members.at(0).ask(FiveJobs.VERSION)).isEqualTo("5");

            members.start(1, Form.TODAY, FiveJobs.RETRIED);

            Instance.await(
                    "a second attempt",
                    () -> members.journal().last(FiveJobs.RETRIED).isPresent());
            members.assertEachFiringRanOnce();
        }
    }

    private static void replace(Deployment deployment, int place, Path build) {
        deployment.stopAmidFirings(place);
        deployment.start(place, build);
        deployment.beginWrites(place);
        deployment.assertNoWriteIsLost();
    }
}
