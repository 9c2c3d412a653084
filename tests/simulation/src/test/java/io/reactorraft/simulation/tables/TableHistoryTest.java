package io.reactorraft.simulation.tables;

import static io.reactorraft.simulation.tables.Step.NONE;
import static io.reactorraft.simulation.tables.Step.count;
import static io.reactorraft.simulation.tables.Step.get;
import static io.reactorraft.simulation.tables.Step.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Small histories. Each note is later than the one before, and a call that begins at 0 is concurrent with all others. */
class TableHistoryTest {
    private static final long TIMER = Step.FIRST_TIMER;

    private final List<Note> notes = new ArrayList<>();

    @Test
    void aConcurrentReadMaySeeAnyState() {
        commit("a", 0, get(1, NONE), put(1, "a"), get(1, "a"));
        commit("b", now(), count(0, 9, 1), put(2, "b"));
        read("c", 0, get(1, NONE));
        read("d", now(), new Step(Step.Kind.LAST, 0, 9, 1, "2=b"));
        notes.add(new Note(Note.Kind.DELIVERED, now(), notes.getFirst().text()));

        assertThat(TableHistory.check(notes)).containsEntry("commit", 2L).containsEntry("repeated event", 1L);
    }

    @Test
    void writeSkew() {
        commit("a", 0, get(2, NONE), put(1, "a"));
        commit("b", 0, get(1, NONE), put(2, "b"));
        isRejected("not serializable");
    }

    @Test
    void aPhantomInACount() {
        commit("a", 0, count(0, 9, 0), put(1, "a"));
        commit("b", 0, count(0, 9, 0), put(2, "b"));
        isRejected("not serializable");
    }

    @Test
    void aPhantomBeforeTheLimit() {
        commit("a", 0, put(5, "a"));
        commit("b", 0, put(3, "b"));
        commit("c", 0, new Step(Step.Kind.FIRST, 0, 9, 1, "5=a"), put(7, "c"));
        isRejected("not serializable");
    }

    @Test
    void aStaleRead() {
        commit("a", 0, put(1, "a"));
        read("b", now(), get(1, NONE));
        isRejected("a read is stale");
    }

    @Test
    void aReadThatIsOlderThanAnEarlierRead() {
        read("b", 0, get(1, "a"));
        read("c", now(), get(1, NONE));
        commit("a", 0, put(1, "a"));
        isRejected("a read is stale");
    }

    @Test
    void anEventThatOvertakesAnAcknowledgedOne() {
        Run first = new Run("a", 1, 0, 1, List.of());
        note(Note.Kind.ANSWERED, first);
        commit("b", now());
        note(Note.Kind.DELIVERED, "id-a 0 " + first);
        isRejected("ordered before what had ended");
    }

    @Test
    void aLostEvent() {
        note(Note.Kind.ANSWERED, new Run("a", 1, 0, 1, List.of()));
        isRejected("its event is lost");
    }

    @Test
    void aLostSecondEvent() {
        note(Note.Kind.DELIVERED, "id-a 0 " + new Run("a", 1, 0, 2, List.of()));
        commit("b", 0);
        isRejected("an event is lost or overtaken");
    }

    @Test
    void aCallThatTakesEffectTwice() {
        note(Note.Kind.DELIVERED, "other 0 " + commit("a", 0));
        isRejected("taken effect twice");
    }

    @Test
    void aFailedCallWithAnEffect() {
        note(Note.Kind.FAILED, "a");
        note(Note.Kind.DELIVERED, "id-a 0 " + new Run("a", 1, 0, 1, List.of()));
        isRejected("a failed call has taken effect");
    }

    @Test
    void aTimerThatNeverRuns() {
        commit("a", 0, put(TIMER, "a"));
        isRejected("a timer is lost");
    }

    @Test
    void aTimerThatRunsAfterItWasReplaced() {
        commit("a", 0, put(TIMER, "a"));
        commit("b", 0, put(TIMER, "b"));
        commit("timer-a", 0, get(TIMER, "a"), put(TIMER, NONE));
        isRejected("not serializable");
    }

    @Test
    void aStreamThatShowsHalfATransaction() {
        commit("a", 0, put(1, "a"), put(2, "a"));
        note(Note.Kind.SHOWN, new Run("s", 0, 0, 0, List.of(get(1, "a"), get(2, NONE))));
        isRejected("a stream is stale");
    }

    @Test
    void aStreamThatGoesBack() {
        commit("a", 0, put(1, "a"));
        note(Note.Kind.SHOWN, new Run("s", 0, 0, 0, List.of(get(1, "a"))));
        note(Note.Kind.SHOWN, new Run("s", 0, 0, 0, List.of(get(1, NONE))));
        isRejected("a stream is stale");
    }

    private Run commit(String call, long began, Step... steps) {
        Run run = new Run(call, 1, began, 1, List.of(steps));
        note(Note.Kind.DELIVERED, "id-" + call + " 0 " + run);
        note(Note.Kind.ANSWERED, run);
        return run;
    }

    private void read(String call, long began, Step step) {
        note(Note.Kind.ANSWERED, new Run(call, 1, began, 0, List.of(step)));
    }

    private void note(Note.Kind kind, Object text) {
        notes.add(new Note(kind, now(), text.toString()));
    }

    private long now() {
        return notes.size() + 1L;
    }

    private void isRejected(String why) {
        assertThatThrownBy(() -> TableHistory.check(notes)).hasMessageContaining(why);
    }
}
