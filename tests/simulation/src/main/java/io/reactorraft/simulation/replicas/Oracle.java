package io.reactorraft.simulation.replicas;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notes what replicas hold and what clients are told, and judges it when the run is over. Only then is it known which entries were
 * skipped.
 *
 * <p>The right state at an index has one line for each command before that index, in order, except those that were rejected or skipped.
 * Between a skipped entry and its {@code UNDO} replicas may differ in that one command, because some of them could apply it, and
 * so in the outcomes that depend on the state.
 */
final class Oracle {
    private static final String ACKNOWLEDGED = "acknowledged";

    private final SimulatedWorld world;
    private final CommittedLog log;
    private final List<Command> commands = new ArrayList<>();
    private final Map<Machine, SortedMap<Long, Command>> given = new EnumMap<>(Machine.class); // by index
    private final Map<Long, Long> indexes = new HashMap<>(); // by command
    private final Map<Long, String> refused = new HashMap<>(); // by command
    private final Set<Long> acknowledged = new HashSet<>(); // commands
    private final List<Sight> sights = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();
    private final List<Long> skips = new ArrayList<>(); // that were acknowledged
    private final Map<Long, Set<String>> computers = new HashMap<>(); // by the hash of a state
    private final Map<Long, Line> states = new HashMap<>(); // by hash
    private final Map<Machine, TreeMap<Long, Set<Committed<Long>>>> calls =
            new EnumMap<>(Machine.class); // that returned, by index
    private long answeredUpTo;
    private long disputedAfter = Long.MAX_VALUE;
    private @Nullable String wrongInEarlierHistory;

    /** A state that has to be right for all entries below {@code index}. */
    private record Sight(String member, String occasion, Machine machine, long index, Line state) {}

    /** A client was told that the state had this hash after the command at {@code index}. */
    private record Answer(String member, String what, Machine machine, long index, long hash, Source source) {}

    /** When an answer was given, and the members one of which has computed it. */
    record Source(Set<String> members, long nanos) {}

    /** An answer that a skip has made untrue. */
    record Revoked(Source source, String words) {}

    Oracle(SimulatedWorld world, CommittedLog log) {
        this.world = world;
        this.log = log;
    }

    Command newCommand(Machine machine, boolean isRejected, Set<String> failsOn, long follows) {
        commands.add(new Command(commands.size() + 1L, machine, isRejected, failsOn, follows));
        return command(commands.size());
    }

    Command command(long id) {
        return commands.get((int) id - 1);
    }

    /** Kinds of {@link Code} differ in the commands that are yet to be sent, and also in the earlier ones if {@code includesPast}. */
    void dispute(boolean includesPast) {
        disputedAfter = includesPast ? 0 : commands.size();
    }

    boolean isDisputed(Command command) {
        return command.dependsOnState() && command.id() > disputedAfter;
    }

    /** Whether replicas may run different code. Their states cannot be judged here then. */
    boolean hasDispute() {
        return disputedAfter != Long.MAX_VALUE;
    }

    /** By index, the acknowledged commands of this state machine, and who has computed each answer. */
    SortedMap<Long, Source> acknowledgements(Machine machine) {
        SortedMap<Long, Source> found = new TreeMap<>();
        answers.stream()
                .filter(answer -> answer.machine == machine && answer.what.equals(ACKNOWLEDGED))
                .forEach(answer -> found.putIfAbsent(answer.index, answer.source));
        return found;
    }

    /** A state machine with this state is given a command. */
    void applies(String member, Command command, long index, Line state) {
        world.tell(member, () -> "applies index " + index + ": " + command);
        given(command.machine()).put(index, command);
        long first = indexes.computeIfAbsent(command.id(), id -> index);
        if (first != index) {
            world.violation(member + " applies command " + command.id() + " at index " + index + ", and index " + first
                    + " had it already");
        } else if (state.index() >= index) {
            world.violation(member + " applies index " + index + " twice: its state has " + state + " already");
        }
        sights.add(new Sight(member, "applies", command.machine(), index, state));
    }

