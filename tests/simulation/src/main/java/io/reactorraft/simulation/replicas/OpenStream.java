package io.reactorraft.simulation.replicas;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.stream.GapException;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.function.Consumer;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** One subscription to the committed commands of a member. It requests only when it is told to. */
final class OpenStream extends BaseSubscriber<Committed<Long>> {
    private static final long NOT_YET = Long.MAX_VALUE;

    /** A stream ends within a few ticks after its member has halted. */
    private static final long NOTICED_NANOS = Group.nanos(1_500);

    private final Group group;
    private final SimulatedWorld world;
    private final StreamOracle oracle;
    private final Replica replica;
    private final Consumer<Bookmark> onBookmark;

    /** A compaction up to the member's snapshot may be under way when the stream opens. */
    private final long heldAfter;

    private Bookmark at;
    private long demand;
    private long haltedSinceNanos = NOT_YET;
    private boolean hasGap;

    OpenStream(Group group, StreamOracle oracle, Replica replica, Bookmark from, Consumer<Bookmark> onBookmark) {
        this.group = group;
        this.world = group.world();
        this.oracle = oracle;
        this.replica = replica;
        this.at = from;
        this.heldAfter = replica.host().snapshotIndex();
        this.onBookmark = onBookmark;
    }

    void open() {
        world.tell("subscriber", () -> "asks " + replica.id() + " for " + at);
        Bookmark from = at;
        group.count(from.origin());
        Door.of(replica.node(), from.machine())
                .committed()
                .apply(from.position())
                .subscribe(this);
        if (at.history() == replica.history()
                && at.index() > replica.node().status().appliedIndex()) {
            group.count(Reached.STREAM_AHEAD_OF_ITS_MEMBER);
        }
    }

    Replica replica() {
        return replica;
    }

    Bookmark at() {
        return at;
    }

    boolean hasGap() {
        return hasGap;
    }

    void demand(long count) {
        demand = count == Long.MAX_VALUE || demand == Long.MAX_VALUE ? Long.MAX_VALUE : demand + count;
        request(count);
    }

    /** Called every now and then. */
    void checkHalt() {
        if (!Operator.isHalted(replica)) {
            haltedSinceNanos = NOT_YET;
        } else if (haltedSinceNanos == NOT_YET) {
            haltedSinceNanos = world.now();
        } else if (world.now() - haltedSinceNanos > NOTICED_NANOS) {
            world.violation("the stream of " + at + " stays open, although " + replica.id() + " has halted");
        }
    }

    /** The member's process goes, and its client notices. */
    void loseMember() {
        if (replica.hasEnded() && !isDisposed()) {
            world.violation("the stream of " + at + " stays open, although " + replica.id() + " has ended");
        }
        dispose();
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {}

    @Override
    protected void hookOnNext(Committed<Long> command) {
        if (demand == 0) {
            world.violation(replica.id() + " streams " + command + " without demand");
        }
        demand -= demand == Long.MAX_VALUE ? 0 : 1;
        if (at.index() + 1 < replica.host().firstIndex()) {
            group.count(Reached.STREAM_FROM_BEFORE_THE_LOG);
        }
        at = oracle.streamed(replica, at, command);
        onBookmark.accept(at);
    }

    @Override
    protected void hookOnComplete() {
        world.violation("the stream of " + at + " completes on " + replica.id());
    }

    @Override
    protected void hookOnError(Throwable why) {
        if (why instanceof GapException gap) {
            hasGap = true;
            oracle.gap(replica, at, gap, heldAfter);
        } else if (why instanceof RaftException.Stopped) {
            world.tell("subscriber", () -> "is told " + why);
            group.count(Reached.STREAM_STOPPED);
        } else {
            world.violation("the stream of " + at + " fails on " + replica.id() + " with " + why);
        }
    }
}
