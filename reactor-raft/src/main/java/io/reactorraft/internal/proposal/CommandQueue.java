package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.internal.threads.TaskWatchdog;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.internal.EventLoops;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Takes the application's codec and the dry run off event loops. A caller on another thread does that work itself, which saves waking a
 * thread. But it also queues while commands wait here, because one of them may be an earlier command of the same caller.
 *
 * <p><b>Threads.</b> Any. The work runs in order, on a thread that may block.
 */
final class CommandQueue {
    private final NodeContext node;
    private final ProposalBudget budget;
    private final SerialQueue worker;
    private final TaskWatchdog watchdog;
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private final AtomicInteger proposals = new AtomicInteger();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile @Nullable RaftException ended;

    private record Task(Runnable work, Consumer<RaftException> refuse, long deadlineNanos, boolean isOfStream) {}

    CommandQueue(NodeContext node, ProposalBudget budget) {
        this.node = node;
        this.budget = budget;
        this.worker = new SerialQueue(node.threads().commands());
        this.watchdog = new TaskWatchdog(
                worker,
                node.config().requestTimeout().dividedBy(2),
                () -> node.settings().logPrefix() + ": the codec or the dry run of a command");
    }

    /** Whether the calling thread must leave its command to this queue. */
    boolean isNeeded() {
        return unfinished.get() > 0 || EventLoops.isCurrent();
    }

    /** Completes on the queue's thread, which the subscriber may then use. Fails if too many wait, or the wait was too long. */
    Mono<Void> turn() {
        return Mono.create(sink -> {
            int limit = node.config().maxPendingProposals();
            if (proposals.incrementAndGet() > limit) {
                proposals.decrementAndGet();
                refuse(
                        sink,
                        budget.overloaded("too many commands wait to be encoded on this node (maxPendingProposals="
                                + limit + ")"));
                return;
            }
            long deadlineNanos = deadlineNanos();
            add(new Task(() -> begin(sink, deadlineNanos), why -> refuse(sink, why), deadlineNanos, false));
        });
    }

    private long deadlineNanos() {
        return node.nanoTime() + node.config().requestTimeout().toNanos();
    }

    private void begin(MonoSink<Void> sink, long deadlineNanos) {
        proposals.decrementAndGet();
        if (node.nanoTime() - deadlineNanos < 0) {
            sink.success();
        } else {
            refuse(sink, tooLate());
        }
    }

    /** The application's code may hang on the queue's thread, so a timer tells those that wait behind it. */
    private void watch() {
        if (!isWatched.get() && ended == null && isWatched.compareAndSet(false, true)) {
            node.threads()
                    .timers()
                    .schedule(this::refuseLate, node.config().electionTimeout().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the queue is concurrent
    private void refuseLate() {
        long now = node.nanoTime();
        var _ = watchdog.isBlocked(now); // logs where the code hangs
        isWatched.set(false);
        for (Task task : tasks) {
            if (now - task.deadlineNanos() < 0) {
                watch();
                return;
            }
            if (task.isOfStream()) { // the stream ends first, or its next command could take the place of this one
                task.refuse().accept(tooLate());
            }
            if (tasks.remove(task)) {
                unfinished.decrementAndGet();
                if (!task.isOfStream()) {
                    proposals.decrementAndGet();
                    task.refuse().accept(tooLate());
                }
            }
        }
    }

    private RaftException tooLate() {
        return budget.overloaded("the command waited too long for the codec or the dry runs of earlier commands");
    }

    private void refuse(MonoSink<Void> sink, RaftException why) {
        node.record(Metric.PROPOSALS_REFUSED, 1);
        if (node.signals().backlog() > PendingProposal.MAX_QUEUED_REFUSALS) {
            sink.error(why); // the signal thread is blocked: better here than without a bound
        } else {
            node.signals().post(() -> sink.error(why));
        }
    }

    /** Runs the work in its turn, or else {@code refuse} if the node stops first or the wait is too long. The caller limits its work. */
    void post(Runnable work, Consumer<RaftException> refuse) {
        add(new Task(work, refuse, deadlineNanos(), true));
    }

    private void add(Task task) {
        unfinished.incrementAndGet();
        tasks.add(task); // registered first, checked second: none is forgotten at the end
        RaftException why = ended;
        if (why == null) {
            worker.post(this::runNext);
            watch();
        } else {
            end(why);
        }
    }

    private void runNext() {
        Task next = takeUnlessEnded();
        if (next != null) {
            try {
                next.work().run();
            } finally {
                unfinished.decrementAndGet();
            }
        }
    }

    /** A stream must not complete after {@link #end} has taken one of its commands. */
    private synchronized @Nullable Task takeUnlessEnded() {
        return ended == null ? tasks.poll() : null;
    }

    /** Refuses all that wait or come later. The queue's thread ends with the node, and would never come to them. */
    void end(RaftException why) {
        synchronized (this) {
            ended = why;
        }
        Task next;
        while ((next = tasks.poll()) != null) {
            next.refuse().accept(why);
        }
    }
}
