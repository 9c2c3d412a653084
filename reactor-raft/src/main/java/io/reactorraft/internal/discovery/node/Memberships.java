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
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.list.ListSearch;
import io.reactorraft.internal.leadership.HandoverDrains;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.DiskStore;
import io.reactorraft.internal.state.Machines;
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
 * Runs one {@link MembershipRun} after another, until the node ends, and joins what their members show into streams that go on.
 *
 * <p><b>Threads.</b> Any. Tenures run on the control queue, and streams are fed on the signal thread.
 */
final class Memberships<C, R> implements SelfManagedGroup, MembershipRun.Owner<C, R> {

    private static final Logger LOG = LoggerFactory.getLogger(Memberships.class);

    private final Instance instance;
    private final Machines<C, R> machines;
    private final InstanceState instanceState;
    private final SplittableRandom random;
    private final Sinks.Empty<Void> started = Sinks.empty();
    private final Disposable.Swap running = Disposables.swap();
    private final List<Supplier<? extends Mono<?>>> endHooks = new CopyOnWriteArrayList<>();
    private final List<Function<Mono<Void>, Mono<Void>>> drains = new CopyOnWriteArrayList<>();
    private final List<BiFunction<String, Mono<Void>, Mono<Void>>> guards = new CopyOnWriteArrayList<>();
    private final Latest<Optional<LocalNode<C, R>>> members;
    private final Latest<Leadership> leaderships;
    private final Latest<String> caughtUp;
    private final Latest<GroupBegan> groups;
    private volatile MembershipRun<C, R> tenure;
    private volatile Leadership shown;
    private volatile long highestTerm;
    private volatile @Nullable GroupBegan group;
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
        this.tenure = nextTenure();
        this.shown = withoutLeader(0);
        members.set(Optional.empty());
        leaderships.set(shown);
    }

    private MembershipRun<C, R> nextTenure() {
        return new MembershipRun<>(instance, instanceState, machines, this, random.split());
    }

    /** Completes once the first port is bound, or the first list has lacked this machine. */
    Mono<Void> start() {
        InstanceSettings settings = instance.settings();
        return Mono.fromRunnable(() -> {
                    machines.take(settings.clusterId() + '/' + settings.groupId(), instance.logPrefix(tenure.id()));
                    machines.keepFirstStates();
                })
                .subscribeOn(instance.threads().apply())
                .then(Mono.fromRunnable(() -> instance.control().post(this::beginFirst)))
                .then(started.asMono());
    }

    private void beginFirst() {
        instanceState.listing().begin();
        long settledAfterStart =
                instance.nanoTime() + instance.settings().settle().toNanos();
        run(() -> tenure.open(settledAfterStart));
    }

    /** A port or a disk that has worked before may work again, so only the first membership ends the node if it cannot open them. */
    private void beginNext() {
        long settledAfterGroup =
                instance.nanoTime() + instance.settings().settle().toNanos();
        run(() -> {
            tenure = nextTenure();
            return tenure.open(settledAfterGroup).onErrorResume(Exception.class, error -> {
                String reason = "It cannot open a new directory or its port, and tries again: " + error.getMessage();
                instanceState.reports().waits(tenure.id(), reason, List.of(), false);
                return instance.pause(ListSearch.PAUSE).then(Mono.empty());
            });
        });
    }

    private void run(Supplier<Mono<MemberResources>> open) {
        if (running.isDisposed()) {
            return;
        }
        running.replace(Mono.defer(open)
                .flatMap(opened -> tenure.run(opened))
                .then(Mono.defer(() -> tenure.close()))
                .subscribe(nothing -> {}, this::failed, () -> instance.control().post(this::beginNext)));
    }

    private void failed(Throwable error) {
        if (started.tryEmitError(error).isFailure()) {
            instance.lifecycle().fail(error);
        }
    }

    /** The search may have begun a call of a state machine while no member ran. That call ends before the apply thread's next task. */
    private Mono<Void> endCalls() {
        Mono<Void> idle = Mono.fromRunnable(() -> {})
                .subscribeOn(instance.threads().apply())
                .then();
        DiskStore store = machines.store();
        return instance.briefly(machines.calls()
                .close(instance.lifecycle()::why, instance.threads().timers())
                .then(store == null ? idle : store.close(instance.threads().apply())));
    }

    /** Ends the present membership in order, and all streams. Never fails. */
    Mono<Void> stop() {
        return Mono.defer(() -> {
                    running.dispose();
                    return tenure.stop().then(Mono.defer(this::endCalls));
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

    Mono<Void> prepareToStop() {
        Mono<Void> voteGiven = Mono.defer(() -> {
                    isLeaving = true;
                    LocalNode<C, R> member = tenure.serving();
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
    public void made(MembershipRun<C, R> of, LocalNode<C, R> member) {
        member.beforeHandover(over ->
                Flux.fromIterable(drains).flatMap(drain -> drain.apply(over)).then());
        member.groupMembers()
                .aroundPriorityHandover(
                        (heir, handover) -> HandoverDrains.inside(guards, heir, handover, instance.signals()));
        instance.signals().post(() -> members.set(Optional.of(member)));
        member.leadership().subscribe(this::show, instance.lifecycle()::fail);
        member.ready().subscribe(nothing -> {}, endedBefore -> {}, () -> hasCaughtUp(of));
    }

    private void show(Leadership ofMember) {
        highestTerm = Math.max(highestTerm(), ofMember.term());
        Leadership now = risen(ofMember);
        if (!now.equals(shown)) {
            shown = now;
            leaderships.set(now);
        }
    }

    /** A new member begins in term 0, until it hears from a leader. */
    private Leadership risen(Leadership ofMember) {
        return ofMember.leaderId() == null && ofMember.term() < highestTerm ? withoutLeader(highestTerm) : ofMember;
    }

    private Leadership withoutLeader(long term) {
        return new Leadership(instance.settings().groupId(), term, Role.FOLLOWER, null);
    }

    private void hasCaughtUp(MembershipRun<C, R> of) {
        LocalNode<C, R> member = of.serving();
        if (member == null) {
            return;
        }
        GroupBegan now = describe(Origins.of(member.applier().view().roster()), of.id());
        GroupBegan before = group;
        boolean isNew = before == null || !before.id().equals(now.id());
        instanceState.readiness().caughtUp();
        instanceState.reachability().admitted();
        if (isLeaving) { // it was told so while it joined
            member.prepareToStop().subscribe(nothing -> {}, instance.lifecycle()::fail);
        }
        if (isNew) {
            group = now;
            LOG.info(
                    "{} belongs to the group that {} bootstrapped at {}, {}",
                    instance.logPrefix(of.id()),
                    now.founderId(),
                    now.time(),
                    now.origin().description());
        }
        instance.lifecycle().becameReady();
        caughtUp.set(of.id());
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
                    caughtUp.set("");
                    return Flux.fromIterable(endHooks);
                })
                .flatMap(
                        hook -> Mono.defer(hook)
                                .doOnError(error ->
                                        LOG.error("{} failed to cancel work", instance.logPrefix(tenure.id()), error))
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
        MembershipRun<C, R> now = tenure;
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
        return tenure.origin().filter(GroupOrigin::getHasAllClaims).isPresent();
    }

    @Override
    public Mono<Void> awaitStored(Applied<?> command) {
        return instanceState.store() == null
                ? Mono.empty()
                : Mono.defer(() -> tenure.awaitStored(command)).publishOn(instance.signals());
    }

    /** The status of the member, with the alarms of the search. */
    RaftStatus raftStatus() {
        LocalNode<C, R> member = tenure.member();
        List<Alarm> alarms = instanceState.reports().alarms();
        if (member == null) {
            return new RaftStatus(withoutLeader(highestTerm), 0, 0, 0, 0, List.of(), alarms, null, instance.nanoTime());
        }
        RaftStatus status = member.status();
        return new RaftStatus(
                risen(status.leadership()),
                status.firstIndex(),
                status.lastIndex(),
                status.commitIndex(),
                status.appliedIndex(),
                status.peers(),
                Stream.concat(status.alarms().stream(), alarms.stream()).toList(),
                status.timers(),
                status.parts(),
                status.takenNanos());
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

    Flux<Leadership> leadership() {
        return leaderships.flux();
    }

    /** What each member shows, one member after another; {@code before} until there is the first one. */
    <T> Flux<T> ofEachMember(Function<LocalNode<C, R>, Flux<T>> stream, Flux<T> before) {
        return members.flux().switchMap(member -> member.map(stream).orElse(before));
    }

    MembershipRun<C, R> tenure() {
        return tenure;
    }

    String whyNoGroup() {
        return instanceState.reports().whyNoGroup();
    }
}
