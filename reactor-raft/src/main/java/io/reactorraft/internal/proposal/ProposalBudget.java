package io.reactorraft.internal.proposal;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.SharedBudget;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and the bytes of proposals that wait on this node. A proposal takes room from its subscription
 * until its subscriber has been told, so that a slow subscriber cannot pile up results. Proposals of other members have
 * a budget of their own: no subscriber here may keep them from writing. Any thread.
 */
public final class ProposalBudget {
    /** About what a waiting proposal takes of the heap, beside its command. */
    static final int BYTES_BESIDE_A_COMMAND = 640;

    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final RaftConfig config;
    private final SharedBudget.@Nullable Account ofHost;

    /** {@code ofHost} is null if the node has no host. */
    public ProposalBudget(RaftConfig config, SharedBudget.@Nullable Account ofHost) {
        this.config = config;
        this.ofHost = ofHost;
    }

    /** Makes room for so many entries. Answers why there is none, or null. */
    public RaftException.@Nullable Overloaded reserve(int entries, long size) {
        if (count.addAndGet(entries) > config.maxPendingProposals()) {
            count.addAndGet(-entries);
            return overloaded(
                    "too many proposals wait on this node (maxPendingProposals=" + config.maxPendingProposals() + ")");
        }
        if (bytes.addAndGet(size) > config.maxPendingBytes()) {
            releaseOwn(entries, size);
            return overloaded(
                    "too many bytes of proposals wait on this node (maxPendingBytes=" + config.maxPendingBytes() + ")");
        }
        if (ofHost != null && !ofHost.reserve(onTheHeap(entries, size))) {
            releaseOwn(entries, size);
            return overloaded("this group has used up its part of the bytes of proposals that may wait on its host"
                    + " (the host's maxPendingBytes=" + ofHost.limit() + ")");
        }
        return null;
    }

    public void release(int entries, long size) {
        releaseOwn(entries, size);
        if (ofHost != null) {
            ofHost.release(onTheHeap(entries, size));
        }
    }

    private static long onTheHeap(int entries, long size) {
        return size + (long) entries * BYTES_BESIDE_A_COMMAND;
    }

    private void releaseOwn(int entries, long size) {
        count.addAndGet(-entries);
        bytes.addAndGet(-size);
    }

    public int count() {
        return count.get();
    }

    /**
     * Entries that streams may add and still leave half of the budget to other proposals. It may be negative.
     *
     * @param wanted so many entries count as spare in an empty budget, even if they are more than its half
     */
    public long spareCount(long wanted) {
        long most = config.maxPendingProposals();
        long spare = Math.max(most / 2, Math.min(wanted, most)) - count.get();
        return Math.min(spare, spareOnHost() / BYTES_BESIDE_A_COMMAND);
    }

    /** The same in bytes. */
    public long spareBytes() {
        return Math.min(config.maxPendingBytes() / 2 - bytes.get(), spareOnHost());
    }

    private long spareOnHost() {
        return ofHost == null ? Long.MAX_VALUE : ofHost.room() / 2;
    }

    /** An error that says that trying again shortly may succeed. */
    public RaftException.Overloaded overloaded(String why) {
        return new RaftException.Overloaded(why + "; try again shortly", config.heartbeatInterval());
    }

    /**
     * An error of a leader whose disk is full. It hands leadership over, if another member can take it.
     *
     * @param lacks what it lacks; empty: room
     */
    public RaftException.Overloaded diskFull(String leaderId, String lacks) {
        return RaftException.Overloaded.diskFull(
                lacks.isEmpty()
                        ? "the disk of the leader " + leaderId + " is full, and it hands over where it can; make room"
                                + " there, or try again shortly"
                        : "the leader " + leaderId + " cannot go on with its log, and hands over where it can: "
                                + lacks,
                config.electionTimeout());
    }
}
