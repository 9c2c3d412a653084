package io.reactorraft.internal.discovery.node;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.StoreStatus;
import io.reactorraft.internal.apply.FirstStates;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.list.JoinOrBootstrap;
import io.reactorraft.internal.discovery.record.ReadinessAfterVote;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.leadership.HandoverDrains;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.DiskStore;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.status.StatusStream;
import io.reactorraft.internal.status.Statuses;
import io.reactorraft.proto.GroupOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Runs one {@link MembershipRun} after another until the node ends, so that a process finds a new group without a
 * restart.
 *
 * <p>The application subscribes to streams and registers hooks only once, but each member has its own streams and
 * hooks. So this class joins the members' streams into lasting streams, and connects the hooks to each new member. It
 * also implements the {@link SelfManagedGroup} API of {@link SelfManagedNode}.
 *
 * <p><b>Threads.</b> Any. The memberships run on the control queue, and the streams are fed on the signal thread.
 */
final class Memberships<C, R> implements SelfManagedGroup, MembershipRun.Owner<C, R> {

    private static final Logger LOG = LoggerFactory.getLogger(Memberships.class);

    private final Instance instance;
    private final Machines<C, R> machines;
    private final InstanceState instanceState;
    private final SplittableRandom random;
    private final Sinks.Empty<Void> started = Sinks.empty();

    /** The subscription of the current membership. Once it is disposed, no further membership begins. */
    private final Disposable.Swap running = Disposables.swap();

    // The hooks of onMembershipEnd, beforeHandover and aroundPriorityHandover, in this order.
    private final List<Supplier<? extends Mono<?>>> endHooks = new CopyOnWriteArrayList<>();
    private final List<Function<Mono<Void>, Mono<Void>>> drains = new CopyOnWriteArrayList<>();
    private final List<BiFunction<String, Mono<Void>, Mono<Void>>> guards = new CopyOnWriteArrayList<>();

    /** The latest member, which may have ended. The value is empty only before the first member. */
    private final Latest<Optional<LocalNode<C, R>>> members;

    private final Latest<Leadership> leaderships;

    /** The id of the membership that has caught up, or an empty string once that membership has ended. */
    private final Latest<String> caughtUp;

    private final Latest<GroupBegan> groups;
    private volatile MembershipRun<C, R> current;

    /** The leadership that was published last. */
    private volatile Leadership published;

    private volatile long highestTerm;

    /** The latest group with which this instance has caught up, or null if there was none. */
    private volatile @Nullable GroupBegan group;

    /** Whether {@link #prepareToStop} has announced that the process will stop. */
    private volatile boolean isLeaving;

    Memberships(Instance instance, Machines<C, R> machines) {
        this.instance = instance;
        this.machines = machines;
        this.instanceState = InstanceState.of(instance);
        this.random = new SplittableRandom(instance.threads().seed());
        this.members = new Latest<>(instance.signals());
        this.leaderships = new Latest<>(instance.signals());
        this.caughtUp = new Latest<>(instance.signals());
        this.groups = new Latest<>(instance.signals());
        this.current = newRun();
        this.published = withoutLeader(0);
        members.set(Optional.empty());
        leaderships.set(published);
    }

    private MembershipRun<C, R> newRun() {
        return new MembershipRun<>(instance, instanceState, machines, this, random.split());
    }

    /**
     * Begins the first membership. Completes once the port is bound, or once the first try to find the instance's
     * address has failed. Only a standalone node waits until it has bootstrapped its group.
     */
    Mono<Void> start() {
        InstanceSettings settings = instance.settings();
        return Mono.fromRunnable(() -> machines.take(
                        settings.clusterId() + '/' + settings.groupId(), instance.logPrefix(current.id())))
                .subscribeOn(instance.threads().apply())
                .then(FirstStates.keepInMemory(machines, instance.threads(), settings.config()))
                .then(Mono.fromRunnable(() -> instance.control().post(this::beginFirst)))
                .then(started.asMono());
    }

