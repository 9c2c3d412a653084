package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Alarm;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.proto.ConfState;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.Happening;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.DiskFailedException;
import io.reactorraft.testkit.internal.world.Incarnation;
import io.reactorraft.testkit.internal.world.Outcomes;
import io.reactorraft.testkit.internal.world.Patience;
import io.reactorraft.testkit.internal.world.Safety;
import io.reactorraft.testkit.internal.world.SimulatedDisk;
import io.reactorraft.testkit.internal.world.SimulatedNetwork;
import io.reactorraft.testkit.internal.world.SimulatedTransport;
import io.reactorraft.testkit.internal.world.Story;
import io.reactorraft.testkit.internal.world.VirtualScheduler;
import io.reactorraft.testkit.internal.world.VirtualTime;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One member of a simulated cluster: a disk that lasts, and the processes that use it one after another. */
public final class SimulatedMember<C, R> {

    /** Clocks run this much fast or slow at most. */
    private static final int MAX_DRIFT_PARTS_PER_MILLION = 20_000;

    /** With leases even more, up to what they allow for: two clocks within a fifth of one another. */
    private static final int MAX_DRIFT_WITH_LEASES = 80_000;

    private static final int MAX_SKEW_MILLIS = 5_000;

    /** No fault excuses these. */
    private static final Set<Alarm.Kind> FAILING_ALARMS =
            Set.of(Alarm.Kind.APPLIER_HALTED, Alarm.Kind.OUTCOME_DIFFERS, Alarm.Kind.STATE_DIFFERS);

    private final String id;
    private final Member self;
    private final Directory directory;
    private final SimulatedDisk disk;
    private final List<String> joinVia;
    private final boolean asAtFirst;
    private final Surroundings<C, R> around;
    private @Nullable Running<C, R> running;
    private boolean established;
    private boolean lost;
    private long appliedWhenHanded;
    private long appliedBefore;

    /**
     * What all members of a simulation share.
     *
     * @param publishedLeaders by term, who showed itself as leader
     * @param workers by term, whose leader-only work ran
     * @param founders those that start the group
     * @param asPart whether the state machine is a part beside that of the application
     * @param starts by member, how often a process of it was started, on whatever disk: no two are alike
     * @param moved by member, its address, where that is not the first one any more
     */
    record Surroundings<C, R>(
            VirtualTime time,
            Dice dice,
            SimulatedNetwork network,
            Safety safety,
            Outcomes outcomes,
            Story story,
            Map<Long, String> publishedLeaders,
            Map<Long, String> workers,
            Supplier<? extends StateMachine<C, R>> machines,
            List<Member> founders,
            RaftConfig config,
            boolean asPart,
            LoggedConfigurations logged,
            Map<String, Integer> starts,
            Map<String, String> moved) {

        /** The member at its address of today. */
        Member placed(Member member) {
            String address = moved.getOrDefault(member.id(), member.address());
            return new Member(member.id(), address, member.learner(), member.tags());
        }
    }

    /** One start of the process. */
    private static final class Running<C, R> {
        final Incarnation process;
        final RaftNode<C, R> node;
        final Replica<C, R> replica;
        final VirtualScheduler apply;
        final LeaderJob job;
        RaftStatus seen;
        long shownTerm;
        long ledTerm;
        long losses;
        boolean stopping;
        boolean ended;

        Running(
                Incarnation process,
                RaftNode<C, R> node,
                Replica<C, R> replica,
                VirtualScheduler apply,
                LeaderJob job) {
            this.process = process;
            this.node = node;
            this.replica = replica;
            this.apply = apply;
            this.job = job;
            this.seen = node.status();
        }
    }

    /**
     * A member with this directory.
     *
     * @param id of the process: that of the member, unless it is a clone
     * @param joinVia ids of those that it asks to be let in; nobody: it is one of those that start the group
     * @param asAtFirst whether it is started with the list of first members, as when it founded the group
     */
    SimulatedMember(
            String id,
            Member self,
            Directory directory,
            List<String> joinVia,
            boolean asAtFirst,
            Surroundings<C, R> around) {
        this.id = id;
        this.asAtFirst = asAtFirst;
        this.self = self;
        this.directory = directory;
        this.disk = directory.log();
        this.joinVia = joinVia;
        this.around = around;
        disk.mayFill();
    }

