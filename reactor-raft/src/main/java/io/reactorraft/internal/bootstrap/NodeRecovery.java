package io.reactorraft.internal.bootstrap;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.Disks;
import io.reactorraft.core.LogView;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.TermStarts;
import io.reactorraft.internal.apply.StoreLoading;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.rollout.EntrySizeLimit;
import io.reactorraft.proto.Beginning;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.TermStart;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Recovers what the disk holds, and binds the port: the first step of a start. Answers what the disk says of this node
 * from then on.
 */
public final class NodeRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRecovery.class);

    private final NodeSettings settings;
    private final NodeServices services;
    private final MemberDirectory members;
    private final int stateMachine;
    private final @Nullable ByteString commandAfterForce;
    private final ByteString bootId;
    private final InstantSource clock;
    private final boolean isHosted;
    private volatile boolean isToJoin;
    private volatile boolean isRestored;
    private volatile Member self;
    private volatile SnapshotMetadata snapshot = SnapshotMetadata.getDefaultInstance();
    private volatile List<Entry> firstsOfTerms = List.of();

    /** {@code stateMachine}: see {@code Program.stateVersion}. */
    public NodeRecovery(
            NodeContext node, MemberDirectory members, int stateMachine, @Nullable ByteString commandAfterForce) {
        this.settings = node.settings();
        this.services = node.services();
        this.members = members;
        this.stateMachine = stateMachine;
        this.commandAfterForce = commandAfterForce;
        this.bootId = node.bootId();
        this.clock = node.threads().wallClock();
        this.isHosted = node.share() != null;
        this.self = MemberProtos.toProto(settings.self());
    }

    /**
     * Opens the log first and the transport second, because the handshake tells the data id of the disk. The port is
     * probed before both, so that a taken one leaves nothing on disk.
     */
    public Mono<Void> open(StoreLoading store) {
        long held = services.log().maxEntryBytes();
        if (settings.config().maxProposalBytes() + EntrySizeLimit.OVERHEAD_BYTES > held) {
            LOG.warn(
                    "{} refuses commands that are smaller than maxProposalBytes={}: its log holds entries of at most {} bytes",
                    settings.logPrefix(),
                    settings.config().maxProposalBytes(),
                    held);
        }
        services.log().measure(services.metrics());
        services.transport().measure(services.metrics());
        return services.transport()
                .probe(settings.listen())
                .then(Mono.defer(() -> openLog(store)))
                .flatMap(owner -> services.snapshots()
                        .open(settings.dataDir(), owner, services.log())
                        .then(Mono.defer(this::generation))
                        .flatMap(generation -> listen(owner, generation)))
                .then(Mono.defer(store::beginning))
                .doOnNext(found -> snapshot = found)
                .doOnSuccess(opened -> {
                    // If something was committed and the log is empty, the log was lost. The core refuses it.
                    isToJoin = lastIndex() == 0
                            && services.log().hardState(settings.groupId()).getCommit() == 0;
                    isRestored = isAsRestored();
                })
                .then(Mono.fromRunnable(this::requireSomebodyToAsk));
    }

    /** A store that is refused leaves the node's own log as it was. A shared log opens for the other groups in any case. */
    private Mono<LogStore.Owner> openLog(StoreLoading store) {
        LogStore log = services.log();
        return services.ownsLog()
                ? log.open(
                        settings.dataDir(), settings.clusterId(), settings.id(), owner -> store.open(identify(owner)))
                : log.open(settings.dataDir(), settings.clusterId(), settings.id())
                        .delayUntil(owner -> awaitEarlierWrites())
                        .delayUntil(owner -> store.open(identify(owner)));
    }

    /** Finds the data id by which the group knows this member. Snapshot files and the transport keep that of the directory. */
    private LogStore.Owner identify(LogStore.Owner directory) {
        ByteString own = services.log().rejoinedAs(settings.groupId());
        if (!own.isEmpty() && !services.transport().supportsRejoin()) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.FOREIGN,
                    "group '" + settings.groupId() + "' has rejoined in " + settings.dataDir() + ", and "
                            + services.transport().getClass().getName()
                            + " cannot tell its data id to other members: use a transport that supports rejoin");
        }
        members.rejoinedAs(own);
        self = self.toBuilder()
                .setDataId(own.isEmpty() ? directory.dataId() : own)
                .build();
        return new LogStore.Owner(directory.clusterId(), directory.nodeId(), self.getDataId());
    }

    /** The builder of a host's node cannot know whether the directory has the group's members. */
    private void requireSomebodyToAsk() {
        boolean hasRejoined = members.hasRejoined();
        if (isHosted
                && isToJoin
                && !isToFindItsGroup()
                && settings.placesToAsk(hasRejoined).isEmpty()) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.FOREIGN,
                    "'" + settings.id() + "' has no entries of group '" + settings.groupId() + "' in "
                            + settings.dataDir()
                            + (hasRejoined
                                    ? ", and bootstraps no group after rejoin"
                                    : ", and is not among its members(...)")
                            + ": name members to ask with join(...)");
        }
    }

    /**
     * A shared log may still hold writes of this group's last node, if the disk stalled during its stop. Appends complete in order, so an
     * empty one waits for them. If the log refuses it, the first real write says why.
     */
    private Mono<Void> awaitEarlierWrites() {
        return !settings.policy().keepsItsLog()
                ? Mono.empty()
                : services.log()
                        .append(settings.groupId(), HardState.getDefaultInstance(), List.of())
                        .onErrorComplete();
    }

    /** Whether this is a first member that has yet to find its group. One that has rejoined belongs to a group that exists. */
    public boolean isToFindItsGroup() {
        return !members.hasRejoined() && (isRestored || (isToJoin && settings.isFounder()));
    }

    /**
     * Whether this directory is as {@link BootstrapFromBackup} left it. Release 0.1 had a majority of such members elect a leader. One
     * that has voted then goes on as it began.
     */
    private boolean isAsRestored() {
        HardState state = services.log().hardState(settings.groupId());
        return lastIndex() == BootstrapFromBackup.INDEX
                && firstIndex() > BootstrapFromBackup.INDEX
                && state.getTerm() <= Genesis.TERM
                && state.getVote().isEmpty()
                && snapshot.getGroup().getMembersList().stream()
                        .anyMatch(member -> member.getId().equals(settings.id()));
    }

    /** Where the group's first entry is: after the state, if the group began with one. */
    long firstIndex() {
        SnapshotMetadata mark = services.log().snapshotMark(settings.groupId());
        boolean isState = mark.getIndex() == BootstrapFromBackup.INDEX && mark.getTerm() == Genesis.TERM;
        return isState ? BootstrapFromBackup.INDEX + 1 : Genesis.INDEX;
    }

    /** What a first member says of itself while it searches for its group. */
    Beginning waiting() {
        Beginning.Builder own = Beginning.newBuilder()
                .setWaits(true)
                .setStateMachine(stateMachine)
                .addAllWithout(settings.foundWithout());
        if (!isRestored) {
            return own.addAllFounders(settings.members().stream()
                            .map(MemberProtos::toProto)
                            .toList())
                    .build();
        }
        Map<String, String> listed = settings.members().stream()
                .collect(Collectors.toMap(io.reactorraft.Member::id, io.reactorraft.Member::address));
        snapshot.getGroup()
                .getMembersList()
                .forEach(member -> own.addFounders(member.toBuilder()
                        .setAddresses(0, listed.getOrDefault(member.getId(), member.getAddresses(0)))));
        return own.setState(restoredState()).build();
    }

    private SnapshotMetadata.Builder restoredState() {
        SnapshotMetadata mark = services.log().snapshotMark(settings.groupId());
        return SnapshotMetadata.newBuilder().setSizeBytes(mark.getSizeBytes()).setCrc32C(mark.getCrc32C());
    }

    /** Writes the group's first entry. */
    public Mono<Void> begin(Entry first) {
        String group = settings.groupId();
        isToJoin = false;
        members.bootstraps(Roster.EMPTY.after(first));
        HardState state = Genesis.after(services.log().hardState(group), first);
        if (isRestored && settings.backup() != null) {
            // Terms are fencing tokens too. Those of a group with discovery also begin with the time.
            state = state.toBuilder()
                    .setTerm(Math.max(state.getTerm(), clock.millis()))
                    .build();
        }
        return services.log().append(group, state, List.of(first));
    }

    private Mono<String> listen(LogStore.Owner directory, long generation) {
        members.met(self);
        Member shared = self.toBuilder().setDataId(directory.dataId()).build();
        return services.transport()
                .start(new Transport.Identity(settings.clusterId(), generation, shared, bootId), settings.listen());
    }

    /** What was committed by the end of the last run, as far as the disk knows. */
    public long committed() {
        return hardState().getCommit();
    }

    /** The newest snapshot, or the note of the store; the default instance if there is none. */
    public SnapshotMetadata snapshot() {
        return snapshot;
    }

    /** Whether this node belongs to no group yet, and has to ask to be let in. */
    public boolean isToJoin() {
        return isToJoin;
    }

    /** Tells this start of the process from all others. */
    ByteString bootId() {
        return bootId;
    }

    /** Of the group, as the log ended at this start. */
    long groupGeneration() {
        return members.generation();
    }

    private Mono<Long> generation() {
        if (lastIndex() == 0) {
            return Mono.just(Transport.Identity.NO_GENERATION);
        }
        long last = lastIndex();
        return readFirstsOfTerms()
                .flatMap(
                        firsts -> new ForcedNewCluster(settings, services.log(), stateMachine, commandAfterForce, clock)
                                .generation(self, firsts))
                .flatMap(generation -> lastIndex() == last
                        ? Mono.just(generation)
                        : readFirstsOfTerms().thenReturn(generation)) // a forced start has begun a term
                .doOnNext(members::began);
    }

    private Mono<List<Entry>> readFirstsOfTerms() {
        return ForcedNewCluster.readFirstsOfTerms(services.log(), settings.groupId())
                .doOnNext(firsts -> firstsOfTerms = firsts);
    }

    /**
     * What first members that search for their group are told: the members, and the group's first entry if nothing follows it. Or that
     * this node waits, too.
     */
    public Mono<Beginning> beginning() {
        long last = lastIndex();
        if (last == 0) { // this node knows of no group itself
            return Mono.just(Beginning.newBuilder().setWaits(true).build());
        }
        Beginning.Builder here =
                Beginning.newBuilder().addAllFounders(members.roster().all());
        if (firstIndex() > Genesis.INDEX) {
            here.setState(restoredState());
        }
        return last == firstIndex()
                ? services.log()
                        .read(settings.groupId(), last, last + 1, 1)
                        .map(first -> here.setFirst(first.get(0)).build())
                : Mono.just(here.build());
    }

    /** This member, with its data id. */
    public Member self() {
        return self;
    }

    /** The end of the log; 0 if there are no entries and no snapshot of the group. The node may have heard of a leader even then. */
    long lastIndex() {
        return services.log().view(settings.groupId()).lastIndex();
    }

    /** A snapshot's mark, or the note of the store, may have become durable before the commit index that it implies. */
    private HardState hardState() {
        HardState state = services.log().hardState(settings.groupId());
        long implied = Math.max(services.log().snapshotMark(settings.groupId()).getIndex(), snapshot.getIndex());
        return implied > state.getCommit()
                ? state.toBuilder().setCommit(implied).build()
                : state;
    }

    /** The latest terms up to the end of the log: those of the snapshot, and those that began after it. */
    private List<TermStart> termStarts() {
        LogView log = services.log().view(settings.groupId());
        TermStarts terms = new TermStarts();
        terms.restore(snapshot.getGroup().getTermStartsList());
        boolean isKnown = snapshot.getGroup().getTermStartsCount() > 0; // up to release 0.2, none were written
        for (Entry first : firstsOfTerms) {
            long before = log.term(first.getIndex() - 1);
            if (before != first.getTerm() && !(isKnown && first.getIndex() <= snapshot.getIndex())) {
                terms.append(before, first);
            }
        }
        firstsOfTerms = List.of(); // they may be large
        return terms.all();
    }

    /** The core with the state of the disk, from the restored snapshot on. */
    public RawNode core(long seed, boolean hasStore) {
        String group = settings.groupId();
        RaftConfig config = settings.config();
        long carried = services.transport().maxMessageBytes() / 2; // the rest is for what frames each entry
        CoreConfig core = CoreConfig.builder(settings.id())
                .groupId(group)
                .electionTicks(Ticker.electionTicks(config))
                .heartbeatTicks(1)
                .restTicks(Ticker.restTicks(config))
                .tickNanos(config.heartbeatInterval().toNanos())
                .maxAppendBytes(Math.min(config.maxAppendBytes(), carried))
                .maxUncommittedBytes(Math.min(config.maxPendingBytes(), Long.MAX_VALUE / 2) * 2)
                .maxInflightMessages(config.maxInflightMessages())
                .maxInflightBytes(config.maxInflightBytes())
                .leases(config.leaseReads())
                .mayHavePromised(services.log().view(group).lastIndex() > Genesis.INDEX)
                .proposalForwarding(
                        false) // Forwarding does it, by request and response, so that nothing is applied twice
                .marksTerms(true)
                .hasStore(hasStore)
                .termStarts(termStarts())
                .dataId(self.getDataId())
                .disks(Disks.of(snapshot.getGroup()))
                .seed(seed)
                .build();
        try {
            return new RawNode(
                    core, services.log().view(group), hardState(), snapshot.getConfState(), snapshot.getIndex());
        } catch (IllegalArgumentException contradictory) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.DAMAGED,
                    "the log in " + settings.dataDir() + " is not whole: " + contradictory.getMessage()
                            + "; replace this member, or restore a backup",
                    contradictory);
        }
    }
}
