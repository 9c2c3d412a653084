package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The reads that wait at one leader, and need no entry in the log (§8, thesis §6.4).
 *
 * <p>A read may be served at the commit index of the moment at which it came, once a quorum has shown that no newer leader existed at that
 * moment. Reads are numbered, and each heartbeat carries the number of the newest read. So one answer confirms all reads up to that number.
 *
 * <p>At most {@code maxPendingReads} reads wait, including the answers that the runtime has not taken yet.
 */
final class LeaderReads {

    private record Request(String from, ByteString context) {}

    private record Numbered(long number, Request request, long index) {}

    private final CoreConfig config;
    private final NodeState node;
    private final RaftLog log;
    private final Outbox outbox;
    private final Followers followers;
    private final Replication replication;

    /** Until a leader has committed an entry of its term, its commit index may lag. That holds for a sole voter too, after a restart. */
    private final List<Request> early = new ArrayList<>();

    private final ArrayDeque<Numbered> unconfirmed = new ArrayDeque<>();
    private long newest;
    private boolean hasRoundsWithoutReads;

    LeaderReads(RoleContext context, Followers followers, Replication replication) {
        this.config = context.config();
        this.node = context.node();
        this.log = context.log();
        this.outbox = context.outbox();
        this.followers = followers;
        this.replication = replication;
    }

    StepOutcome add(String from, ByteString context) {
        if (early.size() + unconfirmed.size() + outbox.readStateCount() >= config.maxPendingReads) {
            return StepOutcome.PROPOSAL_DROPPED;
        }
        early.add(new Request(from, context));
        if (log.matches(log.commit(), node.term())) {
            releaseEarlyReads();
        }
        return StepOutcome.TAKEN;
    }

    /** The leader has committed an entry of its term. One round of heartbeats serves all reads that have waited for that. */
    void releaseEarlyReads() {
        if (early.isEmpty()) {
            return;
        }
        boolean needsNobody = node.needsNobody();
        for (Request request : Outbox.drain(early)) {
            if (needsNobody) {
                answer(request, log.commit());
            } else {
                unconfirmed.add(new Numbered(++newest, request, log.commit()));
            }
        }
        if (!needsNobody) {
            replication.sendHeartbeats(heartbeatContext());
        }
    }

    boolean awaitHeartbeats() {
        return !unconfirmed.isEmpty();
    }

    /** Takes a number without a read. The next heartbeats carry that number, so their answers show that they were sent after this call. */
    long beginRound() {
        hasRoundsWithoutReads = true;
        return ++newest;
    }

    /** The highest number that a quorum of the current configuration has confirmed. */
    long confirmedRound() {
        return followers.confirmedBy(node.quorum(), member -> member.confirmedRead, newest);
    }

    /** The newest number in eight bytes, the highest byte first. It is empty if nothing waits for heartbeats. */
    ByteString heartbeatContext() {
        byte[] bytes = new byte[awaitHeartbeats() || hasRoundsWithoutReads ? Long.BYTES : 0];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) Long.rotateLeft(newest, (i + 1) * Byte.SIZE);
        }
        return ByteString.copyFrom(bytes);
    }

    void heartbeatAnswered(Progress member, ByteString context) {
        long number = 0;
        for (int i = 0; context.size() == Long.BYTES && i < Long.BYTES; i++) {
            number = (number << Byte.SIZE) | Byte.toUnsignedLong(context.byteAt(i));
        }
        if (number > 0 && number <= newest) { // No heartbeat of this leader has carried any other number.
            member.confirmedRead = Math.max(member.confirmedRead, number);
            answerConfirmed();
        }
    }

    /** Answers the reads that a quorum of the current configuration has confirmed. */
    void answerConfirmed() {
        long confirmed = followers.confirmedBy(node.quorum(), member -> member.confirmedRead, newest);
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().number <= confirmed) {
            Numbered read = unconfirmed.removeFirst();
            answer(read.request, read.index);
        }
    }

    private void answer(Request request, long index) {
        if (node.isSelf(request.from)) {
            outbox.confirmRead(new ReadState(index, request.context));
        } else {
            outbox.send(outbox.draft(MessageType.MSG_READ_INDEX_RESPONSE, request.from)
                    .setIndex(index)
                    .setMark(log.mark(index))
                    .addEntries(Entry.newBuilder().setData(request.context)));
        }
    }
}
