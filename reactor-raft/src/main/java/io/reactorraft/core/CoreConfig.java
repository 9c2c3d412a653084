package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.TermStart;
import java.util.List;

/**
 * The settings of a core, made by {@link #builder}. Times are in ticks, and sizes are in bytes of entry data.
 * Immutable.
 */
public final class CoreConfig implements Cloneable {

    /** {@link Builder#maxAppendBytes} and the like: no limit. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    /** Twice as many, the longest timeout there is, still fit into an int. */
    private static final int MAX_ELECTION_TICKS = 1 << 29;

    final String id;

    // The builder alone sets these, before anybody else sees them.
    String groupId = "default";
    int electionTicks = 10;
    int heartbeatTicks = 1;
    int restTicks = 1;
    long tickNanos = 100_000_000;
    long maxAppendBytes = 1 << 20;
    long maxCommittedBytes = 4 << 20;
    long maxUncommittedBytes = NO_LIMIT;
    int maxInflightMessages = 512;
    long maxInflightBytes = 16 << 20;
    boolean preVote = true;
    boolean checkQuorum = true;
    boolean proposalForwarding = true;
    boolean leases;
    boolean mayHavePromised;
    int maxPendingReads = 4096;
    long seed;
    boolean marksTerms;
    boolean hasStore;
    List<TermStart> termStarts = List.of();
    ByteString dataId = ByteString.EMPTY;
    Disks disks = Disks.UNRECORDED;

    private CoreConfig(String id) {
        this.id = id;
    }