    public String id() {
        return id;
    }

    Member self() {
        return self;
    }

    Directory directory() {
        return directory;
    }

    SimulatedDisk disk() {
        return disk;
    }

    public boolean isRunning() {
        Running<C, R> now = running;
        return now != null && !now.ended;
    }

    /** Its disk is gone: it never runs again. */
    boolean isLost() {
        return lost;
    }

    /** Kills it, and takes its disk away. */
    void lose() {
        around.story.count(Happening.WIPED_DISK);
        around.story.tell(id(), -15, 0, () -> "loses its disk");
        crash();
        lost = true;
        directory.files().delete();
    }

    /** Whether the group, by its log, has it: with this very disk. */
    boolean isMember() {
        return around.logged.isMember(id(), disk.dataId());
    }

    /** Whether it finds any of these at the addresses that it knows. */
    boolean finds(Set<String> members) {
        SimulatedTransport transport = around.network.at(id());
        return transport != null
                && transport.status(SimulatedGroup.GROUP).stream()
                        .map(PeerStatus::peerId)
                        .anyMatch(members::contains);
    }

    boolean missesLeader() {
        return node().status().alarms().stream()
                .anyMatch(alarm -> alarm.kind() == Alarm.Kind.NO_LEADER || alarm.kind() == Alarm.Kind.NOT_FOUNDED);
    }

    /** Runs, and does not stand still. */
    boolean isAwake() {
        return isRunning() && latest().process.stoppedForNanos() == 0;
    }

    /** The node of the last start, even where it has ended. */
    public RaftNode<C, R> node() {
        return latest().node;
    }

    public Replica<C, R> replica() {
        return latest().replica;
    }

    private Running<C, R> latest() {
        Running<C, R> now = running;
        if (now == null) {
            throw new IllegalStateException(id() + " was crashed; restart(\"" + id() + "\") it first");
        }
        return now;
    }

    void start() {
        if (lost) {
            throw new IllegalStateException(id() + " has no disk any more");
        }
        appliedWhenHanded = 0;
        appliedBefore = 0;
        int before = around.starts.merge(id(), 1, Integer::sum) - 1;
        around.story.tell(id(), -10, before, () -> "starts");
        Dice dice = around.dice.fork(id().hashCode() * 1_000L + before);
        int drift = around.config.leaseReads() ? MAX_DRIFT_WITH_LEASES : MAX_DRIFT_PARTS_PER_MILLION;
        Incarnation process = new Incarnation(
                around.time, dice.between(-drift, drift), dice.between(-MAX_SKEW_MILLIS, MAX_SKEW_MILLIS));
        disk.belongsTo(process);
        around.safety.restarted(id());
        Replica<C, R> replica =
                new Replica<>(id(), around.machines.get(), around.safety, around.outcomes, around.story);
        VirtualScheduler apply = new VirtualScheduler(around.time, process, dice);
        VirtualNode.Place place = new VirtualNode.Place(
                here(),
                listed(),
                joinVia.stream().map(this::addressOf).toList(),
                around.config,
                around.network.transport(id(), process),
                disk,
                directory.snapshotStore());
        VirtualNode.Clockwork clockwork = new VirtualNode.Clockwork(
                new VirtualScheduler(around.time, process, dice),
                apply,
                new VirtualScheduler(around.time, process, dice),
                () -> Instant.ofEpochMilli(process.wallMillis()),
                process::nanoTime,
                dice.nextLong());
        RaftNode<C, R> node = around.asPart
                ? PartNode.create(place, replica, clockwork)
                : directory.createNode(place, replica, clockwork);
        LeaderJob job = new LeaderJob(
                id(), process, new LeaderJob.Surroundings(around.time, dice, around.story, around.workers));
        Running<C, R> started = new Running<>(process, node, replica, apply, job);
        running = started;
        job.attend(node);
        node.start().subscribe(nothing -> {}, error -> {}); // closed() tells why
        node.leadership().subscribe(shown -> shown(started, shown));
        node.closed().subscribe(ending -> ended(started, ending), error -> failed(started, error));
    }

