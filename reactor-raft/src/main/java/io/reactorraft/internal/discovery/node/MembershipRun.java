package io.reactorraft.internal.discovery.node;

import com.google.protobuf.ByteString;
import io.reactorraft.Applied;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.DiscoveryRequests;
import io.reactorraft.internal.discovery.EndOfMembership;
import io.reactorraft.internal.discovery.FirstSnapshot;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.list.ListSource;
import io.reactorraft.internal.discovery.record.JoinOrTakeover;
import io.reactorraft.internal.discovery.record.RecordSource;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.Program;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.StartRefusedException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Runs one membership of an instance, from drawing a new node id to removing the directory:
 *
 * <pre>
 *   find the address ▶ open the resources ▶ search ▶ run and watch a member ▶ end the member ▶ close
 * </pre>
 *
 * <p>A {@link GroupSource} decides which group to enter and when to give that group up. This class carries the
 * decisions out, and describes this instance to other instances that ask. The member is an ordinary {@link LocalNode}.
 * An instance never returns under an old id, because its log and its votes are deleted with the directory. So
 * {@link Memberships} makes a new object for each membership.
 *
 * <p><b>Threads.</b> The control queue. {@link #id}, {@link #phase}, {@link #member}, {@link #serving}, {@link #origin}
 * and {@link #awaitStored} may be called on any thread.
 */
final class MembershipRun<C, R> {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipRun.class);

    /**
     * The failures which mean that the group has refused this member. They end only the membership and not the node,
     * because the group may accept the next member of the same process.
     */
    private static final Set<StartRefusedException.Kind> REFUSALS = EnumSet.of(
            StartRefusedException.Kind.NOT_LET_IN,
            StartRefusedException.Kind.ADDRESS,
            StartRefusedException.Kind.WIPED,
            StartRefusedException.Kind.FOREIGN,
            StartRefusedException.Kind.LEFT_BEHIND);

    private final Instance instance;
    private final InstanceState instanceState;
    private final Machines<C, R> machines;
    private final Owner<C, R> owner;
    private final SplittableRandom random;
    private final String id;

    /** The registration with the transport through which this membership answers questions. */
    private final Disposable.Swap answering = Disposables.swap();

    private volatile @Nullable GroupSource source;
    private volatile @Nullable MemberResources resources;
    private volatile @Nullable LocalNode<C, R> member;

    /** Whether the membership has begun to end. From then on its member gets no requests. */
    private volatile boolean isOver;

    /** The callbacks from a membership to the node that outlives it. They are called on the control queue. */
    interface Owner<C, R> {

        /** Lets the node's start complete, because the instance has come as far as it can without other instances. */
        void started();

        /** Called when the member's node has been created, before that node starts. */
        void made(MembershipRun<C, R> membership, LocalNode<C, R> member);

        /** Cancels all work that relied on the membership, and completes when that work has ended. */
        Mono<Void> cancelWork();

        /** Returns the highest term that the process has seen, or 0 if it has never had a group. */
        long highestTerm();

        /** Returns whether the process has announced that it will stop. */
        boolean isLeaving();
    }

    MembershipRun(
            Instance instance,
            InstanceState instanceState,
            Machines<C, R> machines,
            Owner<C, R> owner,
            SplittableRandom random) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.machines = machines;
        this.owner = owner;
        this.random = random;
        this.id = HexFormat.of().toHexDigits(random.nextLong());
    }

    /**
     * Opens the directory and the port as soon as the instance's address is known. Completes empty if the port is taken
     * and the next membership can choose another port.
     *
     * @param settledNanos the time at which the settle time of this membership ends
     */
    Mono<MemberResources> open(long settledNanos) {
        StoreAccess store = instanceState.store();
        GroupSource made = store == null
                ? new ListSource(instance, instanceState, id, this::note, settledNanos)
                : new RecordSource(instance, instanceState, store, id, this::note, this::contextOfReplay);
        source = made;
        return made.ownAddress(owner::started)
                .flatMap(own -> {
                    MemberResources opened = new MemberResources(instance, id, own);
                    resources = opened;
                    byte[] bootId = new byte[16];
                    random.nextBytes(bootId);
                    return made.secure(opened.services().transport(), owner::started)
                            .then(Mono.defer(() -> opened.open(ByteString.copyFrom(bootId))))
                            .thenReturn(opened);
                })
                .onErrorResume(
                        error -> isAddressRefusal(error) && made.givesPortUp(),
                        taken -> instance.pause(JoinOrTakeover.PAUSE).then(Mono.empty()));
    }

    private NodeContext contextOfReplay() {
        MemberResources opened = Objects.requireNonNull(resources);
        return NodeContext.of(opened.settings(List.of()), opened.services(), instance.threads(), GroupLease.NONE, null);
    }

    private GroupSource source() {
        return Objects.requireNonNull(source);
    }

    private static boolean isAddressRefusal(Throwable error) {
        return error instanceof StartRefusedException refused && refused.kind() == StartRefusedException.Kind.ADDRESS;
    }

    /**
     * Finds a group and runs the member. Completes when the member has given its group up, so that this membership can
     * be closed. Fails if the node cannot go on.
     */
    Mono<Void> run(MemberResources opened) {
        if (instance.settings().isStandalone()) {
            // A standalone node has no search, no watch and no second membership.
            return enter(opened, new Decision.Bootstrap(List.of()))
                    .doOnNext(node -> owner.started())
                    .flatMap(node -> node.closed().then(Mono.<Void>never()));
        }

        DiscoveryRequests questions =
                new DiscoveryRequests(instance, opened.services().transport(), this::answer);
        answering.update(questions.open());
        owner.started();
        return source().search(questions)
                .flatMap(decision -> enter(opened, decision))
                .flatMap(node -> Mono.firstWithSignal(endOf(node), source().watch(node, questions))
                        .flatMap(ending -> giveUp(node, ending)));
    }

    /**
     * Prepares the state for a join or a bootstrap, and then starts the member's node. Completes empty if the kept state
     * cannot be saved, so that the next membership searches without it.
     */
    private Mono<LocalNode<C, R>> enter(MemberResources opened, Decision decision) {
        Mono<Void> prepared;
        List<String> seeds;
        if (decision instanceof Decision.Join join) {
            LOG.info(
                    "{} joins the group that {} bootstrapped",
                    instance.logPrefix(id),
                    join.group().getFounder());
            // The group's snapshot will replace the kept state, so this is the last chance to save that state.
            prepared = save(join.group());
            seeds = join.seeds();
        } else {
            FirstSnapshot first = decision instanceof Decision.TakenOver taken
                    ? taken.first()
                    : new FirstSnapshot(
                            instance,
                            instanceState.machines().held(),
                            note(),
                            ((Decision.Bootstrap) decision).others(),
                            null);
            prepared = first.write(opened.services(), opened.settings(List.of()).dataDir(), opened.self())
                    .doOnSuccess(done -> bootstrapped(first.origin()));
            seeds = List.of();
        }
        return prepared.publishOn(instance.control())
                .thenReturn(seeds)
                .onErrorComplete(error -> instanceState.machines().forgetIfUnsavable(id))
                .flatMap(addresses -> startMember(opened, addresses));
    }

    private Mono<LocalNode<C, R>> startMember(MemberResources opened, List<String> seeds) {
        NodeThreads threads = instance.threads().ofMember(opened.services().transport(), random.nextLong());
        LocalNode<C, R> node =
                new LocalNode<>(opened.settings(seeds), opened.services(), machines, threads, source().lease());
        member = node;
        source().made(node);
        owner.made(this, node);
        // The error of a failed start is dropped here, because node.closed() reports the same failure.
        return node.start().onErrorComplete().thenReturn(node).publishOn(instance.control());
    }

    private void bootstrapped(GroupOrigin origin) {
        GroupBegan.Origin state = Memberships.describe(origin, id).origin();
        instance.count(
                switch (state) {
                    case EMPTY -> Metric.BOOTSTRAPS_EMPTY;
                    case SURVIVOR -> Metric.BOOTSTRAPS_FROM_SURVIVOR;
                    case SAVED, SAVED_EARLIER -> Metric.BOOTSTRAPS_FROM_SAVED;
                });
        if (instance.settings().isStandalone()) {
            LOG.warn("{} is standalone: it leads a group of its own, which begins empty", instance.logPrefix(id));
        } else if (state == GroupBegan.Origin.SAVED) {
            LOG.info("{} has bootstrapped a group. Its state is {}", instance.logPrefix(id), state.description());
        } else {
            LOG.warn("{} has bootstrapped a group. Its state is {}", instance.logPrefix(id), state.description());
        }
    }

    /** Saves the kept state to a file if the next group may lack some of it, and raises the alarm about two groups. */
    private Mono<Void> save(GroupOrigin next) {
        return instanceState
                .machines()
                .saveUnlessPartOf(next, id)
                // A store lets only one group run at a time, so the alarm would be wrong there.
                .filter(outcome -> instanceState.store() == null)
                .doOnNext(outcome ->
                        instanceState.reports().twoGroups(id, "This instance has left the older group. " + outcome))
                .then();
    }

    /** Emits when the member ends because its group has removed or refused it. Any other failure ends the node. */
    private Mono<EndOfMembership> endOf(LocalNode<C, R> node) {
        return node.closed()
                // Nobody can remove the only voter, unless another member has continued alone beside it.
                .map(ending -> new EndOfMembership("was removed from its group", null, isOnlyVoter(node)))
                .doOnError(
                        MembershipRun::isAddressRefusal,
                        error -> instanceState.reachability().refusedAsUnreachable())
                .onErrorResume(
                        MembershipRun::isRefusal,
                        error -> Mono.just(new EndOfMembership("is refused by its group: " + error.getMessage(), null)))
                .publishOn(instance.control());
    }

    private boolean isOnlyVoter(LocalNode<C, R> node) {
        return node.applier().view().roster().voters().equals(Set.of(id));
    }

    private static boolean isRefusal(Throwable error) {
        return error instanceof RaftException.NotLeader
                || (error instanceof StartRefusedException refused && REFUSALS.contains(refused.kind()));
    }

    /**
     * Stops the member, and keeps its state for the next search. Waits without a time limit for the cancelled work and
     * for the apply thread. The next group knows nothing of this group's locks, so it could grant a lock whose former
     * holder still works.
     */
    private Mono<Void> giveUp(LocalNode<C, R> node, EndOfMembership ending) {
        LOG.warn("{} {}. The process goes on, and searches for a group", instance.logPrefix(id), ending.reason());
        isOver = true;
        instance.count(Metric.MEMBERSHIPS_ENDED);
        instanceState
                .reports()
                .waits(
                        id,
                        "Its member " + ending.reason()
                                + ". It searches again once its held work and its state machine"
                                + " have returned. If that takes long, take a thread dump.",
                        List.of(),
                        true);
        source().end();
        // The member stops without asking the group to remove it.
        node.groupMembers().abandon();
        // This completes after all signals that the ended member has queued.
        Mono<Void> signalled = Mono.<Void>empty().hide().subscribeOn(instance.signals());
        GroupOrigin younger = ending.yieldsTo();
        return Mono.when(owner.cancelWork(), node.stop())
                .then(signalled)
                .then(node.applier().remains())
                .publishOn(instance.control())
                .doOnSuccess(instanceState.machines()::take)
                .then(younger == null ? Mono.empty() : save(younger))
                .then(Mono.defer(() -> ending.hasOtherHistory() || node.isQuarantined() ? leaveFork() : Mono.empty()))
                .doOnSuccess(done -> forgetPeers(node));
    }

    /** Raises the alarm and sets the state aside, after the store has let both of two voters continue alone. */
    private Mono<Void> leaveFork() {
        StoreAccess store = instanceState.store();
        if (store == null) {
            return Mono.empty();
        }
        store.health().turnedBack("has let two voters continue alone, so it has lost a write");
        return instanceState.machines().discard(id);
    }

    /** Drops the metrics of the former peers. Ids are never reused, so these metrics would otherwise pile up. */
    private void forgetPeers(LocalNode<C, R> node) {
        node.membership()
                .members()
                .forEach(peer ->
                        instance.services().metrics().forget(instance.settings().groupId(), peer.id()));
    }

    /** Stops the member gracefully if it still runs, and closes all resources. Never fails. */
    Mono<Void> close() {
        return close(Mono.empty());
    }

    /**
     * Closes the membership because the process stops. After the member has stopped and before the port closes, the
     * source may save the state in the store. The port still answers during that save, so that other instances wait for
     * the state.
     */
    Mono<Void> stop() {
        return close(Mono.defer(() -> source == null ? Mono.<Void>empty() : source().leave(member))
                .subscribeOn(instance.control()));
    }

    private Mono<Void> close(Mono<Void> afterTheMember) {
        return Mono.defer(() -> {
            isOver = true;
            LocalNode<C, R> node = member;
            MemberResources opened = resources;
            return (node == null ? Mono.<Void>empty() : node.stop())
                    .then(afterTheMember)
                    .then(Mono.fromRunnable(answering::dispose))
                    .then(Mono.fromRunnable(() -> Optional.ofNullable(source).ifPresent(GroupSource::close)))
                    .then(opened == null ? Mono.empty() : opened.close());
        });
    }

    private SearchNote answer(SearchNote asker) {
        SearchNote own = note();
        source().asked(own, asker);
        return own;
    }

    /** Returns the note that describes this instance at this moment, for both questions and answers. */
    private SearchNote note() {
        Program program = machines.program();
        // A list may hide a running group if it has not named this instance although the settle time is over, or named
        // it only once it was ready. This instance is then barred from bootstrapping, unless it has been a member
        // before. A barred instance may still join a group, and agree to another instance's bootstrap.
        boolean isBarred = instanceState.listing().bars() && owner.highestTerm() == 0;
        SearchNote.Builder note = SearchNote.newBuilder()
                .setPhase(announcedPhase())
                .setAddress(Objects.requireNonNull(instanceState.listing().address()))
                .setRank(instanceState.machines().rank().setId(id).setBarred(isBarred))
                .setTerm(owner.highestTerm())
                .setStoreFormat(GroupLease.STORE_FORMAT)
                .setStateVersion(program.stateVersion())
                .addAllParts(program.parts())
                .addAllWaived(instanceState.waivers().toPassOn());
        LocalNode<C, R> node = member;
        if (node != null && note.getPhase() == SearchNote.Phase.MEMBER) {
            note.setGroup(Origins.of(node.applier().view().roster()))
                    .setHasLeader(node.status().leadership().leaderId() != null);
        }
        return note.build();
    }

    /**
     * Returns the phase that other instances are told. {@code SEARCHES} is an agreement to their bootstrap, so an
     * instance that has decided must not send it, even though its member does not exist yet.
     */
    private SearchNote.Phase announcedPhase() {
        DiscoveryStatus.Phase phase = phase();
        return switch (phase) {
            case UNLISTED, SETTLING, SEARCHING -> {
                if (source().hasDecided()) {
                    yield SearchNote.Phase.JOINS;
                }
                if (owner.isLeaving()) {
                    yield SearchNote.Phase.ENDS;
                }
                yield phase == DiscoveryStatus.Phase.SEARCHING ? SearchNote.Phase.SEARCHES : SearchNote.Phase.NOT_YET;
            }
            case JOINING -> SearchNote.Phase.JOINS;
            case MEMBER -> SearchNote.Phase.MEMBER;
            case ENDING -> SearchNote.Phase.ENDS;
        };
    }

    DiscoveryStatus.Phase phase() {
        GroupSource begun = source;
        if (isOver) {
            return DiscoveryStatus.Phase.ENDING;
        }
        if (member != null) {
            return serving() == null ? DiscoveryStatus.Phase.JOINING : DiscoveryStatus.Phase.MEMBER;
        }
        if (begun == null || resources == null) {
            return DiscoveryStatus.Phase.UNLISTED;
        }
        return begun.hasSettled() ? DiscoveryStatus.Phase.SEARCHING : DiscoveryStatus.Phase.SETTLING;
    }

    /**
     * Implements {@code SelfManagedGroup.awaitStored}. The command's index has a meaning only in the command's own
     * group. Terms rise from group to group, so a term below this group's first term shows a command of an earlier
     * group.
     */
    Mono<Void> awaitStored(Applied<?> command) {
        return command.term() >= origin().map(GroupOrigin::getFirstTerm).orElse(Long.MAX_VALUE)
                ? source().awaitStored(command.index())
                : Mono.error(new RaftException.OutcomeUnknown(
                        "this instance has left the group before the store had confirmed the command"));
    }

    /** Returns the origin of the group in which this instance serves, or empty if it does not serve. */
    Optional<GroupOrigin> origin() {
        return Optional.ofNullable(serving())
                .map(node -> Origins.of(node.applier().view().roster()));
    }

    String id() {
        return id;
    }

    /** Returns the member's node, even if that node is still joining or has ended. Returns null during the search. */
    @Nullable
    LocalNode<C, R> member() {
        return member;
    }

    /**
     * Returns the member's node while it may take requests, and null otherwise. A member takes no requests before its
     * first snapshot, because until then the state machines may hold another group's state.
     */
    @Nullable
    LocalNode<C, R> serving() {
        LocalNode<C, R> node = member;
        return node == null || isOver || node.applier().view().index() == 0 ? null : node;
    }
}
