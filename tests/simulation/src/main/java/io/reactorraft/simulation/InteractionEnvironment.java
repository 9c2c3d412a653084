package io.reactorraft.simulation;

import com.google.protobuf.ByteString;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.ScriptedCore;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The commands of an interaction script, carried out on a small cluster. */
final class InteractionEnvironment implements ScriptEnvironment {

    /** Far more than any script needs to become quiet. */
    static final int MAX_ROUNDS = 10_000;

    private static final String PROPOSE_CONF_CHANGE = "propose-conf-change";
    private static final String QUIET = "NONE";
    private static final Set<String> LOG_LEVELS = Set.of("DEBUG", "INFO", "WARN", "ERROR", "FATAL", QUIET);

    private final Output output = new Output();
    private final Cluster cluster;
    private final Map<String, Command> commands;

    InteractionEnvironment() {
        this(MAX_ROUNDS);
    }

    InteractionEnvironment(int maxRounds) {
        cluster = new Cluster(output, maxRounds);
        commands = commands();
    }

    private interface Command {
        void run(Directive directive) throws CommandException;
    }

    private Map<String, Command> commands() {
        Map<String, Command> table = new HashMap<>();
        table.put("add-nodes", line -> cluster.add(Ids.smallNumber(line.positional(0)), NodeOptions.of(line)));
        table.put("log-level", line -> output.quiet(isQuiet(line.positional(0))));
        // Things that happen to one core.
        table.put("campaign", line -> node(line).raw().campaign());
        table.put("forget-leader", line -> node(line).raw().forgetLeader());
        table.put("propose", this::propose);
        table.put(PROPOSE_CONF_CHANGE, this::proposeConfChange);
        table.put(
                "report-unreachable",
                line -> node(line)
                        .raw()
                        .reportUnreachable(node(line.positional(1)).id()));
        table.put("set-randomized-election-timeout", this::setRandomizedElectionTimeout);
        table.put("tick-election", line -> tick(node(line), NodeOptions.ELECTION_TICKS));
        table.put("tick-heartbeat", line -> tick(node(line), NodeOptions.HEARTBEAT_TICKS));
        table.put(
                "transfer-leadership",
                line -> node(required(line, "from"))
                        .raw()
                        .transferLeadership(node(required(line, "to")).id()));
        // Work around the cores.
        table.put("compact", this::compact);
        table.put("deliver-msgs", this::deliver);
        table.put("process-append-thread", line -> workOnce(Phase.APPEND, nodes(line)));
        table.put("process-apply-thread", line -> workOnce(Phase.APPLY, nodes(line)));
        table.put("process-ready", line -> workOnce(Phase.READY, nodes(line)));
        table.put("send-snapshot", line -> sendSnapshot(node(line), node(line.positional(1))));
        table.put("stabilize", line -> cluster.stabilize(line.positional().isEmpty() ? cluster.nodes() : nodes(line)));
        // Questions.
        table.put("raft-log", line -> printLog(node(line)));
        table.put(
                "raft-state",
                line -> cluster.nodes()
                        .forEach(node ->
                                output.print(StatePrinter.printRole(node.raw().status()))));
        table.put(
                "status",
                line -> output.print(StatePrinter.print(node(line).raw().progress())));
        return table;
    }

    @Override
    public List<String> run(Directive directive) {
        try {
            execute(directive);
            if (!directive.command().equals(PROPOSE_CONF_CHANGE)) {
                // Everywhere else, a line of input is one more command.
                for (String line : directive.input().lines().toList()) {
                    DirectiveLine.Parsed next = DirectiveLine.parse(line);
                    execute(directive.with(next.command(), next.arguments()));
                }
            }
        } catch (CommandException e) {
            output.error(e);
        } catch (ScriptFormatException e) {
            output.error(new CommandException("unreadable line of input: " + e.getMessage()));
        }
        return output.take();
    }

    private void execute(Directive directive) throws CommandException {
        Command command = commands.get(directive.command());
        if (command == null) {
            throw directive.unknown();
        }
        // Any command may have a log level of its own.
        Optional<String> level = directive.value("log-level");
        if (level.isEmpty()) {
            command.run(directive);
        } else {
            output.during(isQuiet(level.get()), () -> command.run(directive));
        }
    }

