package io.reactorraft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.internal.threads.TaskWorker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

class ReadBatchTest {
    private final Queue<Runnable> ofSignalThread = new ArrayDeque<>();
    private final SerialQueue signals = new SerialQueue(new ByHand());
    private final List<String> events = new ArrayList<>();

    /** Its thread is the test, which runs a task when it wants to. */
    private final class ByHand implements Scheduler {
        @Override
        public Disposable schedule(Runnable task) {
            ofSignalThread.add(task);
            return Disposables.disposed();
        }

        @Override
        public Worker createWorker() {
            return new TaskWorker(this);
        }
    }

    private class Read implements PendingRead {
        private final int number;

        Read(int number) {
            this.number = number;
        }

        @Override
        public void answer(long index) {
            events.add("answered " + number);
        }

        @Override
        public void tell() {
            events.add("told " + number);
        }

        @Override
        public void fail(RaftException failure) {
            throw new AssertionError(failure);
        }

        @Override
        public long deadlineNanos() {
            return 0;
        }

        @Override
        public boolean left() {
            return false;
        }
    }

    private void runSignalThread() {
        Runnable task;
        while ((task = ofSignalThread.poll()) != null) {
            task.run();
        }
    }

    @Test
    void oneTaskTellsAll() {
        ReadBatch batch = new ReadBatch(1, List.of(new Read(1), new Read(2)), signals);
        batch.answer(1, () -> null);
        assertThat(batch.isAnswered()).isTrue();
        assertThat(ofSignalThread).hasSize(1);
        runSignalThread();
        assertThat(events).containsExactly("answered 1", "answered 2", "told 1", "told 2");
    }

    @Test
    void aSlowQueryDoesNotHoldUpTheAnswersBeforeIt() {
        Read slow = new Read(2) {
            @Override
            public void answer(long index) {
                runSignalThread(); // another thread has the time for it meanwhile
                super.answer(index);
            }
        };
        new ReadBatch(1, List.of(new Read(1), slow, new Read(3)), signals).answer(1, () -> null);
        runSignalThread();
        assertThat(events).containsExactly("answered 1", "told 1", "answered 2", "answered 3", "told 2", "told 3");
    }

    @Test
    void aSubscriberThatThrowsSilencesNoOther() {
        Read throwing = new Read(1) {
            @Override
            public void tell() {
                throw new IllegalStateException("on purpose");
            }
        };
        new ReadBatch(1, List.of(throwing, new Read(2)), signals).answer(1, () -> null);
        runSignalThread();
        assertThat(events).containsExactly("answered 1", "answered 2", "told 2");
    }

    @Test
    void cancelledReadsDoNotWaitForTheSignalThread() {
        Read cancelled = new Read(1) {
            @Override
            public boolean hasAnswer() {
                return false;
            }
        };

        new ReadBatch(1, List.of(cancelled), signals).answer(1, () -> null);
        assertThat(ofSignalThread).isEmpty();

        new ReadBatch(1, List.of(cancelled, new Read(2)), signals).answer(1, () -> null);
        runSignalThread();
        assertThat(events).endsWith("answered 2", "told 2");
    }
}
