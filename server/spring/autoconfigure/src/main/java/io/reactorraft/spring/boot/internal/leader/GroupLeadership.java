package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.function.Tuple2;

/**
 * The leadership that a {@code @LeaderOnly} method without a name needs: the leadership of the group, as the bean
 * {@link RaftLeadership} reports it.
 *
 * <p>A publisher is tied to the term in which it began, and is cancelled when this instance stops leading in that term.
 * The class follows the stream of changes, and also polls the status, because the application may keep the stream's
 * thread busy while another instance already leads. Thread-safe.
 */
public final class GroupLeadership implements RequiredLeadership {
    private final Supplier<RaftLeadership> leadership;

    /** Looks the bean up only at the first call, because guarded beans may be created before it. */
    GroupLeadership(Supplier<RaftLeadership> leadership) {
        this.leadership = SingletonSupplier.of(leadership);
    }

    @Override
    public boolean isHeld() {
        return leadership.get().isLeader();
    }

    @Override
    public @Nullable UnaryOperator<Flux<Object>> untilLoss() {
        Leadership now = leadership.get().current();
        long term = now.term();
        return now.leading()
                ? work -> work.takeUntilOther(lossOf(term)).takeUntilOther(lossByStatus(leadership.get(), term, true))
                : null;
    }

    /**
     * Polls the status, and completes once the leadership of this term is over, even if the stream of changes is held
     * up.
     */
    public static Mono<Void> lossByStatus(RaftLeadership leadership, long term) {
        return lossByStatus(leadership, term, leads(leadership.current(), term));
    }

    /**
     * Polls for the loss. A candidate in this term is either about to lead, or is a leader that has lost its lease. So
     * the role of a candidate counts as a loss only after the leadership was seen.
     */
    private static Mono<Void> lossByStatus(RaftLeadership leadership, long term, boolean wasSeen) {
        AtomicBoolean hasLed = new AtomicBoolean(wasSeen);
        return OwnThreads.afterLoss(() -> {
            Leadership now = leadership.current();
            if (leads(now, term)) {
                hasLed.set(true);
                return false;
            }
            return hasLed.get() || !isBefore(now, term);
        });
    }

    private Mono<Leadership> lossOf(long term) {
        return leadership
                .get()
                .changes()
                .index()
                .filter(change -> isLoss(change.getT1(), change.getT2(), term))
                .map(Tuple2::getT2)
                .next();
    }

    /**
     * Returns whether a change ends the leadership of this term. The stream first replays its latest change, which is
     * no loss if it is older than that leadership. The replayed change may also be newer, if the application's own
     * {@link RaftLeadership} emits a change before it updates its status.
     */
    private boolean isLoss(long index, Leadership seen, long term) {
        return !leads(seen, term)
                && (index > 0
                        || !isBefore(seen, term)
                        || !leads(leadership.get().current(), term));
    }

    /** Returns whether a leadership in this term may still follow the state that was seen. */
    private static boolean isBefore(Leadership seen, long term) {
        return seen.term() < term || (seen.term() == term && seen.role() == Role.CANDIDATE);
    }

    private static boolean leads(Leadership seen, long term) {
        return seen.leading() && seen.term() == term;
    }
}
