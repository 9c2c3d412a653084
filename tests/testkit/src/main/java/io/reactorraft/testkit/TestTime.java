package io.reactorraft.testkit;

import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.VirtualNode;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;

/**
 * The wall clock of all members of a {@link TestRaft}.
 *
 * <p>A leader ignores a jump of its own clock until its peers confirm it, and these members ask each other only once an hour. But a leader
 * trusts its clock while that lies between the clocks of its two peers. So each member is told that one peer is as far ahead as this clock
 * can ever get.
 *
 * <p><b>Threads.</b> Any; {@link #advance} may wait.
 */
final class TestTime implements InstantSource {
    static final Duration MAX_ADVANCE = Duration.ofDays(36_525);

    /** By member, the term in which it has last compared the clocks. */
    private final Map<String, Long> comparedIn = new ConcurrentHashMap<>();

    private volatile long firstTerm;
    private volatile Duration advanced = Duration.ZERO;

    @Override
    public Instant instant() {
        return Instant.now().plus(advanced);
    }

    /** The same builder, whose node reads this clock. */
    <C, R> RaftNodeBuilder<C, R> join(RaftNodeBuilder<C, R> builder, String id, InMemoryTransport transport) {
        transport.reportSkew(id.equals("n3") ? "n2" : "n3", MAX_ADVANCE);
        comparedIn.put(id, 0L);
        // A node records its term after each comparison.
        RaftMetrics metrics = (metric, group, peer, value) -> {
            if (metric == Metric.TERM) {
                comparedIn.put(id, value);
            }
        };
        return VirtualNode.withWallClock(builder, this).metrics(metrics);
    }

    /** All members have met before this term. */
    void started(long term) {
        firstTerm = term;
    }

    synchronized void advance(Duration duration, Duration patience) {
        if (duration.isNegative() || duration.compareTo(MAX_ADVANCE.minus(advanced)) > 0) {
            throw new IllegalArgumentException("time can only advance, and by 100 years in all. It has advanced by "
                    + advanced + ", got " + duration);
        }
        // A member disregards what it hears of its peers just after a jump, so it must have heard them before the first
        // one.
        if (!haveAllCompared()) {
            Flux.interval(Duration.ofMillis(2))
                    .onBackpressureDrop()
                    .takeUntil(look -> haveAllCompared())
                    .blockLast(patience);
        }
        advanced = advanced.plus(duration);
    }

    private boolean haveAllCompared() {
        return comparedIn.values().stream().allMatch(term -> term >= firstTerm);
    }
}
