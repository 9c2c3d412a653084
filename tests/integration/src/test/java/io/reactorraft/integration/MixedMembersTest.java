package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.reactorraft.RaftVersion;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.testkit.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers of a release and of this build form one cluster under load. A cluster without locks gains them with the last restart of its
 * upgrade, and says until then who holds them up. Leaders of this build append checks, which released members pass over.
 */
@Tag("campaign")
class MixedMembersTest {

    private static final int SOME = 30;

    /** The load pauses after each write, so these take at least twice as long as a leader lets commands wait for their check. */
    private static final int BEYOND_A_CHECK = 200;

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.reactorraft.integration.Released#mixed()")
    void aClusterIsUpgradedMemberByMemberAndOneGoesBackMeanwhile(Released released)
            throws InterruptedException, IOException {
        List<String> present = QuickStart.jar();
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                        new MemberProcesses(directory, "mixed", ports.subList(0, 3), ports.subList(3, 6));
                WritesOnce load = start(members, released.server())) {
            load.awaitMore(SOME);
            exchange(members, load, "n1", present);
            exchange(members, load, "n2", present);
            if (!released.hasLocks()) {
                assertLocksWaitForTheLastMember(members);
            }
            assertEachMemberShowsItsVersion(members, released);
            // The way back leads over a snapshot and a log that the present build wrote.
            members.json("n1", "POST", "/v1/snapshot", "");
            load.awaitMore(BEYOND_A_CHECK);
            members.stop("n1");
            assertThat(StoppedLog.of(members, "mixed", "n1").checksAfterSnapshot())
                    .isNotEmpty();
            start(members, load, "n1", released.server());
            exchange(members, load, "n1", present);
            // The member that has never been upgraded leads between two upgraded ones.
            for (String id : List.of("n3", "n2")) {
                members.awaitLeading(id);
                load.awaitMore(SOME);
            }
            members.ids().forEach(load::assertAllSoFarOn);
            members.stop("n3");
            assertThat(StoppedLog.of(members, "mixed", "n3").checkingLeaders()).containsOnly("n1", "n2");
            start(members, load, "n3", present);
            assertLocksWork(members);
            load.awaitMore(SOME);
            int written = load.stop();
            members.ids().forEach(load::assertAllOn);
            assertThat(written).isGreaterThan(SOME);
        }
    }

    /** A lone member may gain newer rules at once, so it returns only to the releases that have today's rules. */
    static Stream<Released> forALoneMember() {
        return Released.mixed(Released::hasTransactions);
    }

    /** The member is alone, so no leader can send it what it fails to read. */
    @ParameterizedTest
    @MethodSource("forALoneMember")
    void aReleaseLoadsTheSnapshotOfThisBuildAndReplaysALogWithChecks(Released released)
            throws InterruptedException, IOException {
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
                .asText();
        members.await("the version of each member", new Seldom(() -> {
            String table = InThisJvm.run(List.of("status", "--endpoints=" + members.uri("n1", "")));
            return shows(table, "n1", present) && shows(table, "n2", present) && shows(table, "n3", old);
        }));
    }

    private static boolean shows(String table, String id, String version) {
        return table.lines().anyMatch(row -> row.startsWith(id + " ") && row.contains("  " + version));
    }

    /** Members of the releases before locks do not say whether they have a state machine, so they are the hard case. */
    static Stream<Released> forTheFirstWrite() {
        return Released.mixed(released -> Campaigns.areFull() || !released.hasLocks());
    }

    @ParameterizedTest
    @MethodSource("forTheFirstWrite")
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

    private static void assertLocksWaitForTheLastMember(MemberProcesses members) {
        HttpResponse<String> early =
                FinalAnswer.awaitRefusal(members, "reached: n3", () -> members.send("n1", "POST", "/v1/sessions", ""));
        assertThat(early.statusCode()).as(early.body()).isEqualTo(503);
        assertThat(early.body()).contains("n3", "\"applied\":\"no\"");
        LockRules.awaitHeldUpBy(members, "n3");
        assertThat(LockRules.version(members)).isZero();
    }

    private static void assertLocksWork(MemberProcesses members) {
        long session = LockClient.open(members, "n3").session();
        assertThat(new LockClient(members, "n2", session).take("stock", 1)).isGreaterThan(session);
        members.await("status with locks that nobody holds up", () -> {
            JsonNode part = LockRules.part(members);
            return part.path("version").asInt() > 0 && part.path("heldUpBy").isEmpty();
        });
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
