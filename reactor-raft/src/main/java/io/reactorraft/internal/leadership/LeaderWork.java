package io.reactorraft.internal.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs an application's work while this node leads. The work is cancelled on the signal thread before {@link
 * RaftNode#leadership} shows the loss: {@code cancel()} has returned before anybody sees FOLLOWER.
 *
 * <p>Values of the work arrive on the thread that emits them.
 */
public final class LeaderWork {
    private static final long NOT_LEADING = -1;

    /**
     * Cancels work at once, on the calling thread. If the work throws then, that is logged, and other work is cancelled
     * all the same.
     */
    private static final Scheduler CANCELLING = Schedulers.fromExecutor(Runnable::run);

    private final MemberDirectory members;
    private final Flux<Leadership> terms;
    private final SerialQueue signals;
    private final AtomicInteger calls = new AtomicInteger(); // of leaderOnly, which run
    private volatile @Nullable Runnable afterLastCall;

    public LeaderWork(LeadershipBroadcaster broadcaster, MemberDirectory members) {
        this.signals = broadcaster.signals();
        this.members = members;
        // One value for each leadership. A later term is another leadership, even if the loss in between was not seen.
        this.terms = broadcaster
                .leaderWorkFlux()
                .distinctUntilChanged(seen -> seen.leading() ? (Long) seen.term() : (Long) NOT_LEADING);
    }

    public <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work) {
        return terms.switchMap(seen -> seen.leading() ? begin(work, seen) : Flux.empty());
    }

    public <T> Mono<T> leaderOnly(Function<? super Leadership, ? extends Mono<? extends T>> work) {
        return Mono.defer(() -> {
            AtomicBoolean begun = new AtomicBoolean();
            Flux<Signal<T>> told = terms.switchMap(seen -> {
                if (begun.getAndSet(true)) {
                    return Flux.error(new RaftException.OutcomeUnknown(
                            "leadership was lost and the work cancelled; what it had begun may have taken effect"));
                }
                return seen.leading()
                        ? counted(LeaderWork.<T>begin(work, seen)).materialize()
                        : Flux.error(notLeader(seen));
            });
            return told.takeUntil(signal -> !signal.isOnNext())
                    .<T>dematerialize()
                    .singleOrEmpty();
        });
    }

    private <T> Flux<T> counted(Flux<T> call) {
        return call.doFirst(calls::incrementAndGet).doFinally(signal -> {
            Runnable waiting = calls.decrementAndGet() == 0 ? afterLastCall : null;
            if (waiting != null) {
                signals.post(waiting);
            }
        });
    }

    /**
     * Runs the task at a moment at which no call of {@link #leaderOnly} runs, and then completes. Calls begin on the signal thread, and
     * the task runs there, so none begins in between. For one subscriber at a time.
     */
    Mono<Void> betweenCalls(Runnable task) {
        return Mono.create(sink -> {
            AtomicBoolean isDone = new AtomicBoolean();
            Runnable check = () -> {
                if (calls.get() == 0 && !isDone.getAndSet(true)) {
                    task.run();
                    sink.success();
                }
            };
            afterLastCall = check;
            sink.onDispose(() -> {
                isDone.set(true);
                afterLastCall = null;
            });
            signals.post(check);
        });
    }

    private static <T> Flux<T> begin(
            Function<? super Leadership, ? extends Publisher<? extends T>> work, Leadership seen) {
        return Flux.<T>from(work.apply(seen)).cancelOn(CANCELLING);
    }

    private RaftException.NotLeader notLeader(Leadership seen) {
        String leader = seen.leaderId();
        return leader == null
                ? new RaftException.NotLeader("this node does not lead, and nobody is known to", null)
                : new RaftException.NotLeader("this node does not lead; " + leader + " does", members.find(leader));
    }
}
