package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members of release 0.7 and of this build refuse each other. Both sides say why, the majority continues to work, and both ways that the
 * message gives lose no write. Only the full tier has a build of 0.7.
 */
@FullCampaign
class RefusedReleaseTest {
    private static final int SOME = 30;

    @TempDir
    Path directory;

    private MemberProcesses members;

    @BeforeEach
    void startTheRelease() {
        List<Integer> ports = FreePorts.find(6);
        members = new MemberProcesses(directory, "refused", ports.subList(0, 3), ports.subList(3, 6));
        start(members.ids(), Released.refused().server());
    }

    @AfterEach
    void end() {
        members.close();
    }

    /** The refused member has opened its directory with this build, so the release in between must still read that directory. */
    @Test
    void aMemberThatWasUpgradedTooFarIsRefusedAndTheWayThroughTheLatestReleaseWorks()
            throws InterruptedException, IOException {
        try (WritesOnce load = new WritesOnce(members)) {
            load.awaitMore(SOME);
            members.stop("n3");
            members.start("n3", QuickStart.jar());
            assertRefused("n3", List.of("n1", "n2"), load);

            for (List<String> server : List.of(Released.latest().server(), QuickStart.jar())) {
                for (String id : List.of("n3", "n2", "n1")) {
                    members.stop(id);
                    start(List.of(id), server);
                    load.awaitMore(SOME);
                }
            }

            load.stop();
            members.ids().forEach(load::assertAllOn);
        }
    }

    @Test
    void anUpgradeAfterAllMembersHaveStoppedWorksAndAForgottenMemberIsRefused()
            throws InterruptedException, IOException {
        try (WritesOnce load = new WritesOnce(members)) {
            load.awaitMore(SOME);
            members.ids().forEach(members::stop);

            start(List.of("n1", "n2"), QuickStart.jar());
            members.start("n3", Released.refused().server());
            assertRefused("n3", List.of("n1", "n2"), load);

            members.stop("n3");
            start(List.of("n3"), QuickStart.jar());
            load.awaitMore(SOME);
            load.stop();
            members.ids().forEach(load::assertAllOn);
        }
    }

    private void start(List<String> ids, List<String> server) {
        ids.forEach(id -> members.start(id, server));
        ids.forEach(members::awaitReady);
    }

    private void assertRefused(String alone, List<String> majority, WritesOnce load) throws IOException {
        load.asks(majority);
        members.await("the refusal in the log of " + alone, () -> saysWhy(alone));
        members.await(
                "the refusal in a log of the majority", () -> majority.stream().anyMatch(this::saysWhy));

        load.awaitMore(SOME);
        majority.forEach(load::assertAllSoFarOn);
        assertThat(members.send(alone, "GET", "/readyz", "").statusCode()).isEqualTo(503);
        assertThat(members.get(alone, "/v1/status").path("revision").asLong()).isLessThan(load.lastRevision());
        load.asks(members.ids());
    }

    private boolean saysWhy(String id) {
        return members.process(id).errLines().stream()
                .anyMatch(line -> line.matches(".*runs release 0\\.7 or earlier.*0\\.8.*"));
    }
}
