package io.reactorraft.internal.context;

import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberList;
import io.reactorraft.replicated.Roster;
import java.util.Collection;
import java.util.Objects;

/** How a node joins its group and leaves it. The defaults are those of fixed members, and a {@code Discovery} overrides them. */
public interface MembershipPolicy {
    /** An operator chooses the members. Each keeps its id, its vote and its data directory across restarts. */
    MembershipPolicy FIXED = new MembershipPolicy() {};

    /** Each start joins under a new id with an empty directory, and each stop leaves. The leader chooses the voters. */
    MembershipPolicy SELF_MANAGED = new MembershipPolicy() {
        @Override
        public boolean isFoundedByOne() {
            return true;
        }

        @Override
        public boolean choosesVoters() {
            return true;
        }

        @Override
        public boolean leavesAtStop() {
            return true;
        }

        @Override
        public boolean keepsItsLog() {
            return false;
        }

        // A learner needs the voters alone. Else 50 members would hold 2,450 connections.
        @Override
        public Collection<Member> toDial(Roster roster, boolean isLearner) {
            return isLearner
                    ? roster.all().stream()
                            .filter(member -> !member.getLearner())
                            .toList()
                    : roster.all();
        }

        // The leader gives a learner a vote first.
        @Override
        public boolean staysVoter(Roster roster, Member member) {
            return member.getStage() == Member.Stage.STAYS;
        }

        @Override
        public String cureForOtherCode(String leaderId) {
            return "Restart this instance with the leader's code while the leader runs, so that it gets the group's state";
        }
    };

    /** Whether a group begins with one voter and a snapshot, and the others join it. Otherwise its first members begin it together. */
    default boolean isFoundedByOne() {
        return false;
    }

    /** Whether the leader gives and takes votes by itself, so that nobody changes the members by hand. */
    default boolean choosesVoters() {
        return false;
    }

    /** Whether a stop removes the member. Its id then never returns, and its state machines go on to the next membership. */
    default boolean leavesAtStop() {
        return false;
    }

    /** Whether a later node opens the log again. Otherwise acknowledged writes outlast this node only in its state machines. */
    default boolean keepsItsLog() {
        return true;
    }

    /** The members to which this node connects. */
    default Collection<Member> toDial(Roster roster, boolean isLearner) {
        return roster.all();
    }

    /** Whether the member could lead without having to hand over again. */
    default boolean staysVoter(Roster roster, Member member) {
        MemberList target = roster.target();
        return !member.getLearner()
                && (!roster.isUnderWay()
                        || Objects.requireNonNull(target).getMembersList().stream()
                                .anyMatch(wanted -> wanted.getId().equals(member.getId()) && !wanted.getLearner()));
    }

    /** What an operator does with a member whose code decides otherwise than that of this leader. */
    default String cureForOtherCode(String leaderId) {
        return "Start this member with the code that " + leaderId + " ran then, and replace it if it differs again";
    }
}
