package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application is rolled from the libraries of the latest release to those of this build, and an instance is rolled back. All instances
 * write and run jobs meanwhile. {@link DatabaseRolloutTest} does the same for a group that meets in a database.
 */
@Tag("campaign")
class RolloutTest {
    @TempDir
    Path directory;

    /** The sample runs each mode once, and each Spring Boot at least once. */
    static Stream<Arguments> deployments() {
        return Stream.of(Deployment.Mode.values())
                .flatMap(mode -> Stream.of(3, 4)
                        .filter(boot -> Campaigns.areFull() || (boot == 4) == (mode == Deployment.Mode.DNS))
                        .map(boot -> Arguments.of(mode, boot)));
    }

    @ParameterizedTest(name = "{0} from Spring Boot {1}")
    @MethodSource("deployments")
    void aRolloutAndARollbackLoseNoWriteAndRepeatNoFiring(Deployment.Mode mode, int boot) {
        Build released = ReleasedLibraries.latest().onBoot(boot);
        try (Deployment deployment = new Deployment(directory, mode)) {
            deployment.startAll(released);
            Deployment.PLACES.forEach(deployment::beginWrites);

            Deployment.PLACES.forEach(place -> replace(deployment, place, Build.TODAY));
            replace(deployment, deployment.owner("plain-1"), released);
            deployment.assertEachFiringRanOnce();

            if (Campaigns.areFull()) {
                // A sample has a single server, whose restart would be an outage.
                if (mode == Deployment.Mode.CLIENT) {
                    deployment.servers().rollTo(Build.TODAY);
                }
                Deployment.PLACES.forEach(place -> replace(deployment, place, released));
                deployment.assertEachFiringRanOnce();
            }
            deployment.assertNoStateDiffers();
        }
    }

    @Test
    @FullCampaign
    void aNewGroupNeedsNoFurtherVersionForAJobThatHasRetries() {
        try (Deployment members = new Deployment(directory, Deployment.Mode.DNS)) {
            members.startAll(Build.TODAY);
            members.stopAmidFirings(1);
            assertThat(members.at(0).ask(FiveJobs.VERSION)).isEqualTo("5");

            members.start(1, Build.TODAY, FiveJobs.RETRIED);

            Instance.await(
                    "a second attempt",
                    () -> members.journal().last(FiveJobs.RETRIED).isPresent());
            members.assertEachFiringRanOnce();
        }
    }

    private static void replace(Deployment deployment, int place, Build build) {
        deployment.stopAmidFirings(place);
        deployment.start(place, build);
        deployment.beginWrites(place);
        deployment.assertNoWriteIsLost();
    }
}
