package io.reactorraft.internal.status;

import io.reactorraft.Alarm;
import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.core.LogView;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.leadership.StallDetector;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.rollout.MemberVersions;
import io.reactorraft.proto.Fitness;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the status of a node: a {@link RaftStatus} for the API, a {@link Standing} for its peers, and gauges for
 * metrics. Each turn of the loop renews it.
 *
 * <p><b>Threads.</b> The loop writes. {@link #latest}, {@link #standing}, {@link #isBehind}, {@link #isReplaying} and {@link
 * #heard} may be called from any thread.
 */
public final class NodeStatus implements RunLoop.Turn {

    /** While it reads its log back, a node makes peers wait whose disk the log has not named yet; no longer than so many election timeouts. */
    static final int REPLAY_TIMEOUTS = 10;

    private final NodeContext node;
    private final MemberDirectory members;
    private final LeadershipBroadcaster leadership;
    private final Applier<?, ?> applier;
    private final StallDetector health;
    private final GroupClock clock;
    private final PeerView view;
    private final MemberVersions rules;
    private final Gauges gauges;
    private final StatusStream stream;
    private final long tickNanos;
    private volatile Supplier<List<Alarm>> search = List::of;
    private volatile @Nullable LoopBeginning begun;
    private volatile @Nullable RaftStatus status;
    private volatile @Nullable LongSupplier holdsAsOf;
    private volatile Standing standing = Standing.getDefaultInstance();
    private volatile @Nullable Told told;
    private volatile List<Alarm> peerAlarms = List.of();
    private List<Alarm> followerAlarms = List.of();
    private List<Peer> peers = List.of();
    private List<RaftStatus.CatchUp> catchUps = List.of();
    private RaftStatus.Rules ownRules = RaftStatus.Rules.UNKNOWN;
    private List<RaftStatus.Part> parts = List.of();
    private SortedMap<String, Integer> partsInForce = Collections.emptySortedMap();
    private Roster shown = Roster.EMPTY;

    /** The core and its log, and how far that log was when the loop began. */
    private record LoopBeginning(RawNode core, LogView log, long committed, long lastIndex, long nanos) {}

    /** All in a standing that can change while the loop runs. */
    private record Facts(
            Standing ofCore,
            ApplierHalt.@Nullable UndoCheck undoCheck,
            Roster roster,
            String whyFull,
            Fitness fitness,
            long appliedIndex,
            boolean isSynced) {}

    private record Told(Facts facts, Standing standing) {}

    public NodeStatus(
            NodeContext node,
            MemberDirectory members,
            LeadershipBroadcaster leadership,
            Applier<?, ?> applier,
            LeadershipHandover handover,
            GroupClock clock) {
        this.node = node;
        this.members = members;
        this.leadership = leadership;
        this.applier = applier;
        this.health = handover.health();
        this.clock = clock;
        this.view = new PeerView(node, members, health, handover.successors());
        this.rules = new MemberVersions(node, members, applier::view);
        this.gauges = new Gauges(node, applier);
        this.stream = new StatusStream(node, this::latest);
        this.tickNanos = node.config().heartbeatInterval().toNanos();
    }

    /** The node waits for its group meanwhile, and these alarms say whom for. */
    public void searches(Supplier<List<Alarm>> alarms) {
        search = alarms;
    }

    public StatusStream stream() {
        return stream;
    }

    /** The log is recovered. */
    public void begin(RawNode core) {
        begun = new LoopBeginning(
                core,
                node.services().log().view(node.groupId()),
                core.commitIndex(),
                core.lastIndex(),
                node.nanoTime());
        take(core);
    }

    /** The node at this moment. A subscriber that was told of a leadership finds it here, even before the loop has ended its turn. Any thread. */
    public RaftStatus latest() {
        return node.lifecycle().state() == Lifecycle.State.CLOSED
                ? Statuses.afterTheEnd(known(), node.lifecycle().leftBehind())
                : known();
    }

    private RaftStatus known() {
        RaftStatus now = status;
        if (now != null) {
            boolean hasEnded = node.lifecycle().state() == Lifecycle.State.CLOSED;
            return hasEnded && now.leadership().leaderId() != null
                    ? Statuses.withoutLeader(now)
                    : Statuses.with(renewed(now), leadership.latest());
        }
        List<Alarm> whileItStarts =
                applier.restoration().takesLong(node.nanoTime()) ? List.of(health.slowAlarm()) : search.get();
        return Statuses.withoutLog(leadership.latest(), whileItStarts, node.nanoTime());
    }

    /** Applications take an old status for a loop that hangs. The status of a sleeping node holds for as long as its loop's thread runs. */
    private RaftStatus renewed(RaftStatus known) {
        LongSupplier clock = holdsAsOf;
        long nanos = clock == null ? known.takenNanos() : clock.getAsLong();
        return nanos - known.takenNanos() > 0 ? Statuses.takenAt(known, nanos) : known;
    }

    /** The latest status still holds at the time that this tells, although the loop has taken no turn. Loop only. */
    public void holdsAsOf(LongSupplier nanos) {
        holdsAsOf = nanos;
    }

    /**
     * Whether it has yet to apply what it knew to be committed when it started, and so may not know who its members are. Any
     * thread.
     */
    public boolean isBehind() {
        LoopBeginning then = begun;
        return then == null || latest().appliedIndex() < then.committed;
    }

    /** The same, for a bounded time: a state machine may take long, or halt. Any thread. */
    public boolean isReplaying() {
        LoopBeginning then = begun;
        long patience = REPLAY_TIMEOUTS * node.config().electionTimeout().toNanos();
        return then != null && isBehind() && applier.halt() == null && node.nanoTime() - then.nanos < patience;
    }

    /** The peer answered a heartbeat. Any thread. */
    public void heard(String peerId) {
        view.heard(peerId, node.nanoTime());
    }

    /** For how long the peer has answered no heartbeat; null: it never has. Any thread. */
    public @Nullable Duration silence(String peerId) {
        return view.silence(peerId, node.nanoTime());
    }

    /** How all members are, as of the latest {@link #refresh}. Loop only. */
    public List<Peer> peers() {
        return peers;
    }

    /** What operators should know of the peers. Loop only. */
    public void raise(List<Alarm> ofPeers) {
        peerAlarms = ofPeers;
    }

    /** What keeps followers of this leader from catching up. Loop only. */
    public void raiseOfFollowers(List<Alarm> ofFollowers) {
        followerAlarms = ofFollowers;
    }

    /** The members that are being brought up to date. Loop only. */
    public void showCatchUps(List<RaftStatus.CatchUp> now) {
        catchUps = now;
    }

    /** Looks at all members anew. That costs more than the rest, and is done now and then. Loop only. */
    public void refresh(RawNode core) {
        Peer.Standing own = new Peer.Standing(
                leadership.latest().role(),
                core.term(),
                PeerView.nullIfEmpty(core.vote()),
                PeerView.nullIfEmpty(core.leaderId()));
        peers = view.peers(core, node.nanoTime(), own);
        parts = rules.parts();
        ownRules = rules.rules();
    }

    /** Measures where the node stands. Loop only. */
    public void measure(RawNode core) {
        gauges.measure(core, leadership.latest().leading(), peers);
    }

    @Override
    public boolean take(RawNode core) {
        Roster known = members.roster();
        SortedMap<String, Integer> inForce = applier.view().parts();
        if (!known.equals(shown)
                || !inForce.equals(partsInForce)
                || applier.view().rulesVersion() != ownRules.version()) {
            shown = known;
            partsInForce = inForce;
            refresh(core);
        }
        show(core, Objects.requireNonNull(begun).log.firstIndex(), core.lastTerm());
        renewStanding(core);
        stream.offer();
        return false;
    }

    private void show(RawNode core, long firstIndex, long lastTerm) {
        status = new RaftStatus(
                leadership.latest(),
                firstIndex,
                core.lastIndex(),
                lastTerm,
                core.commitIndex(),
                core.appliedIndex(),
                peers,
                alarms(),
                timers(core),
                parts,
                ownRules,
                catchUps,
                node.nanoTime());
    }

    private List<Alarm> alarms() {
        if (peerAlarms.isEmpty() && followerAlarms.isEmpty() && clock.alarms().isEmpty()) {
            return health.alarms();
        }
        return Stream.of(health.alarms(), peerAlarms, followerAlarms, clock.alarms())
                .flatMap(List::stream)
                .toList();
    }

    private RaftStatus.Timers timers(RawNode core) {
        return new RaftStatus.Timers(
                Duration.ofNanos(tickNanos * core.electionTicksLeft()),
                core.role() == RaftRole.LEADER ? Duration.ofNanos(tickNanos * core.heartbeatTicksLeft()) : null);
    }

    private void renewStanding(RawNode core) {
        Standing before = standing;
        String role = leadership.latest().role().name();
        boolean same = before.getTerm() == core.term()
                && before.getRole().equals(role)
                && before.getVote().equals(core.vote())
                && before.getLeaderId().equals(core.leaderId());
        if (!same) {
            standing = MemberVersions.describe(applier.view().program())
                    .setRole(role)
                    .setTerm(core.term())
                    .setVote(core.vote())
                    .setLeaderId(core.leaderId())
                    .setMaxEntryBytes(node.services().log().maxEntryBytes())
                    .build();
        }
    }

    /** Where this node stands, as its peers are told. Each probe asks for it, so it is built again only after a change. Any thread. */
    public Standing standing() {
        LoopBeginning then = begun;
        if (then == null) {
            return Standing.newBuilder()
                    .setGeneration(members.generation())
                    .setDataId(members.rejoinedAs())
                    .build();
        }
        Facts now = new Facts(
                standing,
                applier.undoCheck(),
                members.roster(),
                health.whyFull(),
                health.fitness(),
                latest().appliedIndex(),
                node.services().log().isSynced());
        Told last = told;
        if (last == null || !last.facts.equals(now)) {
            last = new Told(now, describe(now, then));
            told = last;
        }
        return last.standing;
    }

    private Standing describe(Facts facts, LoopBeginning then) {
        ApplierHalt.UndoCheck undoCheck = facts.undoCheck;
        return facts.ofCore.toBuilder()
                .setHaltedIndex(undoCheck == null ? 0 : undoCheck.from().index())
                .setCannotUndo(undoCheck == null ? "" : undoCheck.obstacle())
                .setFounding(facts.roster.founding())
                .addAllMembers(facts.roster.members().keySet())
                .setLogFull(facts.whyFull)
                .setLeaderPriority(node.settings().leaderPriority())
                .setFitness(facts.fitness)
                .setRunId(node.bootId())
                .setBegunAt(then.lastIndex)
                .setHeldIndex(facts.appliedIndex)
                .setUnsynced(!facts.isSynced)
                .setGeneration(members.generation())
                .setDataId(members.rejoinedAs())
                .build();
    }

    /** The term that the core has come to; 0 if there was no core. Loop only. */
    public long term() {
        LoopBeginning then = begun;
        return then == null ? 0 : then.core.term();
    }

    /** Removes the meters of all peers, once the port is closed. The next membership of this process has other peers. Any thread. */
    public void forgetPeers() {
        gauges.forget(members.roster().members().keySet());
    }

    /** Nothing happens to the core any more: shows what it has come to. Loop only. */
    public void end() {
        LoopBeginning then = begun;
        if (then != null) {
            catchUps = List.of();
            // The log may have been closed already. Entries that came after the last turn are still in the core's
            // memory.
            RaftStatus last = latest();
            boolean isSameEnd = last.lastIndex() == then.core.lastIndex();
            show(then.core, last.firstIndex(), isSameEnd ? last.lastTerm() : then.core.lastTerm());
            gauges.end();
        }
    }
}
