package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Servers of a released commit and of this build form one cluster. It needs the released servers, which {@code
 * tests/released/build} makes; {@code .ci/run} fails where this test was skipped.
 */
@Tag("campaign")
@ExtendWith(FirstFailureStands.class)
class MixedMembersTest {

    private static final int SOME = 30;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void aClusterIsUpgradedMemberByMemberAndOneGoesBackMeanwhile(Released released) throws InterruptedException {
        List<String> present = QuickStart.jar();
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                        new MemberProcesses(directory, "mixed", ports.subList(0, 3), ports.subList(3, 6));
                WritesOnce load = start(members, released.server())) {
            load.awaitMore(SOME);
            exchange(members, load, "n1", present);
            exchange(members, load, "n2", present);
            // The way back leads over a snapshot and a log that the present build wrote.
            members.json("n1", "POST", "/v1/snapshot", "");
            load.awaitMore(SOME);
            exchange(members, load, "n1", released.server());
            exchange(members, load, "n1", present);
            exchange(members, load, "n3", present);
            int written = load.stop();
            members.ids().forEach(load::assertAllOn);
            assertThat(written).isGreaterThan(SOME);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theFirstWriteOfAllMayComeWhileAnUpgradedMemberLeadsReleasedOnes(Released released)
            throws InterruptedException {
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                new MemberProcesses(directory, "quiet", ports.subList(0, 3), ports.subList(3, 6))) {
            members.ids().forEach(id -> members.start(id, released.server()));
            members.ids().forEach(members::awaitReady);
            members.stop("n1");
            members.start("n1", QuickStart.jar());
            members.awaitReady("n1");
            members.awaitLeading("n1");
            try (WritesOnce load = new WritesOnce(members)) {
                load.awaitMore(SOME);
                load.stop();
                members.ids().forEach(load::assertAllOn);
            }
        }
    }

    private static WritesOnce start(MemberProcesses members, List<String> server) {
        members.ids().forEach(id -> members.start(id, server));
        members.ids().forEach(members::awaitReady);
        return new WritesOnce(members);
    }

    /** Restarts the member with this server, and has it follow and lead the others. */
    private static void exchange(MemberProcesses members, WritesOnce load, String id, List<String> server) {
        members.stop(id);
        members.start(id, server);
        members.awaitReady(id);
        load.awaitMore(SOME);
        members.awaitLeading(id);
        load.awaitMore(SOME);
    }
}
