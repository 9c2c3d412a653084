package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.PendingProposal;
import io.reactorraft.internal.apply.ProposalBudget;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.Metric;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Schedulers;

/**
 * Takes the application's codec and the dry run off event loops. A caller on another thread does that work itself, which saves waking a
 * thread. But it also queues while commands wait here, because one of them may be an earlier command of the same caller.
 *
 * <p><b>Threads.</b> Any. The work runs in order, on a thread that may block.
 */
final class CommandQueue {
    /** Only reactor-netty marks its threads for Reactor. The class is known by its name, since Netty may be absent or shaded. */
    private static final ClassValue<Boolean> IS_OF_NETTY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> thread) {
            Class<?> parent = thread.getSuperclass();
            return thread.getName().endsWith("FastThreadLocalThread") || (parent != null && get(parent));
        }
    };

    private final NodeContext node;
    private final ProposalBudget budget;
    private final SerialQueue worker;
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private final AtomicInteger proposals = new AtomicInteger();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile @Nullable RaftException ended;

    /** A stream's command has no deadline. */
    private record Task(
            Runnable work,
            Consumer<RaftException> refuse,
            @Nullable Long deadlineNanos) {}

    CommandQueue(NodeContext node, ProposalBudget budget) {
        this.node = node;
        this.budget = budget;
        this.worker = new SerialQueue(node.threads().commands());
    }

    /** Whether the calling thread must leave its command to this queue. */
    boolean isNeeded() {
        return unfinished.get() > 0
                || Schedulers.isInNonBlockingThread()
                || IS_OF_NETTY.get(Thread.currentThread().getClass());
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
            long deadlineNanos =
                    node.nanoTime() + node.config().requestTimeout().toNanos();
            add(new Task(() -> begin(sink, deadlineNanos), why -> refuse(sink, why), deadlineNanos));
            watch();
        });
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
        isWatched.set(false);
        long now = node.nanoTime();
        for (Task task : tasks) {
            Long deadlineNanos = task.deadlineNanos();
            if (deadlineNanos != null && now - deadlineNanos < 0) {
                watch();
                return;
            }
            if (deadlineNanos != null && tasks.remove(task)) {
                proposals.decrementAndGet();
                unfinished.decrementAndGet();
                task.refuse().accept(tooLate());
            }
        }
    }

    private RaftException tooLate() {
        return budget.overloaded("the command waited too long for the codec or the dry runs of earlier commands");
    }

    private void refuse(MonoSink<Void> sink, RaftException why) {
        node.record(Metric.PROPOSALS_REFUSED, 1);
        if (node.signals().backlog() > PendingProposal.ToSubscriber.MAX_QUEUED_REFUSALS) {
            sink.error(why); // the signal thread is blocked: better here than without a bound
        } else {
            node.signals().post(() -> sink.error(why));
        }
    }

    /** Runs the work in its turn, or else {@code refuse} if the node stops first. The caller limits what it has waiting. */
    void post(Runnable work, Consumer<RaftException> refuse) {
        add(new Task(work, refuse, null));
    }

    private void add(Task task) {
        unfinished.incrementAndGet();
        tasks.add(task); // registered first, checked second: none is forgotten at the end
        RaftException why = ended;
        if (why == null) {
            worker.post(this::runNext);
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
