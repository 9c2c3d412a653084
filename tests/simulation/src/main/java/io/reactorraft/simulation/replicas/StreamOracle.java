package io.reactorraft.simulation.replicas;

import io.reactorraft.Committed;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Positioned;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Judges streamed commands, reads at a position, and gaps. Each command must equal a call of {@code apply}. The states that clients put
 * together go to the {@link Oracle}, which notices a command that is missing or was undone.
 */
final class StreamOracle {
    private final Group group;
    private final SimulatedWorld world;
    private final Oracle oracle;
    private final Map<Long, String> undone = new TreeMap<>(); // who was told UNDONE, by the index of the position
    private final List<Committed<Long>> streamed = new ArrayList<>();

    StreamOracle(Group group) {
        this.group = group;
        this.world = group.world();
        this.oracle = group.oracle();
    }

    /** The member's stream emits the command after this bookmark. Answers the next bookmark. */
    Bookmark streamed(Replica replica, Bookmark before, Committed<Long> command) {
        String what = replica.id() + " streams " + command + " after " + before;
        world.tell("subscriber", () -> what);
        Set<Committed<Long>> calls = oracle.calls(before.machine()).getOrDefault(command.index(), Set.of());
        if (before.history() != replica.history()) {
            world.violation(what + ", which is of another history");
        } else if (!calls.contains(command)) {
            world.violation(what
                    + (calls.isEmpty() ? ", and no call of apply has returned there" : ", and apply got " + calls));
        } else if (command.index() <= before.index()) {
            world.violation(what + ", which has that command already");
        } else if (command.index() > ledger(replica, before.machine()).reachedIndex()
                && command.index() > replica.node().status().appliedIndex()) {
            world.violation(what + ", and has not applied it");
        }
        group.count(
                before.machine() == Machine.APPLICATION
                        ? Reached.STREAMED_COMMAND
                        : Reached.STREAMED_COMMAND_OF_A_PART);
        if (command.version() > 1) {
            group.count(Reached.STREAMED_COMMAND_OF_A_LATER_VERSION);
        }
        streamed.add(command);
        Bookmark next = before.after(command);
        oracle.shown(replica.id(), "streams", next.machine(), next.index(), next.state());
        return next;
    }

    /** The member says that it had this state at this position. */
    Bookmark positioned(Replica replica, Machine machine, Positioned<Line> answer, Reached origin) {
        Bookmark at = new Bookmark(machine, replica.history(), answer.position(), answer.value(), origin);
        world.tell(replica.id(), () -> "answers with " + at.state() + " of " + at);
        if (at.state().index() > at.index()) {
            world.violation(replica.id() + " answers with " + at.state() + ", which is after its position " + at);
        }
        oracle.shown(replica.id(), "gives a position", machine, at.index(), at.state());
        return at;
    }

    /** A read at least at a bookmark has all that its client has seen. */
    void readAtLeast(Replica replica, Bookmark least, Bookmark read) {
        String what = replica.id() + " answers a read at least at " + least + " with " + read;
        Set<Long> commands = read.state().all().stream().map(Line::command).collect(Collectors.toSet());
        if (least.history() != read.history()) {
            world.violation(what + ", which is of another history");
        } else if (read.index() < least.index()) {
            world.violation(what + ", which is older");
        }
        least.state().all().stream()
                .filter(line -> !commands.contains(line.command()))
                .forEach(line -> world.violation(what + ", which lacks " + line));
        group.count(Reached.READ_AT_A_POSITION);
    }

    /**
     * The member tells of a gap after this bookmark.
     *
     * @param heldAfter the member's own snapshots must have left the entries after this index, because the stream was open by then
     */
    void gap(Replica replica, Bookmark at, GapException gap, long heldAfter) {
        String what = replica.id() + " tells " + gap.kind() + " for " + at;
        world.tell("subscriber", () -> what);
        boolean isOfOtherHistory = at.history() != replica.history();
        // A member that replays its log judges a position by the history that it has reached. The client gets a gap
        // either way.
        boolean isJudgedByItsHistory = isOfOtherHistory && group.mayShowEarlierHistory(replica);
        if ((gap.kind() == GapException.Kind.OTHER_HISTORY) != isOfOtherHistory && !isJudgedByItsHistory) {
            world.violation(what + ", which is of history " + at.history() + ", in history " + replica.history());
        }
        switch (gap.kind()) {
            case OTHER_HISTORY -> group.count(Reached.GAP_OTHER_HISTORY);
            case UNDONE -> {
                group.count(Reached.GAP_UNDONE);
                undone.put(at.index(), what);
            }
            case COMPACTED -> {
                group.count(Reached.GAP_COMPACTED);
                compacted(replica, at, heldAfter, what);
            }
        }
    }

    private void compacted(Replica replica, Bookmark at, long heldAfter, String what) {
        if (at.index() < group.blankUpTo()) {
            return;
        }
        Long next = oracle.calls(at.machine()).higherKey(at.index());
        long first = replica.host().firstIndex();
        if (next == null || next >= first) {
            world.violation(what + ", and no command is gone: the log begins at " + first);
        } else if (next > heldAfter && next > replica.host().installedIndex()) {
            world.violation(what + ", although the open stream was to hold the command at index " + next);
        }
    }

    /** Judges what needs the whole log. */
    void logIsComplete() {
        CommittedLog log = group.log();
        undone.forEach((index, what) -> {
            if (!log.isAtSkip(index)) {
                world.violation(what + ", and no entry was skipped there");
            }
        });
        for (Machine machine : Machine.values()) {
            oracle.calls(machine).forEach((index, calls) -> {
                if (calls.size() > 1
                        && !log.isAtSkip(index)) { // else the skipped entry may have raised the time for some
                    world.violation("replicas differ in what apply got: " + calls);
                }
            });
        }
        streamed.stream()
                .filter(command -> command.index() < log.nextIndex())
                .filter(command -> command.time().toEpochMilli() != log.stampMillis(command.index()))
                .forEach(command -> group.count(Reached.STREAMED_COMMAND_WITH_ANOTHER_TIME_THAN_ITS_ENTRY));
        undone.clear();
        streamed.clear();
    }

    static Ledger ledger(Replica replica, Machine machine) {
        return Objects.requireNonNull(replica.ledgers().get(machine));
    }
}
