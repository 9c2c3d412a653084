package io.reactorraft.simulation.replicas;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.proto.Check;
import io.reactorraft.proto.Entry;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The oracle of a {@link WrongRun}. It reads the checks in the committed log, and compares them with the lines that the ledgers really
 * have. No entry is skipped while it watches.
 *
 * <p>It exempts a command that no check covers, and that a later leader had in its log at its start, or got in a snapshot. Such a leader
 * does not know what the clients were told.
 */
final class Verdicts {
    private static final Pattern INDEX = Pattern.compile("the command at index (\\d+)");

    private final Group group;
    private final SimulatedWorld world;
    private final long after;
    private final Map<Long, Leader> leaders = new HashMap<>(); // by term
    private final Map<Long, Verdict> verdicts = new HashMap<>(); // by index
    private final Map<String, Halt> halts = new LinkedHashMap<>(); // by member and message
    private long readUpTo;
    private long unvouchedUpTo;
    private long doubtfulUpTo;

    /** The process that has led a term. */
    record Leader(String id, Code code, long lastIndexAtStart, long lastTermAtStart) {}

    record Verdict(boolean isAccepted, Leader leader) {}

    private record Halt(long index, Set<Long> accepted) {}

    /** Watches the entries after this index. */
    Verdicts(Group group, long after) {
        this.group = group;
        this.world = group.world();
        this.after = after;
        this.readUpTo = after;
        group.onStep(this::look);
    }

    private void look() {
        for (Replica replica : group.running()) {
            Leadership now = replica.node().status().leadership();
            if (now.role() == Role.LEADER && !leaders.containsKey(now.term())) {
                leaders.put(
                        now.term(),
                        new Leader(
                                replica.id(), replica.code(), replica.lastIndexAtStart(), replica.lastTermAtStart()));
                long inherited =
                        Math.max(replica.lastIndexAtStart(), replica.host().installedIndex());
                unvouchedUpTo = Math.max(unvouchedUpTo, inherited);
            }
            for (Alarm alarm : replica.differences()) {
                if (alarm.kind() == Alarm.Kind.OUTCOME_DIFFERS) {
                    halts.computeIfAbsent(replica.id() + " shows " + alarm, first -> {
                        world.tell("operator", () -> "sees that " + first);
                        return new Halt(indexOf(alarm), accepted(replica));
                    });
                }
            }
        }
        while (readUpTo + 1 < group.log().nextIndex()) {
            read(group.log().entry(++readUpTo));
        }
    }

    private void read(Entry entry) {
        Check check = CommittedLog.payloadOf(entry).getCheck();
        BitSet bits = BitSet.valueOf(check.getAccepted().asReadOnlyByteBuffer());
        for (long index = Math.max(after, check.getAfter()) + 1; index <= check.getLast(); index++) {
            Leader leader = Objects.requireNonNull(leaders.get(entry.getTerm()));
            Verdict verdict = new Verdict(bits.get((int) (index - check.getAfter() - 1)), leader);
            Verdict earlier = verdicts.putIfAbsent(index, verdict);
            // An entry of a later term has replaced what the process found in its log.
            if (index <= leader.lastIndexAtStart && group.log().entry(index).getTerm() <= leader.lastTermAtStart) {
                world.violation(leader + " vouches for index " + index + ", which it has only replayed");
            } else if (earlier != null && earlier.isAccepted != verdict.isAccepted) {
                world.violation("no code can pass both checks of index " + index + ": " + earlier + ", " + verdict);
            }
        }
    }

    static long indexOf(Alarm alarm) {
        Matcher found = INDEX.matcher(alarm.message());
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }

    /** Null: no check covers the entry. */
    @Nullable
    Verdict of(long index) {
        return verdicts.get(index);
    }

    /** The operator has a differing state serve, which may lack what was acknowledged so far. */
    void giveUp() {
        doubtfulUpTo = readUpTo;
    }

    boolean isExempt(long index) {
        return index <= doubtfulUpTo || (index <= unvouchedUpTo && !verdicts.containsKey(index));
    }

    /** The indices of the commands that its ledgers have. */
    static Set<Long> accepted(Replica replica) {
        return replica.ledgers().values().stream()
                .flatMap(ledger -> ledger.state().all().stream())
                .map(Line::index)
                .collect(Collectors.toSet());
    }

    /** The commands up to this index that only one of the two has accepted. */
    static Set<Long> between(Replica one, Replica other, long upTo) {
        Set<Long> ofOne = accepted(one);
        Set<Long> ofOther = accepted(other);
        Set<Long> differing = new TreeSet<>(ofOne);
        differing.addAll(ofOther);
        differing.removeIf(index -> index > upTo || ofOne.contains(index) == ofOther.contains(index));
        return differing;
    }

    /** Each halt must name the first command that the member has really decided otherwise than a check says. */
    void judgeHalts() {
        halts.forEach((what, halt) -> {
            Verdict verdict = verdicts.get(halt.index);
            boolean isAcceptedThere = halt.accepted.contains(halt.index);
            if (verdict == null || verdict.isAccepted == isAcceptedThere) {
                world.violation("a false halt: " + what + ", and the log has " + verdict);
            } else if (!what.contains((isAcceptedThere ? "accepted" : "rejected") + " it.")) {
                world.violation("the outcomes are mixed up: " + what);
            }
            verdicts.forEach((index, earlier) -> {
                if (index < halt.index && !isExempt(index) && earlier.isAccepted != halt.accepted.contains(index)) {
                    world.violation("the difference at index " + index + " is overlooked: " + what);
                }
            });
        });
    }

    boolean hasSeenHalt() {
        return !halts.isEmpty();
    }

    /** A member that serves again has what the checks say, and each acknowledged write that its group has not decided otherwise. */
    void judgeState(Replica replica) {
        Set<Long> accepted = accepted(replica);
        long applied = replica.node().status().appliedIndex();
        verdicts.forEach((index, verdict) -> {
            if (index <= applied && !isExempt(index) && verdict.isAccepted != accepted.contains(index)) {
                world.violation(replica.id() + " serves, and differs at index " + index + " from " + verdict);
            }
        });
        for (Machine machine : Machine.values()) {
            group.oracle().acknowledgements(machine).tailMap(after + 1).forEach((index, source) -> {
                Verdict verdict = verdicts.get(index);
                boolean isOverruled = verdict != null && !source.members().equals(Set.of(verdict.leader.id));
                if (!accepted.contains(index) && !isOverruled && !isExempt(index)) {
                    world.violation("a write is lost: " + replica.id() + " lacks index " + index + " of " + source);
                }
            });
        }
    }

    long overruledAcknowledgements() {
        return Stream.of(Machine.values())
                .flatMap(machine -> group.oracle().acknowledgements(machine).keySet().stream())
                .map(verdicts::get)
                .filter(verdict -> verdict != null && !verdict.isAccepted)
                .count();
    }
}