    /** Where it is today: a clone may have another address than the original. */
    private Member here() {
        Member original = around.placed(self);
        String address = around.moved.getOrDefault(id, original.address());
        return new Member(self.id(), address, self.learner(), self.tags());
    }

    /** Its operator's list: the first members and, once there is a log, all that belong to the group, each where it is today. */
    private List<Member> listed() {
        Map<String, Member> listed = new LinkedHashMap<>();
        around.founders.forEach(first -> listed.put(first.id(), first));
        if (disk.log(SimulatedGroup.GROUP).lastIndex() > 0) {
            around.logged.latest().members().forEach(listed::putIfAbsent);
        }
        if (!asAtFirst) {
            listed.remove(self.id());
        }
        return listed.values().stream().map(around::placed).toList();
    }

    private String addressOf(String member) {
        return around.placed(SimulatedGroup.voter(member)).address();
    }

    private void ended(Running<C, R> which, Ending ending) {
        ended(which, "ends: " + ending);
        if (ending == Ending.REMOVED) {
            around.story.count(Happening.REMOVED_ENDED);
        }
        if (ending == Ending.REMOVED && isMember()) {
            around.story.violation(id() + " ends as one that was removed, and is a member");
        }
    }

    private void ended(Running<C, R> which, String how) {
        which.ended = true;
        which.job.nodeEnded();
        around.story.tell(id(), -11, 0, () -> how);
        around.outcomes.abandon(id());
    }

    private void failed(Running<C, R> which, Throwable error) {
        ended(which, "fails: " + error.getMessage());
        if (hasCause(error, DiskFailedException.class)) {
            around.story.count(Happening.DISK_FAILURE);
        } else if (!joinVia.isEmpty() && !established && mayGiveUp(error)) {
            around.story.count(Happening.JOIN_REFUSED);
        } else if (hasCause(error, StartRefusedException.class) && (directory.isOlderCopy() || !isMember())) {
            around.story.count(Happening.REFUSED_FOR_GOOD);
        } else {
            around.story.fault(id() + " failed, and its disk did not: " + error);
        }
    }

    /** Whoever has never been in the group may be refused, or find nobody that answers. */
    private static boolean mayGiveUp(Throwable error) {
        return hasCause(error, StartRefusedException.class) || hasCause(error, RaftException.NotLeader.class);
    }

    private static boolean hasCause(@Nullable Throwable error, Class<? extends Throwable> kind) {
        return error != null && (kind.isInstance(error) || hasCause(error.getCause(), kind));
    }

    /** The process is killed; what its disk had not synced is lost. */
    void crash() {
        Running<C, R> now = running;
        if (now == null) {
            return;
        }
        running = null;
        now.process.kill();
        directory.closeStore();
        if (!now.ended) {
            around.network.ended(id());
        }
        boolean lost = disk.crash();
        if (!now.ended) {
            around.story.count(Happening.CRASH);
            if (lost) {
                around.story.count(Happening.LOSSY_CRASH);
            }
            around.story.tell(
                    id(), -12, lost ? 1 : 0, () -> lost ? "crashes, and loses what was not synced" : "crashes");
        }
        around.outcomes.abandon(id());
    }

    void pause(long nanos) {
        Running<C, R> now = running;
        if (now != null) {
            around.story.count(Happening.PAUSE);
            around.story.tell(id(), -13, nanos, () -> "stands still for " + nanos / 1_000_000 + " ms");
            now.process.pause(nanos);
        }
    }

    void lagApplier(long nanos) {
        Running<C, R> now = running;
        if (now != null) {
            now.apply.lag(nanos);
        }
    }

    void stop() {
        if (isRunning()) {
            around.story.tell(id(), -14, 0, () -> "is stopped");
            latest().stopping = true;
            node().stop().subscribe(nothing -> {}, error -> {});
        }
    }