    private ScriptedNode node(Directive directive) throws CommandException {
        return node(directive.positional(0));
    }

    private ScriptedNode node(String id) throws CommandException {
        return cluster.node(Ids.parse(id));
    }

    private List<ScriptedNode> nodes(Directive directive) throws CommandException {
        List<ScriptedNode> named = new ArrayList<>();
        for (String id : directive.positional()) {
            named.add(node(id));
        }
        return named;
    }

    private static String required(Directive directive, String key) throws CommandException {
        return directive
                .value(key)
                .orElseThrow(() -> new CommandException(directive.command() + " needs " + key + "="));
    }

    /** With several nodes each gets a header, and what it prints stands under it. */
    private void workOnce(Phase phase, List<ScriptedNode> named) throws CommandException {
        for (ScriptedNode node : named) {
            if (named.size() == 1) {
                node.workOnce(phase);
            } else {
                output.under(phase.headingFor(node), () -> node.workOnce(phase));
            }
        }
    }

    private void compact(Directive directive) throws CommandException {
        node(directive).log().compact(Ids.number(directive.positional(1)));
        printLog(node(directive));
    }

    private void propose(Directive directive) throws CommandException {
        RawNode raw = node(directive).raw();
        requireProposed(raw.propose(List.of(ByteString.copyFromUtf8(directive.positional(1)))));
    }

    private static void requireProposed(StepOutcome outcome) throws CommandException {
        Optional<String> refusal = ScriptedNode.wording(outcome);
        if (refusal.isPresent()) {
            throw new CommandException(refusal.get());
        }
    }

    private void proposeConfChange(Directive directive) throws CommandException {
        ScriptedNode node = node(directive);
        requireProposed(node.raw()
                .step(Message.newBuilder()
                        .setType(MessageType.MSG_PROPOSE)
                        .setFrom(node.id())
                        .addEntries(ConfChanges.entryOf(directive))
                        .build()));
    }

    private void deliver(Directive directive) throws CommandException {
        List<String> losers = Ids.parseAll(directive.values("drop"));
        if (!Collections.disjoint(losers, Ids.parseAll(directive.positional()))) {
            throw new CommandException("a node cannot receive its messages and lose them too");
        }
        Optional<String> typeName = directive.value("type");
        MessageType type = typeName.isPresent() ? MessageTypes.parse(typeName.get()) : null;
        Predicate<Parcel> isMeant = parcel -> type == null || parcel.shown().getType() == type;
        List<Parcel> moved = new ArrayList<>();
        for (ScriptedNode node : nodes(directive)) {
            List<Parcel> arrived = cluster.network().take(node.id(), isMeant);
            arrived.forEach(node::receive);
            moved.addAll(arrived);
        }
        for (String id : losers) {
            List<Parcel> lost = cluster.network().take(id, isMeant.and(Parcel::canBeLost));
            lost.forEach(parcel -> output.print("dropped: " + MessagePrinter.print(parcel.shown())));
            moved.addAll(lost);
        }
        if (moved.isEmpty()) {
            output.print("no messages");
        }
    }

    /** Only silence matters here: the lines of a log are not compared, so there are none. */
    private static boolean isQuiet(String level) throws CommandException {
        String name = level.toUpperCase(Locale.ROOT);
        if (!LOG_LEVELS.contains(name)) {
            throw new CommandException("'" + level + "' is no log level");
        }
        return name.equals(QUIET);
    }

    private static void tick(ScriptedNode node, int ticks) {
        for (int i = 0; i < ticks; i++) {
            node.raw().tick();
        }
    }

    private void setRandomizedElectionTimeout(Directive directive) throws CommandException {
        int ticks = Ids.smallNumber(required(directive, "timeout"));
        ScriptedCore.randomizedElectionTimeout(node(directive).raw(), ticks);
    }

    private void printLog(ScriptedNode node) {
        ScriptedLog log = node.log();
        if (log.lastIndex() < log.firstIndex()) {
            output.print("log is empty: first index=" + log.firstIndex() + ", last index=" + log.lastIndex());
        } else {
            output.print(MessagePrinter.print(log.all()));
        }
    }

    private void sendSnapshot(ScriptedNode from, ScriptedNode to) {
        cluster.network().send(from.offerSnapshotTo(to.id()));
    }
}
