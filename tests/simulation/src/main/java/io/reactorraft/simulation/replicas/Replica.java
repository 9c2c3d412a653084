package io.reactorraft.simulation.replicas;

import io.reactorraft.Alarm;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.internal.processes.SimulatedHost;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One member: its host, the program that is installed there, and the process that runs it. */
final class Replica {
    private final Member self;
    private final Group group;
    private final SimulatedWorld world;
    private final Set<Machine> program = EnumSet.noneOf(Machine.class);
    private final Map<Machine, Ledger> ledgers = new EnumMap<>(Machine.class);
    private final Set<Long> corrected = new HashSet<>();
    private SimulatedHost host;
    private boolean isFounder = true;
    private boolean isBeingReplaced;
    private long forgottenNanos = -1;
    private @Nullable RaftNode<?, ?> node;
    private boolean hasEnded;
    private boolean hasToldOfUndoneWrite;
    private long snapshotWithoutApplication;
    private int version;
    private Code code = Code.FIRST;
    private long lastIndexAtStart;
    private long lastTermAtStart;
    private RaftConfig config;
    private int history;
    private boolean isOnDisk;
    private boolean hasDied;
    private boolean isBeingStopped;
    private boolean wasAskedForSnapshot;
    private boolean isToBeRefused;
    private @Nullable Throwable failure;
    private @Nullable SnapshotMarks marks;
    private Runnable onCrash = () -> {};

    Replica(Member self, Group group) {
        this.self = self;
        this.group = group;
        this.world = group.world();
        this.config = group.config();
        this.host = world.newHost(self.id());
    }

    String id() {
        return self.id();
    }

    SimulatedHost host() {
        return host;
    }

    Group group() {
        return group;
    }

    boolean isUp() {
        return node != null && !hasEnded;
    }

    /** Whether its node has ended by itself, or was stopped, and waits for a restart. */
    boolean hasEnded() {
        return node != null && hasEnded;
    }

    /** Whether the operator has to start it. */
    boolean needsRestart() {
        return (hasEnded() || hasDied) && !isToBeRefused && !isBeingStopped;
    }

    /** Whether the ledger belongs to a process that has not crashed. */
    boolean runs(Ledger ledger) {
        return node != null && ledgers.containsValue(ledger);
    }

    /** Whether the next process keeps the application's state on disk. */
    boolean isOnDisk() {
        return isOnDisk;
    }

    void keepOnDisk(boolean onDisk) {
        isOnDisk = onDisk;
    }

    /** The store of the latest process, if it has one. */
    @Nullable
    DiskLedger store() {
        return ledgers.get(Machine.APPLICATION) instanceof DiskLedger store ? store : null;
    }

    Mono<SnapshotMeta> snapshot() {
        wasAskedForSnapshot = true;
        return node().snapshot();
    }

    /** Whether the latest process was. A store then takes full snapshots for the rest of the run. */
    boolean wasAskedForSnapshot() {
        return wasAskedForSnapshot;
    }

    /** Whether a snapshot of the latest process may have failed. */
    boolean hasUnfinishedSave() {
        return marks != null && marks.hasUnfinishedSave();
    }

    RaftNode<?, ?> node() {
        return Objects.requireNonNull(node, "the member is down");
    }

    /** The state machines of the running process. */
    Map<Machine, Ledger> ledgers() {
        return ledgers;
    }

    List<Alarm> alarms() {
        return isUp() ? node().status().alarms() : List.of();
    }

    /**
     * Whether one of its processes has raised, and so logged, the alarm {@code WRITE_UNDONE}. The alarm lasts as long as the process, which
     * may crash before its status shows the alarm.
     */
    boolean hasToldOfUndoneWrite() {
        return hasToldOfUndoneWrite
                || (node != null
                        && ((LocalNode<?, ?>) node).raisedAlarms().stream().anyMatch(Replica::tellsOfUndoneWrite));
    }

    /** Whether the operator has thrown its disk away since then, with all that it knew of its acknowledgements. */
    boolean hasForgottenSince(long nanos) {
        return forgottenNanos >= nanos;
    }

    static boolean tellsOfUndoneWrite(Alarm alarm) {
        return alarm.kind() == Alarm.Kind.WRITE_UNDONE;
    }

    /** The next process has these state machines, too. */
    void install(Set<Machine> machines) {
        program.addAll(machines);
        version = group.raisesVersions() ? version + 1 : 1;
    }

    /** The next process has this code, under the same version. */
    void install(Code other) {
        code = other;
    }

    Code code() {
        return code;
    }

    long lastTermAtStart() {
        return lastTermAtStart;
    }

    /** The entries up to here were in its log when its latest process began. */
    long lastIndexAtStart() {
        return lastIndexAtStart;
    }

    /** Its next processes have these settings. */
    void configure(RaftConfig other) {
        config = other;
    }

    /** The alarms about other outcomes and hashes. The status shows them only from the next tick on, which a crash may prevent. */
    List<Alarm> differences() {
        return node == null
                ? List.of()
                : checks().alarms(((LocalNode<?, ?>) node()).applier().view());
    }

    private OutcomeChecks checks() {
        return ((LocalNode<?, ?>) node()).applier().application().checks();
    }

    /** To be called once for each process, at its end or at the end of the run. */
    void countComparisons() {
        if (node != null) {
            group.count(Reached.COMPARED_CHECK, checks().compared().checks());
            group.count(Reached.COMPARED_HASH, checks().compared().hashes());
        }
    }

    /** Of the rules that the installed program knows. */
    int version() {
        return version;
    }

    /** How many forced clusters its log has seen, or will have once it has caught up. */
    int history() {
        return history;
    }