    /** A state machine has applied a command, and has this state now. */
    void computed(String member, Committed<Long> call, Line state) {
        computers.computeIfAbsent(state.hash(), hash -> new HashSet<>()).add(member);
        states.put(state.hash(), state);
        calls(command(call.command()).machine())
                .computeIfAbsent(call.index(), index -> new LinkedHashSet<>())
                .add(call);
    }

    /** The calls of {@code apply} that have returned on some member, by index. */
    NavigableMap<Long, Set<Committed<Long>>> calls(Machine machine) {
        return calls.computeIfAbsent(machine, none -> new TreeMap<>());
    }

    /** The state in which a command had this result. */
    Line stateOf(long result) {
        return Objects.requireNonNull(states.get(result), "no replica has computed this result");
    }

    /** A client has put this state together from what the member told it, and takes it for the state after this index. */
    void shown(String member, String occasion, Machine machine, long index, Line state) {
        sights.add(new Sight(member, occasion + " before", machine, index + 1, state));
    }

    /** A forced cluster has lost the entries after this index, and uses their indices again. What came before is judged now. */
    void lostAfter(long index) {
        wrongInEarlierHistory = wrongState();
        sights.clear();
        answeredUpTo = Math.min(answeredUpTo, index);
        for (Machine machine : Machine.values()) {
            given(machine).tailMap(index + 1).clear();
            calls(machine).tailMap(index + 1).clear();
        }
    }

    /** A member that has not computed a result passes on the result of another. */
    private Source sourceOfResult(String member, long hash) {
        Set<String> computed = computers.getOrDefault(hash, Set.of());
        return new Source(computed.contains(member) ? Set.of(member) : Set.copyOf(computed), world.now());
    }

    void acknowledged(String member, Command command, Applied<Long> applied) {
        world.tell(member, () -> "acknowledges command " + command.id() + " at index " + applied.index());
        if (indexes.getOrDefault(command.id(), 0L) != applied.index()) {
            world.violation(member + " acknowledges command " + command.id() + " at index " + applied.index()
                    + ", where no replica has applied it");
        }
        acknowledged.add(command.id());
        answers.add(new Answer(
                member,
                ACKNOWLEDGED,
                command.machine(),
                applied.index(),
                applied.result(),
                sourceOfResult(member, applied.result())));
        answered(applied.index());
    }

    boolean isAcknowledged(Command command) {
        return acknowledged.contains(command.id());
    }

    /** The client was told that the command is not applied, and never will be. */
    void refused(Command command, Throwable why) {
        refused.put(command.id(), why.toString());
    }

    void skipAcknowledged(long skipped) {
        skips.add(skipped);
    }

    /** Reads that begin from now on have to reflect the entry at this index. */
    private void answered(long index) {
        answeredUpTo = Math.max(answeredUpTo, index);
    }

    /** A linearizable read begins. What is returned takes its result. */
    Consumer<Line> read(String member, Machine machine) {
        long least = answeredUpTo;
        int skipsBefore = skips.size();
        return state -> {
            world.tell(member, () -> "reads " + machine + " up to " + state);
            state.all().stream()
                    .filter(line -> skips.subList(0, skipsBefore).contains(line.index()))
                    .forEach(line -> world.violation(member + " reads " + line + " after its skip was acknowledged"));
            sights.add(new Sight(member, "answers a read before", machine, Math.max(least, state.index()) + 1, state));
            answers.add(new Answer(
                    member,
                    "answered a read with",
                    machine,
                    state.index(),
                    state.hash(),
                    new Source(Set.of(member), world.now())));
            answered(state.index());
        };
    }

    /** The replica has applied all entries up to this index, and no more. */
    void holds(String member, Machine machine, long index, Line state) {
        sights.add(new Sight(member, "ends before", machine, index + 1, state));
    }

