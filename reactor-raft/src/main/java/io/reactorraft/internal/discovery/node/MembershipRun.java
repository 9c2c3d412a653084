package io.reactorraft.internal.discovery.node;

import com.google.protobuf.ByteString;
import io.reactorraft.Applied;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftException;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.Departure;
import io.reactorraft.internal.discovery.FirstSnapshot;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.Questions;
import io.reactorraft.internal.discovery.list.ListSource;
import io.reactorraft.internal.discovery.record.RecordSearch;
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
 * One membership, from a new id to the removal of its directory:
 *
 * <pre>
 *   find the own address ▶ open {@link MemberResources} ▶ search by a {@link GroupSource} ▶ run a member ▶ end the member ▶ close
 * </pre>
 *
 * <p><b>Threads.</b> The control queue; {@link #id}, {@link #phase}, {@link #member} and {@link #serving} on any thread.
 */
final class MembershipRun<C, R> {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipRun.class);

    /** The group has refused this member. It may take another one from the same process. */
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
    private final Disposable.Swap answering = Disposables.swap();
    private volatile @Nullable GroupSource source;
    private volatile @Nullable MemberResources resources;
    private volatile @Nullable LocalNode<C, R> member;
    private volatile boolean isOver;

    /** What a membership needs of the process that it belongs to. Called on the control queue. */
    interface Owner<C, R> {

        /** The instance has come as far as it can without other instances. */
        void started();

        /** The member is about to start. */
        void made(MembershipRun<C, R> tenure, LocalNode<C, R> member);

        /** Completes once all work that relied on the membership is cancelled. */
        Mono<Void> cancelWork();

        /** The highest term that the process has seen; 0: it never had a group. */
        long highestTerm();

        /** Whether the process stops soon. */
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

    /** Opens directory and port, as soon as the own address is known. {@code settledNanos}: when the settle time is over. */
    Mono<MemberResources> open(long settledNanos) {
        StoreAccess store = instanceState.store();
        GroupSource made = store == null
                ? new ListSource(instance, instanceState, id, this::note, settledNanos)
                : new RecordSource(instance, instanceState, store, id, this::note);
        source = made;
        return made.ownAddress(owner::started)
                .flatMap(own -> {
                    MemberResources opened = new MemberResources(instance, id, own);
                    resources = opened;
                    byte[] bootId = new byte[16];
                    random.nextBytes(bootId);
                    return opened.open(ByteString.copyFrom(bootId)).thenReturn(opened);
                })
                .onErrorResume(
                        error -> isOfTheAddress(error) && made.givesPortUp(),
                        taken -> instance.pause(RecordSearch.PAUSE).then(Mono.empty()));
    }

    private GroupSource source() {
        return Objects.requireNonNull(source);
    }

    private static boolean isOfTheAddress(Throwable error) {
        return error instanceof StartRefusedException refused && refused.kind() == StartRefusedException.Kind.ADDRESS;
    }

    /** Completes once the membership is over and the next one may begin. Fails if the node cannot go on. */
    Mono<Void> run(MemberResources opened) {
        if (instance.settings().isStandalone()) {
            return enter(opened, new Decision.Bootstrap(List.of()))
                    .doOnNext(node -> owner.started())
                    .flatMap(node -> node.closed().then(Mono.<Void>never()));
        }

        Questions questions = new Questions(instance, opened.services().transport(), this::answer);
        answering.update(questions.open());
        owner.started();
        return source().search(questions)
                .flatMap(decision -> enter(opened, decision))
                .flatMap(node -> Mono.firstWithSignal(endOf(node), source().watch(node, questions))
                        .flatMap(farewell -> giveUp(node, farewell)));
    }

    private Mono<LocalNode<C, R>> enter(MemberResources opened, Decision decision) {
        Mono<Void> prepared;
        List<String> seeds;
        if (decision instanceof Decision.Join join) {
            LOG.info(
                    "{} joins the group that {} bootstrapped",
                    instance.logPrefix(id),
                    join.group().getFounder());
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
        return prepared.publishOn(instance.control()).then(Mono.defer(() -> {
            NodeThreads threads = instance.threads().ofMember(opened.services().transport(), random.nextLong());
            LocalNode<C, R> node =
                    new LocalNode<>(opened.settings(seeds), opened.services(), machines, threads, source().lease());
            member = node;
            source().made(node);
            owner.made(this, node);
            // If the start fails, closed() tells why.
            return node.start().onErrorComplete().thenReturn(node).publishOn(instance.control());
        }));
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

    private Mono<Void> save(GroupOrigin next) {
        return instanceState
                .machines()
                .saveUnlessPartOf(next, id)
                .filter(outcome -> instanceState.store() == null) // a store lets one group run at a time
                .doOnNext(outcome ->
                        instanceState.reports().twoGroups(id, "This instance has left the older group. " + outcome))
                .then();
    }

    private Mono<Departure> endOf(LocalNode<C, R> node) {
        return node.closed()
                .map(ending -> "was removed from its group")
                .doOnError(
                        MembershipRun::isOfTheAddress,
                        error -> instanceState.reachability().refusedAsUnreachable())
                .onErrorResume(
                        MembershipRun::isRefusal, error -> Mono.just("is refused by its group: " + error.getMessage()))
                .map(reason -> new Departure(reason, null))
                .publishOn(instance.control());
    }

    private static boolean isRefusal(Throwable error) {
        return error instanceof RaftException.NotLeader
                || (error instanceof StartRefusedException refused && REFUSALS.contains(refused.kind()));
    }

    /** The next group knows nothing of this one's locks. So the instance waits for the work and the apply thread without a limit. */
    private Mono<Void> giveUp(LocalNode<C, R> node, Departure farewell) {
        LOG.warn("{} {}. The process goes on, and searches for a group", instance.logPrefix(id), farewell.reason());
        isOver = true;
        instance.count(Metric.MEMBERSHIPS_ENDED);
        instanceState
                .reports()
                .waits(
                        id,
                        "Its member " + farewell.reason()
                                + ". It searches again once its held work and its state machine"
                                + " have returned. If that takes long, take a thread dump.",
                        List.of(),
                        true);
        source().end();
        node.groupMembers().abandon();
        Mono<Void> signalled = Mono.<Void>empty().hide().subscribeOn(instance.signals());
        GroupOrigin younger = farewell.yieldsTo();
        return Mono.when(owner.cancelWork(), node.stop())
                .then(signalled)
                .then(node.applier().remains())
                .publishOn(instance.control())
                .doOnSuccess(instanceState.machines()::take)
                .then(younger == null ? Mono.empty() : save(younger))
                .doOnSuccess(done -> forgetPeers(node));
    }

    private void forgetPeers(LocalNode<C, R> node) {
        node.membership()
                .members()
                .forEach(peer ->
                        instance.services().metrics().forget(instance.settings().groupId(), peer.id()));
    }

    /** Stops the member in order, if it still runs, and closes everything. Never fails. */
    Mono<Void> close() {
        return close(Mono.empty());
    }

    /** The same when the process stops. The port still answers while the state is saved, so that others wait for it. */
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
                    .then(opened == null ? Mono.empty() : opened.close());
        });
    }

    private SearchNote answer(SearchNote asker) {
        SearchNote own = note();
        source().asked(own, asker);
        return own;
    }

    private SearchNote note() {
        Program program = machines.program();
        boolean isBarred = instanceState.listing().bars() && owner.highestTerm() == 0;
        SearchNote.Builder note = SearchNote.newBuilder()
                .setPhase(toldPhase())
                .setAddress(Objects.requireNonNull(instanceState.listing().address()))
                .setRank(instanceState.machines().rank().setId(id).setBarred(isBarred))
                .setTerm(owner.highestTerm())
                .setStateVersion(program.stateVersion())
                .addAllParts(program.parts())
                .addAllWaived(instanceState.waivers().told());
        LocalNode<C, R> node = member;
        if (node != null && note.getPhase() == SearchNote.Phase.MEMBER) {
            note.setGroup(Origins.of(node.applier().view().roster()))
                    .setHasLeader(node.status().leadership().leaderId() != null);
        }
        return note.build();
    }

    private SearchNote.Phase toldPhase() {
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

    /** As {@code SelfManagedGroup.awaitStored}. Terms rise from group to group, so the term tells the command's group. Any thread. */
    Mono<Void> awaitStored(Applied<?> command) {
        return command.term() >= origin().map(GroupOrigin::getFirstTerm).orElse(Long.MAX_VALUE)
                ? source().awaitStored(command.index())
                : Mono.error(new RaftException.OutcomeUnknown(
                        "this instance has left the group before the store had confirmed the command"));
    }

    /** Of the group that this instance serves. Any thread. */
    Optional<GroupOrigin> origin() {
        return Optional.ofNullable(serving())
                .map(node -> Origins.of(node.applier().view().roster()));
    }

    String id() {
        return id;
    }

    /** The member's node, in whatever state; null during the search. */
    @Nullable
    LocalNode<C, R> member() {
        return member;
    }

    /** The member's node while it may take requests. Before its first snapshot, the state machines hold another group's state. */
    @Nullable
    LocalNode<C, R> serving() {
        LocalNode<C, R> node = member;
        return node == null || isOver || node.applier().view().index() == 0 ? null : node;
    }
}
