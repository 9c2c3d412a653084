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

/** The leadership of the group, as the application's {@link RaftLeadership} shows it. */
public final class GroupLeadership implements RequiredLeadership {
    private final Supplier<RaftLeadership> leadership;

    /** The bean is asked for at the first call: beans around which a proxy is put may be made before it. */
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

    /** Completes once the leadership of this term is over, even if the thread that shows the changes is busy. */
    public static Mono<Void> lossByStatus(RaftLeadership leadership, long term) {
        return lossByStatus(leadership, term, leads(leadership.current(), term));
    }

    /** A leader without its lease is a candidate in the same term. So a candidate comes before the leadership only until that was seen. */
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
     * The first change is the one shown last. It may be older than the leadership that the work began in, or newer, if the
     * application's own {@link RaftLeadership} shows its changes first.
     */
    private boolean isLoss(long index, Leadership seen, long term) {
        return !leads(seen, term)
                && (index > 0
                        || !isBefore(seen, term)
                        || !leads(leadership.get().current(), term));
    }

    /** Whether a leadership in this term may come after what was seen. */
    private static boolean isBefore(Leadership seen, long term) {
        return seen.term() < term || (seen.term() == term && seen.role() == Role.CANDIDATE);
    }

    private static boolean leads(Leadership seen, long term) {
        return seen.leading() && seen.term() == term;
    }
}