    private void beginFirst() {
        instanceState.listing().begin();
        long settledAfterStart =
                instance.nanoTime() + instance.settings().settle().toNanos();
        run(() -> current.open(settledAfterStart));
    }

    /**
     * Begins a further membership, and retries if its port or directory cannot be opened. Only the first membership
     * ends the node for such a failure, because a port or a disk that has worked before may work again.
     */
    private void beginNext() {
        // The settle time begins again, because members that the last group let in may be missing from old lists.
        long settledAfterGroup =
                instance.nanoTime() + instance.settings().settle().toNanos();
        run(() -> {
            current = newRun();
            return current.open(settledAfterGroup).onErrorResume(Exception.class, error -> {
                String reason = "It cannot open a new directory or its port, and tries again: " + error.getMessage();
                instanceState.reports().waits(current.id(), reason, List.of(), false);
                return instance.pause(JoinOrBootstrap.PAUSE).then(Mono.empty());
            });
        });
    }

    /** Opens, runs and closes one membership, and then begins the next membership. */
    private void run(Supplier<Mono<MemberResources>> open) {
        if (running.isDisposed()) {
            return;
        }
        running.replace(Mono.defer(open)
                .flatMap(opened -> current.run(opened))
                .then(Mono.defer(() -> current.close()))
                .subscribe(nothing -> {}, this::failed, () -> instance.control().post(this::beginNext)));
    }

    /** Fails the start of the node if the start is still under way, and otherwise fails the running node. */
    private void failed(Throwable error) {
        if (started.tryEmitError(error).isFailure()) {
            instance.lifecycle().fail(error);
        }
    }

    /**
     * Ends the calls of the state machines, and waits for them for a limited time. Stopping the member is not enough,
     * because the search may have begun a call while no member ran. Such a call has ended when the apply thread runs
     * its next task.
     */
    private Mono<Void> endCalls() {
        Mono<Void> idle = Mono.fromRunnable(() -> {})
                .subscribeOn(instance.threads().apply())
                .then();
        DiskStore store = machines.store();
        return instance.briefly(machines.calls()
                .close(instance.lifecycle()::why, instance.threads().timers())
                .then(store == null ? idle : store.close(instance.threads().apply())));
    }

    /** Ends the current membership gracefully, and completes all streams. Never fails. */
    Mono<Void> stop() {
        return Mono.defer(() -> {
                    running.dispose();
                    return current.stop().then(Mono.defer(this::endCalls));
                })
                .subscribeOn(instance.control())
                .doOnTerminate(() -> {
                    machines.end();
                    instance.control().end(() -> {});
                    instance.signals()
                            .post(() -> Stream.of(members, leaderships, caughtUp, groups)
                                    .forEach(Latest::end));
                });
    }

    /** Announces a stop: a serving member gives its vote away, and a search enters no group. Never fails. */
    Mono<Void> prepareToStop() {
        Mono<Void> voteGiven = Mono.defer(() -> {
                    isLeaving = true;
                    LocalNode<C, R> member = current.serving();
                    return member == null ? Mono.empty() : member.prepareToStop();
                })
                .subscribeOn(instance.control());
        return voteGiven.onErrorComplete().publishOn(instance.signals());
    }

    @Override
    public void started() {
        started.tryEmitEmpty();
    }

    @Override
    public void made(MembershipRun<C, R> membership, LocalNode<C, R> member) {
        member.beforeHandover(over ->
                Flux.fromIterable(drains).flatMap(drain -> drain.apply(over)).then());
        member.aroundPriorityHandover(
                (successor, handover) -> HandoverDrains.inside(guards, successor, handover, instance.signals()));
        instance.signals().post(() -> members.set(Optional.of(member)));
        member.leadership().subscribe(this::publish, instance.lifecycle()::fail);
        member.caughtUp().subscribe(nothing -> {}, endedBefore -> {}, () -> onCaughtUp(membership));
    }

    private void publish(Leadership ofMember) {
        highestTerm = Math.max(highestTerm(), ofMember.term());
        Leadership now = withRisingTerm(ofMember);
        if (!now.equals(published)) {
            published = now;
            leaderships.set(now);
        }
    }

