package io.reactorraft.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a member's disk may show, start after start. */
class DiskRollbackDetectorTest {
    private static final Member PEER = Member.newBuilder()
            .setId("n3")
            .setDataId(ByteString.copyFromUtf8("disk"))
            .build();

    private long now = 1;
    private final DiskRollbackDetector disks = new DiskRollbackDetector(() -> now, Duration.ofSeconds(1));

    @Test
    void aDiskMayOnlyGrow() {
        start("one", 0);
        disks.acknowledged("n3", 50);
        disks.acknowledged("n3", 20); // said earlier, heard later
        assertThat(objectionTo(PEER, run("two", 49))).contains("it ends at entry 49, and held entry 50");
        assertThat(objectionTo(PEER, run("two", 50))).isNull();
        assertThat(objectionTo(PEER, run("one", 0)))
                .as("the process that is known goes on")
                .isNull();
    }

    /** It has told others of itself before it connects to this node. */
    @Test
    void whatTheNextProcessHoldsIsNotHeldAgainstIt() {
        start("one", 0);
        disks.says("n3", run("one", 0).toBuilder().setHeldIndex(30).build());
        disks.says("n3", run("two", 30).toBuilder().setHeldIndex(50).build());
        assertThat(objectionTo(PEER, run("two", 30))).isNull();
        assertThat(objectionTo(PEER, run("three", 29))).isNotNull();
    }

    @Test
    void theLateHandshakeOfAnEndedProcessHidesNoOlderCopy() {
        start("two", 1);
        start("one", 0);
        disks.says("n3", run("two", 1).toBuilder().setHeldIndex(50).build());
        assertThat(objectionTo(PEER, run("three", 49))).contains("older copy");
    }

    /** Several groups share a connection, and this one joined behind its handshake. */
    @Test
    void aProcessMayBeMetBeforeItSaysWhichOneItIs() {
        start("one", 0);
        disks.acknowledged("n3", 30);
        disks.met(PEER, Standing.getDefaultInstance());
        disks.acknowledged("n3", 50);
        assertThat(objectionTo(PEER, run("two", 30))).isNull();
        assertThat(objectionTo(PEER, run("two", 29))).isNotNull();
        disks.says("n3", run("two", 30));
        disks.acknowledged("n3", 50);
        assertThat(objectionTo(PEER, run("two", 30))).isNull();
        assertThat(objectionTo(PEER, run("three", 49))).isNotNull();
    }

    @Test
    void aShortenedUnsyncedLogIsNoticedOnceIfThePeerReportsItAfterTheHandshake() {
        start("one", 0);
        disks.acknowledged("n3", 50);
        disks.met(PEER, Standing.getDefaultInstance());
        Standing shorter = run("two", 30).toBuilder().setUnsynced(true).build();
        assertThat(disks.says("n3", shorter)).isEqualTo(DiskRollbackDetector.Finding.SHORTENED);
        assertThat(disks.says("n3", shorter)).isEqualTo(DiskRollbackDetector.Finding.NOTHING);
    }

    @Test
    void anotherDiskBeginsAnew() {
        start("one", 0);
        disks.acknowledged("n3", 50);
        Member replaced =
                PEER.toBuilder().setDataId(ByteString.copyFromUtf8("next disk")).build();
        assertThat(objectionTo(replaced, run("two", 0))).isNull();
        disks.met(replaced, run("two", 0));
        assertThat(objectionTo(replaced, run("three", 0))).isNull();
    }

    @Test
    void aNewDiskClearsTheAlarmForEntriesThatTheFormerDiskLost() {
        start("one", 0);
        disks.acknowledged("n3", 50);
        disks.met(PEER, run("two", 30).toBuilder().setUnsynced(true).build());
        assertThat(disks.alarms()).isNotEmpty();
        disks.met(
                PEER.toBuilder().setDataId(ByteString.copyFromUtf8("next disk")).build(), run("three", 0));
        assertThat(disks.alarms()).isEmpty();
    }

