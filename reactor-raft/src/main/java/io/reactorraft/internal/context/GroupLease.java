package io.reactorraft.internal.context;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.core.TieBreak;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseQuestion;
import io.reactorraft.proto.LeaseReport;
import io.reactorraft.proto.WholeVoters;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The lease that a member needs in order to lead, if its group meets in a store. The default methods are for groups
 * without a store.
 *
 * <p><b>Threads.</b> Any. No method blocks.
 */
public interface GroupLease {

    GroupLease NONE = new GroupLease() {};

    /** The latest format of a store that this release knows. In format 2, a write is committed only once the store has it. */
    int STORE_FORMAT = 2;

    /** Whether the commit of a write waits for the store. */
    default boolean storesWrites() {
        return false;
    }

    /** Why this leader could not store a write now, or null if it could. */
    default @Nullable NoWrites whyNoWrites(long term) {
        return null;
    }

    /** This member has won that term; 0: it does not lead. */
    default void leads(long term) {}

    /** Whether the leader of this term may take proposals, confirm reads and do leader-only work. */
    default boolean holds(long term) {
        return true;
    }

    /** This member has won that term, and has applied all earlier entries; 0: it does not lead. */
    default void elected(long term) {}

    /** Whether this member leads, with or without the lease. Only a group with a store tells. */
    default boolean isElected() {
        return false;
    }

    /** Runs a peer's read once the lease holds. The peer's next read replaces it. */
    default void whenHeld(String peerId, Runnable read) {
        read.run();
    }

    /** Why the group does not serve; empty if this member knows of no trouble with the lease. */
    default String whyNotHeld() {
        return "";
    }

    /** Whether this leader has heard lately that the member could renew the lease. */
    default boolean isStoreReachedBy(String peerId) {
        return true;
    }

    /** Whether one of two voters can go on alone, so that two members may both vote. */
    default boolean breaksTies() {
        return false;
    }

    /** From now on the renewals of this leader name these voters as whole. With null they leave the record's names alone. */
    default void vouch(@Nullable WholeVoters whole) {}

    /**
     * Reads the record, lets the voter decide, and has the record name this member alone. Completes if the voter continues alone, or no
     * longer asks. Fails with a {@link TieRefusedException}, or with the error of the store.
     */
    default Mono<Void> breakTie(Voter voter) {
        return Mono.empty();
    }

    /**
     * This leader begins a round of heartbeats. It runs the result once its quorum has answered that round, which shows that the other of
     * two voters had not broken a tie. A tie may be broken only soon after such a contact.
     */
    default Runnable beginContact() {
        return () -> {};
    }

    /** This member follows the other of two voters. It asks that leader for a contact, unless the last contact is recent. */
    default void keepContact() {}

    /** What this node shows when it asks to join. */
    default ByteString proof() {
        return ByteString.EMPTY;
    }

    /** Whether a leader may let in the node that shows this proof. */
    default boolean admits(String id, ByteString proof) {
        return true;
    }

    /** Answers another member. */
    default Mono<LeaseReport> answer(String peerId, LeaseQuestion question) {
        return Mono.error(RaftException.Rejected.notAppended("this group does not meet in a store"));
    }

    /**
     * Why a write is not appended. It would hold up all later entries, such as the heartbeats of those who hold locks.
     *
     * @param isBrief whether the write should wait, and not be refused at once
     */
    record NoWrites(String reason, boolean isBrief) {}

    /** The core's side of a tie-break. Both methods ask the run loop. */
    interface Voter {
        /** Emits the request to write into this record. It is empty if the other voter is back. */
        Mono<TieBreak.Request> decide(GroupRecord record);

        /** The record has taken the request in time. Emits false if the request is out of date. */
        Mono<Boolean> accept(TieBreak.Request request);
    }

    /** This voter may not continue alone. The message completes a sentence that ends with "because". */
    final class TieRefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public TieRefusedException(String reason) {
            super(reason, null, false, false);
        }
    }
}