    /** The first state that was wrong; null: all were right. */
    @Nullable
    String wrongState() {
        if (wrongInEarlierHistory != null) {
            return wrongInEarlierHistory;
        }
        Set<List<Object>> judged = new HashSet<>();
        for (Sight sight : sights) {
            String wrong = judged.add(List.of(sight.machine, sight.index, sight.state.hash())) ? judge(sight) : null;
            if (wrong != null) {
                return sight.member + " " + sight.occasion + " index " + sight.index + " with a state of "
                        + sight.machine + " that " + wrong;
            }
        }
        return null;
    }

    private @Nullable String judge(Sight sight) {
        TreeMap<Long, Line> lines = new TreeMap<>();
        for (Line line : sight.state.all()) {
            if (line.command() < 0) {
                return "has half the effect of the command at index " + line.index();
            }
            if (log.undoneAt(line.index()) < sight.index) {
                return "has " + line + ", which was skipped at index " + log.undoneAt(line.index());
            }
            if (command(line.command()).isRejectedIn(Objects.requireNonNull(line.previous()))) {
                return "has " + line + ", which the state before it rejects";
            }
            if (refused.containsKey(line.command())
                    && log.undoneAt(line.index()) == CommittedLog.NEVER
                    && !mayTurn(command(line.command()), line.index())) {
                return "has " + line + ", whose client was told " + refused.get(line.command());
            }
            lines.put(line.index(), line);
        }
        for (Map.Entry<Long, Command> due :
                given(sight.machine).headMap(sight.index).entrySet()) {
            Command command = due.getValue();
            if (!lines.containsKey(due.getKey())
                    && !isRejected(command, due.getKey(), lines)
                    && log.undoneAt(due.getKey()) == CommittedLog.NEVER) {
                return "lacks command " + command.id() + " at index " + due.getKey();
            }
            if (lines.containsKey(due.getKey())
                    && command.follows() != 0
                    && !acknowledged.contains(command.follows()) // else the stream had to go on
                    && !lines.containsKey(indexes.getOrDefault(command.follows(), 0L))) {
                return "has command " + command.id() + ", but not the command before it in its stream";
            }
        }
        return null;
    }

    /** Whether a skip may have turned the outcome, by changing the state that the command met. */
    private boolean mayTurn(Command command, long index) {
        return command.dependsOnState() && log.isAtSkip(index);
    }

    /** Whether a replica with these lines has rightly rejected the command, or an earlier one of its stream. */
    private boolean isRejected(Command command, long index, NavigableMap<Long, Line> lines) {
        Map.Entry<Long, Line> before = lines.lowerEntry(index);
        if (command.isRejectedIn(before == null ? Line.NONE : before.getValue())) {
            return true;
        }
        Long earlier = indexes.get(command.follows());
        return earlier != null
                && earlier == index - 1
                && !lines.containsKey(earlier)
                && log.isAtSkip(earlier) // else no replica was given this command
                && isRejected(command(command.follows()), earlier, lines);
    }

    /** The answers that this last state of a state machine contradicts. */
    List<Revoked> revokedAnswers(Machine machine, Line last) {
        Map<Long, Long> hashes = new HashMap<>(Map.of(Line.NONE.index(), Line.NONE.hash()));
        last.all().forEach(line -> hashes.put(line.index(), line.hash()));
        return answers.stream()
                .filter(answer ->
                        answer.machine == machine && !Long.valueOf(answer.hash).equals(hashes.get(answer.index)))
                .map(answer -> new Revoked(
                        answer.source,
                        answer.member + " " + answer.what + " index " + answer.index + ", "
                                + (hashes.containsKey(answer.index) ? "whose result has changed" : "which is gone")))
                .toList();
    }

    private SortedMap<Long, Command> given(Machine machine) {
        return given.computeIfAbsent(machine, none -> new TreeMap<>());
    }
}
