package io.reactorraft.core;

import static io.reactorraft.core.Messages.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgressTest {
    private static final long FIRST_INDEX = 1;

    private static Progress searchingAt(long guess) {
        return new Progress(
                "n2", guess, CoreConfig.builder("n1").maxInflightMessages(3).build());
    }

    private static Progress streamingAfter(long match) {
        Progress progress = searchingAt(match + 1);
        progress.accept(match, FIRST_INDEX);
        return progress;
    }

    /** It has confirmed entry 2, and the search goes on after a snapshot of entry 9. */
    private static Progress searchingAboveItsMatch() {
        Progress progress = streamingAfter(2);
        progress.sentSnapshot(9);
        progress.snapshotEnded(true);
        return progress;
    }

    private static void send(Progress progress, int count, long commit) {
        progress.sentAppend(entries(progress.next(), new long[count]), commit);
    }

    private static ProgressState state(Progress progress) {
        return progress.view(false).state();
    }

    @Test
    void aSearchSendsEntriesOnceAndWaits() {
        Progress progress = searchingAt(5);
        send(progress, 0, 0);
        assertThat(progress.isOpen()).as("an empty append may be repeated").isTrue();
        send(progress, 2, 0);
        assertThat(progress.isOpen()).isFalse();
        assertThat(progress.next()).isEqualTo(5);
        progress.heartbeatAnswered();
        assertThat(progress.isOpen()).isTrue();
    }

    @Test
    void aRefusedGuessRetreatsToTheHintButNeverIntoWhatIsConfirmed() {
        for (long hint = 0; hint < 12; hint++) {
            Progress progress = searchingAboveItsMatch();
            assertThat(progress.refuse(9, hint)).isTrue();
            assertThat(progress.next()).as("hint %s", hint).isEqualTo(hint <= 2 ? 3 : Math.min(hint + 1, 9));
            assertThat(progress.isOpen()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {8, 10})
    void onlyARefusalOfTheCurrentGuessCounts(long previous) {
        Progress progress = searchingAboveItsMatch();
        assertThat(progress.refuse(previous, 0)).isFalse();
        assertThat(progress.next()).isEqualTo(10);
        assertThat(progress.isOpen()).isFalse();
    }

    @Test
    void anAcceptanceAtTheConfirmedIndexEndsASearchAndAnOlderOneDoesNot() {
        Progress progress = searchingAboveItsMatch();
        assertThat(progress.accept(1, FIRST_INDEX)).isFalse();
        assertThat(progress.accept(2, FIRST_INDEX)).isTrue();
        assertThat(state(progress)).isEqualTo(ProgressState.REPLICATE);
        assertThat(progress.next()).isEqualTo(3);
    }

    @Test
    void aStreamRunsAheadUntilItsWindowIsFull() {
        Progress progress = streamingAfter(4);
        for (int append = 0; append < 3; append++) {
            assertThat(progress.isOpen()).isTrue();
            send(progress, 2, 0);
        }
        assertThat(progress.view(true))
                .isEqualTo(new PeerProgress(4, 11, ProgressState.REPLICATE, true, false, true, 3, true, 0));
        assertThat(progress.accept(5, FIRST_INDEX)).isTrue();
        assertThat(progress.hasRoom()).as("half of the first append").isFalse();
        assertThat(progress.accept(6, FIRST_INDEX)).isTrue();
        assertThat(progress.view(false))
                .isEqualTo(new PeerProgress(6, 11, ProgressState.REPLICATE, false, false, false, 2, false, 0));
    }

    @Test
    void theConfirmedIndexNeverGoesBack() {
        Progress progress = streamingAfter(4);
        send(progress, 5, 0);
        assertThat(progress.accept(4, FIRST_INDEX)).isFalse();
        assertThat(progress.accept(3, FIRST_INDEX)).isFalse();
        assertThat(progress.refuse(4, 0)).isFalse();
        assertThat(progress.next()).isEqualTo(10);
        assertThat(progress.refuse(5, 0)).isTrue();
        assertThat(progress.view(false))
                .isEqualTo(new PeerProgress(4, 5, ProgressState.PROBE, false, false, false, 0, false, 0));
    }

    @Test
    void noAppendIsSentWhileASnapshotIsInstalled() {
        Progress progress = streamingAfter(4);
        progress.sentSnapshot(20);
        progress.heartbeatAnswered();
        progress.connectionLost();
        assertThat(progress.refuse(20, 0)).isFalse();
        assertThat(progress.view(false))
                .isEqualTo(new PeerProgress(4, 21, ProgressState.SNAPSHOT, false, false, true, 0, false, 20));
        assertThatThrownBy(() -> send(progress, 1, 0)).isInstanceOf(BrokenInvariantException.class);
    }

    @ParameterizedTest
    @CsvSource({"13, SNAPSHOT", "14, REPLICATE"})
    void anAcceptanceThatReachesTheLogEndsTheWaitForASnapshot(long index, ProgressState state) {
        Progress progress = streamingAfter(4);
        progress.sentSnapshot(20);
        assertThat(progress.accept(index, 15)).isTrue();
        assertThat(state(progress)).isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({"true, 21", "false, 5"})
    void theSearchGoesOnAfterASnapshotThatArrivedAndOtherwiseWhereItWas(boolean hasArrived, long next) {
        Progress progress = streamingAfter(4);
        progress.sentSnapshot(20);
        progress.snapshotEnded(hasArrived);
        assertThat(progress.view(false))
                .isEqualTo(new PeerProgress(4, next, ProgressState.PROBE, false, false, true, 0, false, 0));
    }

    @Test
    void aFollowerCanUseACommitIndexOnlyForEntriesThatItWasSent() {
        Progress progress = streamingAfter(4);
        send(progress, 2, 5);
        assertThat(progress.canUse(5)).isFalse();
        assertThat(progress.canUse(6)).isTrue();
        assertThat(progress.tellByHeartbeat(6)).isEqualTo(4);
        send(progress, 0, 6);
        assertThat(progress.canUse(7)).isFalse();
    }

    @Test
    void aCommitIndexThatMayBeLostIsToldAgain() {
        Progress disconnected = streamingAfter(4);
        send(disconnected, 2, 6);
        disconnected.connectionLost();
        disconnected.accept(6, FIRST_INDEX);
        assertThat(disconnected.canUse(6)).isTrue();

        Progress installing = streamingAfter(4);
        installing.sentSnapshot(20);
        installing.refuse(19, 4);
        assertThat(installing.canUse(20)).isFalse();
        installing.refuse(20, 4);
        assertThat(installing.canUse(20)).isTrue();
    }
}