    /** The listener is told before each process goes. */
    void onCrash(Runnable listener) {
        onCrash = listener;
    }

    /** Restarts it with a program that can apply the command at this index. */
    void restartCorrected(long index) {
        crash();
        corrected.add(index);
        start();
    }

    boolean failsOn(Command command, long index) {
        return command.failsOn().contains(id()) && !corrected.contains(index);
    }

    /** Whether its newest snapshot is from before it had the application's state machine. */
    boolean hasSnapshotWithoutApplication() {
        return ledgers.containsKey(Machine.APPLICATION)
                && snapshotWithoutApplication > 0
                && host.snapshotIndex() == snapshotWithoutApplication;
    }

    /** Starts a process, in place of the one that runs. */
    void start() {
        crash();
        world.tell(id(), () -> "starts with " + program + (isOnDisk ? " on disk" : ""));
        wasAskedForSnapshot = false;
        lastIndexAtStart = host.lastIndex();
        lastTermAtStart = lastIndexAtStart < host.firstIndex() ? Long.MAX_VALUE : host.termAt(lastIndexAtStart);
        failure = null;
        if (group.isOnDisk()) {
            marks = new SnapshotMarks(this, group);
            host.watchSnapshots(marks);
        }
        group.noteBlankSnapshots();
        if (!ledgers.containsKey(Machine.APPLICATION)) {
            snapshotWithoutApplication = host.snapshotIndex();
        }
        program.forEach(machine -> ledgers.put(machine, newLedger(machine)));
        Map<String, StateMachine<?, ?>> parts = new TreeMap<>();
        ledgers.entrySet().stream()
                .filter(each -> each.getKey() != Machine.APPLICATION)
                .forEach(part -> parts.put(part.getKey().partName(), part.getValue()));
        Ledger own = ledgers.get(Machine.APPLICATION);
        StateMachine<?, ?> application = own == null ? VirtualNode.electionOnly() : own;
        List<String> others = group.founders().stream()
                .filter(member -> !member.equals(self))
                .map(Member::address)
                .toList();
        RaftNode<?, ?> started = host.boot(
                self,
                isFounder ? group.founders() : List.of(),
                isFounder ? List.of() : others,
                config,
                application,
                parts);
        node = started;
        hasEnded = false;
        started.closed().subscribe(ending -> ended(), this::failed);
        started.start().subscribe(nothing -> {}, failure -> {}); // closed() tells why
    }

    /** Starts a process, waits for its end, and answers why it was refused; null: it was not. The member is down afterwards. */
    StartRefusedException.@Nullable Kind startToBeRefused(long millis) {
        isToBeRefused = true;
        start();
        boolean[] hasStarted = {false};
        node().start().subscribe(nothing -> {}, refusal -> {}, () -> hasStarted[0] = true);
        group.await(millis, () -> hasEnded || hasStarted[0]);
        crash();
        isToBeRefused = false;
        return failure instanceof StartRefusedException refusal && !hasStarted[0] ? refusal.kind() : null;
    }

    boolean isToBeRefused() {
        return isToBeRefused;
    }

    /** Stops the node in order, if it runs. Lets time pass. */
    void stop() {
        if (isUp()) {
            isBeingStopped = group.isOnDisk(); // another process of the old program would spoil a change of programs
            node().stop().subscribe();
            group.await(group.config().stopGrace().toMillis(), () -> !isUp());
            isBeingStopped = false;
        }
    }

    private void ended() {
        hasEnded = true;
        DiskLedger store = store();
        if (store != null && store.isOpen()) {
            world.violation(id() + " has ended, and its store is open");
        }
    }

    private Ledger newLedger(Machine machine) {
        return switch (machine) {
            case APPLICATION ->
                isOnDisk ? new DiskLedger(this, group) : new Ledger(this, group.oracle(), group.whenEmpty());
            case FIRST_PART -> new Ledger.FirstPart(this, group.oracle());
            case SECOND_PART -> new Ledger.SecondPart(this, group.oracle());
        };
    }

    private void failed(Throwable why) {
        failure = why;
        world.tell(id(), () -> "ends with " + why);
        ended();
        if (!SimulatedHost.isSnapshotFault(why) && !StoreTraps.isOrdered(why) && !isBeingReplaced && !isToBeRefused) {
            world.violation(id() + " has ended without need: " + why);
        }
    }

    /** Crashes, and waits for the operator. */
    void die() {
        crash();
        hasDied = true;
    }

    void crash() {
        hasDied = false;
        if (node != null) {
            DiskLedger store = store();
            if (store != null && store.hasChanges()) {
                group.count(StoreReached.COMMANDS_LOST_BY_A_CRASH);
            }
            countComparisons();
            group.forbidDifferences(this);
            onCrash.run();
            world.tell(id(), () -> "crashes");
            hasToldOfUndoneWrite = hasToldOfUndoneWrite();
            node = null;
            host.crash();
        }
    }

    /** The group is asked to give up this member's disk, so its node may be refused and end. */
    void expectReplacement() {
        isBeingReplaced = true;
    }

    /** Starts it on an empty disk, from which it joins the group. */
    void startEmpty() {
        loseDisk();
        start();
    }

    /** Its next process has an empty disk, from which it joins the group. */
    void loseDisk() {
        crash();
        forgottenNanos = world.now();
        host = world.newHost(id());
        snapshotWithoutApplication = 0;
        isFounder = false;
        isBeingReplaced = false;
    }

    /** Its next process runs on this host. It must be down. */
    void moveTo(SimulatedHost other) {
        host = other;
    }

    /** Its next process is of a forced cluster. */
    void nextHistory() {
        history++;
    }

    Member member() {
        return self;
    }
}