    @Override
    protected CoreConfig clone() {
        try {
            return (CoreConfig) super.clone();
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private void validate() {
        require(!id.isEmpty(), "id must not be empty");
        require(tickNanos > 0, "tickNanos must be positive");
        require(heartbeatTicks > 0, "heartbeatTicks must be positive");
        require(electionTicks > heartbeatTicks, "electionTicks must be more than heartbeatTicks");
        require(
                restTicks > 0 && restTicks <= Math.max(1, electionTicks / 3),
                "restTicks must be positive, and at most a third of electionTicks");
        require(electionTicks <= MAX_ELECTION_TICKS, "electionTicks must not be more than " + MAX_ELECTION_TICKS);
        require(maxPendingReads > 0, "maxPendingReads must be positive");
        require(maxInflightMessages > 0, "maxInflightMessages must be positive");
        require(
                maxAppendBytes >= 0 && maxCommittedBytes >= 0 && maxUncommittedBytes >= 0 && maxInflightBytes >= 0,
                "a limit must not be negative");
        require(!leases || checkQuorum, "leases need check-quorum");
    }

    private static void require(boolean valid, String rule) {
        if (!valid) {
            throw new IllegalArgumentException(rule);
        }
    }

    /** The defaults, for the node {@code id}. */
    public static Builder builder(String id) {
        return new Builder(id);
    }

    /** Puts a config together. */
    public static final class Builder {
        private final CoreConfig draft;

        private Builder(String id) {
            draft = new CoreConfig(id);
        }

        /** Put into every message. */
        public Builder groupId(String groupId) {
            draft.groupId = groupId;
            return this;
        }

        /** A follower that hears nothing for this long, up to twice as long at random, campaigns (§5.2). 10. */
        public Builder electionTicks(int electionTicks) {
            draft.electionTicks = electionTicks;
            return this;
        }

        /** How often a leader shows that it lives; less than {@code electionTicks}. 1. */
        public Builder heartbeatTicks(int heartbeatTicks) {
            draft.heartbeatTicks = heartbeatTicks;
            return this;
        }

        /**
         * How many ticks may pass at once for a node that has nothing to do but to be there, see {@link RawNode#restTicks}. The
         * heartbeats of such a leader are so far apart where that is more than {@link #heartbeatTicks}, so a follower must be
         * patient enough to miss one. 1.
         */
        public Builder restTicks(int restTicks) {
            draft.restTicks = restTicks;
            return this;
        }

        /** The length of a tick, from which that of a promise follows: see {@link Promises}. 100 ms. */
        public Builder tickNanos(long tickNanos) {
            draft.tickNanos = tickNanos;
            return this;
        }

        /** Entries in one append message; a single larger entry goes alone. 0: one entry a message. 1 MiB. */
        public Builder maxAppendBytes(long maxAppendBytes) {
            draft.maxAppendBytes = maxAppendBytes;
            return this;
        }

        /** Entries handed out for applying and not yet applied. 0: as {@code maxAppendBytes}. 4 MiB. */
        public Builder maxCommittedBytes(long maxCommittedBytes) {
            draft.maxCommittedBytes = maxCommittedBytes;
            return this;
        }

        /** A leader's uncommitted entries, above which it drops proposals. 0 and the default: no limit. */
        public Builder maxUncommittedBytes(long maxUncommittedBytes) {
            draft.maxUncommittedBytes = maxUncommittedBytes;
            return this;
        }

        /** Append messages on their way to one follower. 512. */
        public Builder maxInflightMessages(int maxInflightMessages) {
            draft.maxInflightMessages = maxInflightMessages;
            return this;
        }

        /** Bytes of entries on their way to one follower. 0: no limit. 16 MiB. */
        public Builder maxInflightBytes(long maxInflightBytes) {
            draft.maxInflightBytes = maxInflightBytes;
            return this;
        }

        /** Ask first whether an election could be won (thesis §9.6). On. */
        public Builder preVote(boolean preVote) {
            draft.preVote = preVote;
            return this;
        }

        /**
         * A leader that has not heard from a quorum for an election timeout steps down (thesis §6.2). On.
         */
        public Builder checkQuorum(boolean checkQuorum) {
            draft.checkQuorum = checkQuorum;
            return this;
        }

        /** Whether a follower hands proposals to its leader; off: it drops them. On. */
        public Builder proposalForwarding(boolean proposalForwarding) {
            draft.proposalForwarding = proposalForwarding;
            return this;
        }

        /**
         * Whether this node keeps leases (thesis §6.4.1): see {@link Promises} and {@link RawNode#lease}. This, or {@link
         * #mayHavePromised}, must be on whenever the node restarts, or its last promise is broken. Off; see {@link RawNode#keepLeases}.
         */
        public Builder leases(boolean leases) {
            draft.leases = leases;
            return this;
        }

        /**
         * Whether this node may have kept leases before it was started: until {@link RawNode#promisedNothing} it stands by a
         * promise of an election timeout, without making any from now on. Off.
         */
        public Builder mayHavePromised(boolean mayHavePromised) {
            draft.mayHavePromised = mayHavePromised;
            return this;
        }

        /** Reads that wait for their answer; one more is dropped. 4096. */
        public Builder maxPendingReads(int maxPendingReads) {
            draft.maxPendingReads = maxPendingReads;
            return this;
        }

        /**
         * Whether this node, as a leader, begins its term with an entry that has a random mark, and not with an empty one: see {@link
         * TermStarts}. Off.
         */
        public Builder marksTerms(boolean marksTerms) {
            draft.marksTerms = marksTerms;
            return this;
        }

        /** Whether a leader commits a write only once a store has it: see {@link StoreGate}. Off. */
        public Builder hasStore(boolean hasStore) {
            draft.hasStore = hasStore;
            return this;
        }

        /** The latest terms of the log, as a snapshot and the log have them; none that is missing, up to the end of the log. None. */
        public Builder termStarts(List<TermStart> termStarts) {
            draft.termStarts = List.copyOf(termStarts);
            return this;
        }

        /** The id of this node's own data directory. None. */
        public Builder dataId(ByteString dataId) {
            draft.dataId = dataId;
            return this;
        }

        /** The data directories of the configuration with which the node starts. None are recorded. */
        public Builder disks(Disks disks) {
            draft.disks = disks;
            return this;
        }

        /** Where all randomness comes from. */
        public Builder seed(long seed) {
            draft.seed = seed;
            return this;
        }

        /**
         * The config.
         *
         * @throws IllegalArgumentException where values do not fit together
         */
        public CoreConfig build() {
            draft.validate();
            CoreConfig config = draft.clone(); // as the builder may go on
            long maxCommittedBytes = config.maxCommittedBytes == 0 ? config.maxAppendBytes : config.maxCommittedBytes;
            config.maxCommittedBytes = Math.max(maxCommittedBytes, 1);
            config.maxUncommittedBytes = config.maxUncommittedBytes == 0 ? NO_LIMIT : config.maxUncommittedBytes;
            return config;
        }
    }
}
