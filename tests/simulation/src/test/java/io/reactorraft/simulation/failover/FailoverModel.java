package io.reactorraft.simulation.failover;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A model of two voters whose store fails over once, small enough to visit every state. It has the rules of the tie-break, and none of the
 * product's code.
 *
 * <p>Time passes in ticks. Any step may wait for any number of ticks, and any message or answer may be lost. That covers pauses, slow
 * calls and links that work in one direction. The standby may lack any suffix of the writes, and answers reads before its promotion.
 *
 * @param flaw the rule that is changed, or {@link Flaw#NONE}
 * @param failoverTicks the least time from the loss of the primary to the promotion of the standby
 */
record FailoverModel(Flaw flaw, int failoverTicks) {

    /** The window in ticks. Higher ages need not be told apart. */
    static final int WINDOW = 2;

    private static final int LAST_TERM = 2;
    private static final int BOTH = -1;

    /** A change of one rule. */
    enum Flaw {
        NONE,
        /** The rules of release 0.6. */
        NO_WINDOW,
        WINDOW_IS_CHECKED_ONLY_BEFORE_THE_WRITE,
        CONTACT_COUNTS_FROM_THE_ANSWER,
        VOTER_THAT_HAS_ASKED_STILL_CONFIRMS,
        READ_EXTENDS_THE_WINDOW,
        WRITE_REOPENS_THE_WINDOW,
        RECORD_NAMES_NO_LEADER
    }

    /** The group's record. {@code whole} is a voter's number, or {@link #BOTH}. */
    record Row(int term, int leader, int whole) {}

    enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER,
        LEADER_THAT_HAS_ASKED,
        ALONE
    }

    enum Phase {
        /** The other voter's confirmation is on its way back. */
        CONFIRMATION,
        /** The row was read, and the voter has yet to act on it. */
        READ,
        /** A write that expects the row is on its way. */
        WRITE,
        /** The store has taken the write, and the answer is on its way back. */
        WRITTEN
    }

    /** A round trip that is under way, with the ticks since its request. */
    record Trip(Phase phase, int age, @Nullable Row row, boolean breaksTie) {
        Trip older() {
            return new Trip(phase, Math.min(WINDOW, age + 1), row, breaksTie);
        }

        Trip in(Phase next) {
            return new Trip(next, age, next == Phase.WRITTEN ? null : row, breaksTie);
        }
    }

    /** @param age the ticks since the other voter had certainly not won */
    record Voter(
            Role role,
            int term,
            int age,
            @Nullable Trip contact,
            @Nullable Trip call) {
        Voter older(boolean keepsLateAnswers) {
            return new Voter(
                    role,
                    term,
                    Math.min(WINDOW, age + 1),
                    contact == null || (contact.age + 1 >= WINDOW && !keepsLateAnswers) ? null : contact.older(),
                    call == null ? null : call.older());
        }

        Voter as(Role next, int nextTerm) {
            return new Voter(next, nextTerm, age, contact, call);
        }

        Voter aged(int next) {
            return new Voter(role, term, Math.min(age, next), contact, call);
        }

        Voter withContact(@Nullable Trip next) {
            return new Voter(role, term, age, next, call);
        }

        Voter withCall(@Nullable Trip next) {
            return new Voter(role, term, age, contact, next);
        }

        boolean leads() {
            return role.compareTo(Role.LEADER) >= 0;
        }
    }

    /**
     * @param standby null once the primary is lost
     * @param ticksUntilPromotion -1 while a server takes writes
     * @param hasTwoWritersInATerm whether a voter has replaced the row that the other voter wrote in the same term
     */
    record Store(Row row, @Nullable Row standby, int ticksUntilPromotion, boolean hasTwoWritersInATerm) {}

    record State(List<Voter> voters, Store store) {
        State with(int self, Voter next) {
            return new State(self == 0 ? List.of(next, voters.get(1)) : List.of(voters.get(0), next), store);
        }

        State with(Store next) {
            return new State(voters, next);
        }

        boolean isAlone(int self) {
            return voters.get(self).role == Role.ALONE;
        }
    }

    /** Visits all states, and returns whether any state meets the condition. */
    boolean reaches(Predicate<State> condition) {
        Row row = new Row(1, 0, BOTH);
        State first = new State(
                List.of(new Voter(Role.LEADER, 1, 0, null, null), new Voter(Role.FOLLOWER, 1, 0, null, null)),
                new Store(row, row, -1, false));
        Set<State> seen = new HashSet<>(Set.of(first));
        Deque<State> open = new ArrayDeque<>(seen);
        while (!open.isEmpty() && !condition.test(open.peek())) {
            successors(open.remove()).stream().filter(seen::add).forEach(open::add);
        }
        return !open.isEmpty();
    }

    private List<State> successors(State now) {
        List<State> next = new ArrayList<>();
        Store store = now.store;
        int waits = store.ticksUntilPromotion;
        next.add(new State(
                now.voters.stream()
                        .map(voter -> voter.older(flaw == Flaw.CONTACT_COUNTS_FROM_THE_ANSWER))
                        .toList(),
                new Store(store.row, store.standby, waits > 0 ? waits - 1 : waits, store.hasTwoWritersInATerm)));
        if (store.standby != null) {
            next.add(now.with(new Store(store.row, store.row, -1, false)));
            next.add(now.with(new Store(store.standby, null, failoverTicks, false)));
        } else if (waits == 0) {
            next.add(now.with(new Store(store.row, null, -1, false)));
        }
        for (int self = 0; self < 2; self++) {
            Voter voter = now.voters.get(self);
            next.add(now.with(self, voter.withCall(null)));
            stepsOfCall(now, self, next);
            if (voter.role != Role.ALONE) {
                next.add(now.with(self, voter.withContact(null)));
                next.add(now.with(self, stepOfContact(voter, now.voters.get(1 - self))));
                next.add(now.with(self, voter.as(Role.FOLLOWER, voter.term)));
            }
        }
        return next;
    }

    /**
     * A follower asks its leader about the lease, and a leader sends a heartbeat. The question arrives at once, since a slower question only
     * makes the asker's window end sooner.
     */
    private Voter stepOfContact(Voter voter, Voter other) {
        Trip trip = voter.contact;
        if (trip != null) {
            return voter.withContact(null).aged(flaw == Flaw.CONTACT_COUNTS_FROM_THE_ANSWER ? 0 : trip.age);
        }
        boolean confirms = other.role == Role.LEADER || (other.role == Role.FOLLOWER && other.term == 1);
        return confirms || flaw == Flaw.VOTER_THAT_HAS_ASKED_STILL_CONFIRMS
                ? voter.withContact(new Trip(Phase.CONFIRMATION, 0, null, false))
                : voter;
    }

    private void stepsOfCall(State now, int self, List<State> next) {
        Voter voter = now.voters.get(self);
        Trip call = voter.call;
        if (call == null) {
            Row row = now.store.row;
            boolean isExtended = flaw == Flaw.READ_EXTENDS_THE_WINDOW && isOpen(voter) && row.whole != 1 - self;
            next.add(now.with(
                    self, voter.aged(isExtended ? 0 : WINDOW).withCall(new Trip(Phase.READ, WINDOW, row, false))));
        } else if (call.phase == Phase.READ && call.row != null) {
            next.add(now.with(self, ask(voter, self, call.row)));
            if (voter.leads() && mayWrite(call.row, voter.term, self)) {
                next.add(now.with(self, voter.withCall(new Trip(Phase.WRITE, 0, call.row, false))));
            }
        } else if (call.phase == Phase.WRITE) {
            next.add(write(now, self, call));
        } else {
            next.add(now.with(self, answered(voter, call)));
        }
    }

    private boolean isOpen(Voter voter) {
        return voter.age < WINDOW || flaw == Flaw.NO_WINDOW;
    }

    private boolean mayWrite(Row row, int term, int self) {
        return row.term < term || (row.term == term && (row.leader == self || flaw == Flaw.RECORD_NAMES_NO_LEADER));
    }

    private Voter ask(Voter voter, int self, Row row) {
        int term = voter.role == Role.FOLLOWER ? voter.term + 1 : voter.term;
        boolean isWhole = voter.leads() || row.whole != 1 - self;
        boolean mayAsk = voter.role != Role.ALONE && term <= LAST_TERM && row.term <= voter.term && isWhole;
        return mayAsk && isOpen(voter) && mayWrite(row, term, self)
                ? voter.as(voter.leads() ? Role.LEADER_THAT_HAS_ASKED : Role.CANDIDATE, term)
                        .withCall(new Trip(Phase.WRITE, 0, row, true))
                : voter;
    }

    /** Compares the content of the row. That lets more writes succeed than a version would. */
    private static State write(State now, int self, Trip call) {
        Voter voter = now.voters.get(self);
        Store store = now.store;
        if (store.ticksUntilPromotion >= 0 || !store.row.equals(call.row)) {
            return now;
        }
        Row row = new Row(voter.term, self, call.breaksTie || voter.role == Role.ALONE ? self : store.row.whole);
        boolean isSecond = store.hasTwoWritersInATerm || (store.row.term == row.term && store.row.leader != self);
        return now.with(self, voter.withCall(call.in(Phase.WRITTEN))).with(new Store(row, store.standby, -1, isSecond));
    }

    private Voter answered(Voter voter, Trip call) {
        Voter next =
                voter.withCall(null).aged(isOpen(voter) || flaw == Flaw.WRITE_REOPENS_THE_WINDOW ? call.age : WINDOW);
        boolean wins = call.breaksTie
                && voter.role != Role.FOLLOWER
                && (isOpen(next) || flaw == Flaw.WINDOW_IS_CHECKED_ONLY_BEFORE_THE_WRITE);
        return wins || voter.role == Role.ALONE ? new Voter(Role.ALONE, voter.term, WINDOW, null, null) : next;
    }
}
