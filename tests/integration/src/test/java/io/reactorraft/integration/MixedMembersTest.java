package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftVersion;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the latest release is upgraded member by member under load, and then a member is rolled back. Each build leads the
 * other, no acknowledged write is lost, and no member sees a difference.
 */
@Tag("campaign")
class MixedMembersTest {

    private static final int SOME = 30;

    /** The load pauses after each write, so these take at least twice as long as a leader lets commands wait for their check. */
    private static final int BEYOND_A_CHECK = 200;

    private final Released released = Released.latest();

    @TempDir
    Path directory;

    @Test
    void aClusterIsUpgradedAndAMemberIsRolledBack() throws InterruptedException, IOException {
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                        new MemberProcesses(directory, "mixed", ports.subList(0, 3), ports.subList(3, 6));
                WritesOnce load = start(members, released.server())) {
            LockClient holder = LockClient.open(members, "n3");
            long fence = holder.take("stock", 1);
            load.awaitMore(SOME);

            upgrade(members, load);
            holder.heartbeat();

            // The rollback leads over a snapshot and a log that the present build wrote.
            members.json("n1", "POST", "/v1/snapshot", "");
            load.awaitMore(BEYOND_A_CHECK);
            members.stop("n1");
            assertThat(StoppedLog.of(members, "mixed", "n1").checksAfterSnapshot())
                    .isNotEmpty();
            start(members, load, "n1", released.server());

            load.stop();
            for (String id : members.ids()) {
                load.assertAllOn(id);
                assertThat(members.get(id, "/v1/locks/stock").path("fence").asLong())
                        .isEqualTo(fence);
            }
            members.assertNoStateHasDiffered();
        }
    }

    private void upgrade(MemberProcesses members, WritesOnce load) throws IOException {
        List<String> present = QuickStart.jar();
        exchange(members, load, "n1", present);
        exchange(members, load, "n2", present);
        assertEachMemberShowsItsVersion(members, released);

        // The member that has never been upgraded leads between two upgraded ones.
        for (String id : List.of("n3", "n2")) {
            members.awaitLeading(id);
            load.awaitMore(SOME);
        }
        members.ids().forEach(load::assertAllSoFarOn);
        members.stop("n3");
        assertThat(StoppedLog.of(members, "mixed", "n3").checkingLeaders())
                .as("the leaders with whose outcomes the release has agreed")
                .contains("n1", "n2");
        start(members, load, "n3", present);
    }

    /** The member is alone, so no leader can send it what it fails to read. */
    @Test
    void aReleaseLoadsTheSnapshotOfThisBuildAndReplaysALogWithChecks() throws InterruptedException, IOException {
        List<Integer> ports = FreePorts.find(2);
        try (MemberProcesses members =
                        new MemberProcesses(directory, "alone", ports.subList(0, 1), ports.subList(1, 2));
                WritesOnce load = start(members, released.server())) {
            load.awaitMore(SOME);
            members.stop("n1");
            members.start("n1", QuickStart.jar());
            load.awaitMore(SOME);
            members.json("n1", "POST", "/v1/snapshot", "");
            load.awaitMore(BEYOND_A_CHECK);
            members.stop("n1");
            assertThat(StoppedLog.of(members, "alone", "n1").checksAfterSnapshot())
                    .isNotEmpty();

            start(members, load, "n1", released.server());
            load.stop();
            load.assertAllOn("n1");
        }
    }

    /** The members n1 and n2 are upgraded, and n3 is not. */
    private static void assertEachMemberShowsItsVersion(MemberProcesses members, Released released) {
        assertThat(members.process("n1").errLines())
                .filteredOn(line -> line.matches("\\d{4}-.*")) // the JVM may have written warnings before
                .first()
                .asString()
                .contains("raft-server " + RaftVersion.text() + " starts as n1");
        String present = RaftVersion.number() + " (" + RaftVersion.commit() + ")";
        String old = MemberProcesses.read(released.file("status.json"))
                .path("version")
                .asString();
        members.await("the version of each member", new Seldom(() -> {
            String table = InThisJvm.run(List.of("status", "--endpoints=" + members.uri("n1", "")));
            return shows(table, "n1", present) && shows(table, "n2", present) && shows(table, "n3", old);
        }));
    }

    private static boolean shows(String table, String id, String version) {
        return table.lines().anyMatch(row -> row.startsWith(id + " ") && row.contains("  " + version));
    }

    @Test
    @FullCampaign
    void theFirstWriteOfAllMayComeWhileAnUpgradedMemberLeadsReleasedOnes() throws InterruptedException {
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
        load.assertAllSoFarOn(id);
        members.stop(id);
        start(members, load, id, server);
    }

    private static void start(MemberProcesses members, WritesOnce load, String id, List<String> server) {
        members.start(id, server);
        members.awaitReady(id);
        load.awaitMore(SOME);
        members.awaitLeading(id);
        load.awaitMore(SOME);
    }
}