    @Test
    void twoProcessesThatTakeTurnsAreACloneAndTheLaterOneIsRefused() {
        start("original", 0);
        now += DiskRollbackDetector.LAST_WORDS_NANOS;
        assertThat(disks.met(PEER, run("copy", 10)))
                .as("it may be a restart")
                .isEqualTo(DiskRollbackDetector.Finding.NOTHING);
        assertThat(disks.met(PEER, run("original", 0)))
                .as("its last words may come late")
                .isEqualTo(DiskRollbackDetector.Finding.NOTHING);
        assertThat(disks.alarms()).isEmpty();
        now += DiskRollbackDetector.LAST_WORDS_NANOS;
        assertThat(disks.met(PEER, run("original", 0))).isEqualTo(DiskRollbackDetector.Finding.CLONED);
        assertThat(objectionTo(PEER, run("copy", 10))).contains("another process runs as 'n3'");
        assertThat(objectionTo(PEER, run("original", 0))).isNull();
        assertThat(disks.alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.kind()).isEqualTo(Alarm.Kind.CLONED_DISK));
        now += DiskRollbackDetector.FORGOTTEN_AFTER_NANOS / 2;
        assertThat(objectionTo(PEER, run("copy", 10))).as("it calls again").isNotNull();
        now += DiskRollbackDetector.FORGOTTEN_AFTER_NANOS;
        assertThat(disks.alarms()).isNotEmpty();
        now++;
        assertThat(disks.alarms()).isEmpty();
    }

    /** Its operator has chosen speed, and a majority of such logs still elects. */
    @Test
    void aLogThatIsNotSyncedMayLoseEntriesAndThatIsAnAlarmUntilItHasThemAgain() {
        start("one", 0);
        disks.acknowledged("n3", 50);
        Standing shorter = run("two", 20).toBuilder().setUnsynced(true).build();
        assertThat(objectionTo(PEER, shorter)).isNull();
        assertThat(disks.met(PEER, shorter)).isEqualTo(DiskRollbackDetector.Finding.SHORTENED);
        disks.says("n3", shorter.toBuilder().setHeldIndex(49).build());
        disks.acknowledged("n3", 50); // before it lost them
        assertThat(disks.alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.kind()).isEqualTo(Alarm.Kind.LOST_ENTRIES));
        disks.says("n3", shorter.toBuilder().setHeldIndex(50).build());
        assertThat(disks.alarms()).isEmpty();
    }

    @Test
    void aPeerThatReportsNothingIsNotWatchedAndAPeerThatLeftIsForgotten() {
        assertThat(disks.met(PEER, Standing.getDefaultInstance())).isEqualTo(DiskRollbackDetector.Finding.NOTHING);
        assertThat(objectionTo(PEER, Standing.getDefaultInstance())).isNull();
        start("one", 0);
        disks.acknowledged("n3", 9);
        disks.keep(Set.of("n1"), Set.of("n3"));
        assertThat(objectionTo(PEER, run("two", 0)))
                .as("the log may name it later")
                .contains("held entry 9");
        disks.keep(Set.of("n1"), Set.of("n2"));
        assertThat(objectionTo(PEER, run("two", 0))).isNull();
    }

    @Test
    void strangersAreNotKeptWithoutABound() {
        for (int i = 0; i <= DiskRollbackDetector.MAX_MEMBERS; i++) {
            disks.met(PEER.toBuilder().setId("x" + i).build(), run("one", 0));
            disks.acknowledged("x" + i, 5);
        }
        assertThat(objectionTo(PEER.toBuilder().setId("x0").build(), run("two", 0)))
                .contains("held entry 5");
        Member beyond =
                PEER.toBuilder().setId("x" + DiskRollbackDetector.MAX_MEMBERS).build();
        assertThat(objectionTo(beyond, run("two", 0))).isNull();
    }

    /** Else the leader would count an entry for held by the member that only the clone has. */
    @Test
    void aSecondProcessIsKeptOutWhileTheFirstIsHeard() {
        start("original", 0);
        for (int tick = 0; tick < 40; tick++) {
            disks.heard("n3");
            Refusal refusal = disks.objectionTo(PEER, run("copy", 10), 7);
            assertThat(refusal)
                    .as("after " + tick + " ticks")
                    .extracting(Refusal::verdict)
                    .isEqualTo(tick < 30 ? Verdict.NOT_YET : Verdict.WIPED);
            assertThat(objectionTo(PEER, run("original", 0))).isNull();
            now += 100_000_000;
        }
        assertThat(disks.alarms()).hasSize(1);
    }

    @Test
    void aRestartIsLetInAsSoonAsTheFormerProcessIsKnownToBeGoneOrSilent() {
        start("one", 0);
        disks.heard("n3");
        assertThat(objectionTo(PEER, run("two", 10))).isNotNull();
        disks.gone("n3");
        assertThat(objectionTo(PEER, run("two", 10))).isNull();
        disks.heard("n3");
        now += 1_000_000_000;
        assertThat(objectionTo(PEER, run("two", 10))).isNull();
    }

    /** Where election timeouts are long, a process counts as heard for long after it has ended. */
    @Test
    void aRestartIsNoCloneHoweverLongTheFormerProcessCountsAsHeard() {
        DiskRollbackDetector patient = new DiskRollbackDetector(() -> now, Duration.ofSeconds(20));
        patient.met(PEER, run("one", 0));
        patient.heard("n3");
        for (int second = 1; second < 20; second++) {
            now += 1_000_000_000;
            assertThat(patient.objectionTo(PEER, run("two", 10), 7))
                    .extracting(Refusal::verdict)
                    .isEqualTo(Verdict.NOT_YET);
        }
        now += 1_000_000_000;
        assertThat(patient.objectionTo(PEER, run("two", 10), 7)).isNull();
    }

    private @Nullable String objectionTo(Member peer, Standing shown) {
        Refusal refusal = disks.objectionTo(peer, shown, 7);
        return refusal == null ? null : refusal.reason();
    }

    private void start(String run, long begunAt) {
        disks.met(PEER, run(run, begunAt));
    }

    private static Standing run(String id, long begunAt) {
        return Standing.newBuilder()
                .setRunId(ByteString.copyFromUtf8(id))
                .setBegunAt(begunAt)
                .build();
    }
}
