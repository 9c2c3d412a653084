package io.reactorraft.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.MemoryLog;
import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.internal.threads.TaskWorker;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.scheduler.Schedulers;

/** A loop takes a turn for each reason to take one, and no empty turn. Its thread runs tasks when the test says so. */
class TurnsTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final List<String> happened = new ArrayList<>();
    private final RunLoop loop = new RunLoop(new TaskWorker(Schedulers.fromExecutor(thread::add)), () -> 0);
    private final Queue<Runnable> inTake = new ArrayDeque<>();

    @BeforeEach
    void begin() {
        RawNode core = new RawNode(
                CoreConfig.builder("n1").build(),
                new MemoryLog(Schedulers.immediate(), "n1"),
                HardState.getDefaultInstance(),
                ConfState.newBuilder().addVoters("n1").addVoters("n2").build(),
                0);
        loop.begin(core, new RunLoop.Turn() {
            @Override
            public boolean take(RawNode each) {
                happened.add("turn");
                Runnable next = inTake.poll();
                if (next != null) {
                    next.run();
                }
                return false;
            }
        });
        loop.readies().subscribe(new BaseSubscriber<Ready>() {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(1);
            }

            @Override
            protected void hookOnNext(Ready ready) {
                happened.add("ready");
                request(1);
            }
        });
        runThread();
        happened.clear();
    }

    private List<String> runThread() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
        return happened;
    }

    @Test
    void askingForTheNextReadyBringsNoTurn() {
        loop.post(RawNode::campaign);

        assertThat(runThread()).containsExactly("turn", "ready");
    }

    @Test
    void anEventThatTheSameTurnTakesBringsNoFurtherTurn() {
        loop.post(core -> loop.post(again -> happened.add("event")));

        assertThat(runThread()).containsExactly("event", "turn");
    }

    @Test
    void anEventThatComesAfterTheEventsOfATurnBringsTheNextTurn() {
        inTake.add(() -> loop.post(core -> happened.add("event")));
        loop.wake();

        assertThat(runThread()).containsExactly("turn", "event", "turn");
    }

    @Test
    void aWakeDuringATurnBringsAWholeTurn() {
        loop.post(core -> loop.wake());

        assertThat(runThread()).containsExactly("turn", "turn");
    }

    @Test
    void otherTasksRunBetweenTwoTurns() {
        inTake.add(loop::wake);
        loop.wake();
        thread.add(() -> happened.add("another loop"));

        assertThat(runThread()).containsExactly("turn", "another loop", "turn");
    }

    @Test
    void anEventThatIsNotUrgentKeepsItsPlace() {
        loop.postAfterRound(core -> happened.add("first"));
        assertThat(thread).as("this thread has no round to wait for").hasSize(1);
        loop.post(core -> happened.add("second"));

        assertThat(runThread()).containsExactly("first", "second", "turn");
    }
}