    /**
     * Keeps the published term from falling. A new member is in term 0 until it hears from a leader, but the API
     * promises that terms only rise.
     */
    private Leadership withRisingTerm(Leadership ofMember) {
        return ofMember.leaderId() == null && ofMember.term() < highestTerm ? withoutLeader(highestTerm) : ofMember;
    }

    private Leadership withoutLeader(long term) {
        return new Leadership(instance.settings().groupId(), term, Role.FOLLOWER, null);
    }

    /** Makes the node ready and publishes the membership. A group that the instance rejoins is not published again. */
    private void onCaughtUp(MembershipRun<C, R> membership) {
        LocalNode<C, R> member = membership.serving();
        if (member == null) {
            return;
        }
        GroupBegan now = describe(Origins.of(member.applier().view().roster()), membership.id());
        GroupBegan before = group;
        boolean isNew = before == null || !before.id().equals(now.id());
        StoreAccess store = instanceState.store();
        Mono<Void> voted = store == null ? Mono.empty() : new ReadinessAfterVote(instance, store, member).await();
        voted.subscribe(nothing -> {}, instance.lifecycle()::fail, instanceState.readiness()::caughtUp);
        instanceState.reachability().admitted();
        // The stop was announced while the member was joining. Without this call, it could still be made a voter.
        if (isLeaving) {
            member.prepareToStop().subscribe(nothing -> {}, instance.lifecycle()::fail);
        }
        if (isNew) {
            group = now;
            LOG.info(
                    "{} belongs to the group that {} bootstrapped at {}, {}",
                    instance.logPrefix(membership.id()),
                    now.founderId(),
                    now.time(),
                    now.origin().description());
        }
        instance.lifecycle().becameReady();
        caughtUp.set(membership.id());
        if (isNew) {
            groups.set(now);
        }
    }

    static GroupBegan describe(GroupOrigin origin, String ownId) {
        return new GroupBegan(
                Instant.ofEpochMilli(origin.getTimeMillis()),
                origin.getFirstTerm(),
                stateOf(origin),
                origin.getFounder(),
                origin.getFounder().equals(ownId));
    }

    private static GroupBegan.Origin stateOf(GroupOrigin origin) {
        if (origin.getFromStore()) {
            return origin.getIsWhole() ? GroupBegan.Origin.SAVED : GroupBegan.Origin.SAVED_EARLIER;
        }
        return origin.getSourcesCount() == 0 ? GroupBegan.Origin.EMPTY : GroupBegan.Origin.SURVIVOR;
    }

    @Override
    public Mono<Void> cancelWork() {
        return Flux.defer(() -> {
                    // A later subscriber of memberships() must not receive the id of the ended membership.
                    caughtUp.set("");
                    return Flux.fromIterable(endHooks);
                })
                .flatMap(
                        hook -> Mono.defer(hook)
                                .doOnError(error ->
                                        LOG.error("{} failed to cancel work", instance.logPrefix(current.id()), error))
                                .onErrorComplete(),
                        Integer.MAX_VALUE)
                .subscribeOn(instance.signals())
                .then();
    }

    @Override
    public long highestTerm() {
        return highestTerm;
    }

    @Override
    public boolean isLeaving() {
        return isLeaving;
    }

    @Override
    public DiscoveryStatus status() {
        MembershipRun<C, R> now = current;
        return new DiscoveryStatus(
                now.phase(),
                now.id(),
                instanceState.listing().address(),
                instanceState.readiness().isReady(),
                instanceState.listing().latest(),
                instanceState.reports().waitsFor(),
                group,
                instanceState.machines().files());
    }

    @Override
    public boolean waitsForSilentAddress() {
        return instanceState.store() == null && instanceState.reports().waitsForSilentAddress();
    }

    @Override
    public void readinessChanged() {
        instance.control().post(instanceState.listing()::probeChanged);
    }

    @Override
    public Optional<Duration> onlyGroupFor() {
        return instanceState.gap().sinceItBegan(instance.nanoTime());
    }