    /** How long a client that asks now waits for this start of the process; one that is stopped is excused. */
    Patience patience(long nanos) {
        Running<C, R> asked = latest();
        return new Patience(around.time, asked.process, nanos, () -> asked.stopping || asked.ended);
    }

    /** What it has decided is handed to its disk, perhaps in two parts. */
    void handed() {
        Running<C, R> now = running;
        if (now != null) { // else it crashes, and its disk takes what was handed over before
            appliedBefore = appliedWhenHanded;
            appliedWhenHanded = now.seen.appliedIndex();
        }
    }

    /** What may have been in force here since then. */
    List<ConfState> inForce() {
        Running<C, R> now = running;
        return around.logged.inForce(
                appliedBefore,
                now == null ? appliedWhenHanded : now.node.status().appliedIndex());
    }

    /** Whether it has ever applied anything. */
    boolean isEstablished() {
        return established;
    }

    /** How often this start has shown that it does not lead. */
    long losses() {
        return latest().losses;
    }

    // --------------------------------------------------------------------------------------------- what is checked

    /** Leadership as subscribers see it: each term at most once, and only when caught up. */
    private void shown(Running<C, R> which, Leadership shown) {
        around.story.tell(
                id(),
                shown.term(),
                shown.role().name().hashCode(),
                () -> "shows " + shown.role() + " of term " + shown.term()
                        + (shown.leaderId() == null ? "" : ", leader " + shown.leaderId()));
        if (shown.term() < which.shownTerm) {
            around.story.violation(id() + " shows term " + shown.term() + " after term " + which.shownTerm);
        }
        which.shownTerm = shown.term();
        which.job.shown(shown);
        if (!shown.leading()) {
            which.losses++;
            return;
        }
        if (shown.term() <= which.ledTerm) {
            around.story.violation(id() + " shows itself as leader of term " + shown.term() + " twice");
        }
        which.ledTerm = shown.term();
        String other = around.publishedLeaders.putIfAbsent(shown.term(), id());
        if (other != null && !other.equals(id())) {
            around.story.violation(
                    "both " + other + " and " + id() + " show themselves as leader of term " + shown.term());
        }
        long first = around.safety.firstIndexOfTerm(id(), shown.term());
        long applied = which.node.status().appliedIndex();
        if (first == 0 || applied < first) {
            around.story.violation(id() + " shows itself as leader of term " + shown.term() + " and has applied "
                    + applied + ", while its term begins at " + first);
        }
    }

    /** After every event: nothing goes back. */
    @SuppressWarnings(
            "ReferenceEquality") // a status that was seen is the very same object; comparing it costs too much
    void watch() {
        Running<C, R> now = running;
        if (now == null) {
            return;
        }
        RaftStatus status = now.node.status();
        RaftStatus before = now.seen;
        if (status == before) {
            return;
        }
        now.seen = status;
        established |= status.appliedIndex() > 0;
        if (status.commitIndex() < before.commitIndex()
                || status.appliedIndex() < before.appliedIndex()
                || status.leadership().term() < before.leadership().term()) {
            around.story.violation(id() + " goes back: " + before + " and then " + status);
        }
        if (!status.alarms().equals(before.alarms())) {
            status.alarms().stream()
                    .filter(alarm -> FAILING_ALARMS.contains(alarm.kind()))
                    .forEach(alarm -> around.story.violation(describe(alarm)));
        }
        if (status.appliedIndex() > status.commitIndex() || status.commitIndex() > status.lastIndex()) {
            around.story.violation(id() + ": applied <= commit <= last does not hold: " + status);
        }
    }

    /** An alarm of a difference speaks of "this member", and to an operator. */
    private String describe(Alarm alarm) {
        return alarm.kind() == Alarm.Kind.APPLIER_HALTED
                ? alarm.message()
                : "replicas differ, so look at apply(), restore() and stateHash(). " + id() + " raises " + alarm.kind()
                        + ": " + alarm.message();
    }
}