    @Override
    public Optional<StoreStatus> store() {
        return Optional.ofNullable(instanceState.store())
                .map(store -> store.health().status());
    }

    @Override
    public boolean hasAllClaims() {
        return current.origin().filter(GroupOrigin::getHasAllClaims).isPresent();
    }

    @Override
    public Mono<Void> awaitStored(Applied<?> command) {
        return instanceState.store() == null
                ? Mono.empty()
                : Mono.defer(() -> current.awaitStored(command)).publishOn(instance.signals());
    }

    /**
     * Returns the member's status with the alarms of discovery added. During a search, the status is that of an empty
     * follower.
     */
    RaftStatus raftStatus() {
        LocalNode<C, R> member = current.member();
        List<Alarm> alarms = instanceState.reports().alarms();
        if (member == null) {
            return Statuses.withoutLog(withoutLeader(highestTerm), alarms, instance.nanoTime());
        }
        RaftStatus status = member.status();
        return Statuses.with(
                status,
                withRisingTerm(status.leadership()),
                Stream.concat(status.alarms().stream(), alarms.stream()).toList(),
                status.takenNanos());
    }

    /** Some alarms of discovery begin and end with the passing of time, and a search has no member that would tell of them. */
    Flux<RaftStatus> raftStatuses() {
        Flux<Long> clock = Flux.interval(
                instance.settings().config().electionTimeout(),
                instance.threads().timers());
        return StatusStream.of(
                Flux.merge(ofEachMember(LocalNode::statuses, Flux.empty()), clock.onBackpressureDrop()),
                this::raftStatus,
                instance.lifecycle().closed(),
                instance.signals());
    }

    @Override
    public Flux<GroupBegan> groups() {
        return groups.flux();
    }

    @Override
    public Flux<String> memberships() {
        return caughtUp.flux().filter(id -> !id.isEmpty());
    }

    @Override
    public Disposable onMembershipEnd(Supplier<? extends Mono<?>> cancelWork) {
        endHooks.add(cancelWork);
        return () -> endHooks.remove(cancelWork);
    }

    Disposable beforeHandover(Function<Mono<Void>, Mono<Void>> drain) {
        drains.add(drain);
        return () -> drains.remove(drain);
    }

    Disposable aroundPriorityHandover(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        guards.add(guard);
        return () -> guards.remove(guard);
    }

    @Override
    public Mono<Void> bootstrapWithout(String address) {
        Mono<Void> waived = Mono.<Void>fromRunnable(() -> {
                    if (instanceState.store() != null) {
                        throw RaftException.Rejected.notAppended(
                                "a group that meets in a store waits for no address: it begins anew once its lease has run out");
                    }
                    String leader = raftStatus().leadership().leaderId();
                    if (leader != null) {
                        throw RaftException.Rejected.notAppended("the group waits for nobody: " + leader + " leads");
                    }
                    instanceState.waivers().add(address);
                })
                .subscribeOn(instance.control());
        return instance.lifecycle().whileRunning(() -> waived).publishOn(instance.signals());
    }

    /** Emits whether this instance cannot begin a group because of the stored entry at this index, and will now pass over it. */
    Mono<Boolean> skipInReplay(long index) {
        StoreAccess store = instanceState.store();
        return Mono.defer(() -> store == null
                        || current.member() != null
                        || instance.lifecycle().refusal() != null
                ? Mono.just(false)
                : Mono.fromSupplier(() -> store.loader().skip(index))
                        .subscribeOn(instance.control())
                        .publishOn(instance.signals()));
    }

    Flux<Leadership> leadership() {
        return leaderships.flux();
    }

    /**
     * Returns a stream that switches to each new member's stream. It follows {@code before} until the first member
     * exists.
     */
    <T> Flux<T> ofEachMember(Function<LocalNode<C, R>, Flux<T>> stream, Flux<T> before) {
        return members.flux().switchMap(member -> member.map(stream).orElse(before));
    }

    MembershipRun<C, R> current() {
        return current;
    }

    String whyNoGroup() {
        return instanceState.reports().whyNoGroup();
    }
}
