package io.reactorraft.internal.discovery.record;

import io.reactorraft.StoreDiscovery;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.discovery.ChosenAddress;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.DiscoveryRequests;
import io.reactorraft.internal.discovery.EndOfMembership;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.groupstore.MemberLease;
import io.reactorraft.internal.groupstore.ShutdownSave;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.groupstore.StoredCertificates;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.spi.MemberCertificates;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * The {@link GroupSource} for discovery in a store. {@code MembershipRun} creates one source for each membership, and
 * runs the same steps whether the group is found by a list or by a record. This class chooses the instance's address,
 * and delegates the other steps: {@link JoinOrTakeover} finds the group, {@link MemberLease} and {@link StaleGroupWatch}
 * accompany the running member, and {@link ShutdownSave} saves the state at a stop.
 *
 * <p><b>Threads.</b> The rules of {@link GroupSource} apply.
 */
public final class RecordSource implements GroupSource {

    private static final int MAX_NAMED_GROUPS = 10;

    private final Instance instance;
    private final InstanceState instanceState;
    private final StoreAccess store;
    private final String id;
    private final JoinOrTakeover search;
    private final MemberLease lease;
    private final Disposable.Swap followsCertificates = Disposables.swap();

    public RecordSource(
            Instance instance,
            InstanceState instanceState,
            StoreAccess store,
            String id,
            Supplier<SearchNote> own,
            Supplier<NodeContext> replays) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.store = store;
        this.id = id;
        this.search = new JoinOrTakeover(instance, instanceState, store, id, own, replays);
        this.lease = new MemberLease(store, id);
    }

    /**
     * Emits the instance's address. If it has no address yet, the address is chosen by the route to the store's host.
     * In that case the record is read first, because the wait for a dead group counts from the first read, and can then
     * overlap with the opening of the log.
     */
    @Override
    public Mono<String> ownAddress(Runnable waits) {
        Mono<String> chosen = store.record()
                .read()
                .then(store.host())
                .defaultIfEmpty("")
                .onErrorResume(JoinOrTakeover::mayPass, error -> {
                    search.failed(error);
                    waits.run();
                    return Mono.empty();
                })
                .flatMap(host -> ChosenAddress.towards(
                        host, instance.settings().listen(), discovery().port()))
                .publishOn(instance.control());
        return Mono.fromSupplier(instanceState.listing()::address)
                .switchIfEmpty(instance.untilEmitted(chosen, JoinOrTakeover.PAUSE))
                .doOnNext(instanceState.listing()::chose);
    }

    /** Checks the store before the first write, which a store with wrong settings might refuse forever. */
    @Override
    public Mono<Void> secure(Transport transport, Runnable waits) {
        MemberCertificates tls = transport.memberCertificates();
        if (tls == null) {
            return Mono.empty();
        }
        StoredCertificates certificates = store.certificates();
        Mono<Boolean> first =
                requireFit(waits).then(untilAnswered(certificates.enter(tls, id).thenReturn(true), waits));
        return Mono.defer(() -> certificates.handTo(tls) ? Mono.just(false) : first)
                .doOnNext(hasEntered ->
                        followsCertificates.update(certificates.follow(tls, id, hasEntered, lease::ledMembers)))
                .then()
                .subscribeOn(instance.control());
    }

    private <T> Mono<T> untilAnswered(Mono<T> call, Runnable waits) {
        Mono<T> attempt = call.onErrorResume(JoinOrTakeover::mayPass, error -> {
            search.failed(error);
            waits.run();
            return Mono.empty();
        });
        return instance.untilEmitted(attempt, JoinOrTakeover.PAUSE);
    }

    private StoreDiscovery discovery() {
        return (StoreDiscovery) instance.settings().discovery();
    }

    /**
     * Forgets the chosen address, unless the user has fixed the port. Two processes on one machine may have found the
     * same port free, and the loser must choose again.
     */
    @Override
    public boolean givesPortUp() {
        String listen = instance.settings().listen();
        boolean isFreeToChoose = instance.settings().address() == null
                && (listen == null ? discovery().port() == 0 : ChosenAddress.takesAnyPort(listen));
        if (isFreeToChoose) {
            instanceState.listing().chose(null);
        }
        return isFreeToChoose;
    }

    /** Returns true. No settle time is needed, because the record's compare-and-set admits only one founder. */
    @Override
    public boolean hasSettled() {
        return true;
    }

    @Override
    public Mono<Decision> search(DiscoveryRequests questions) {
        return requireFit(() -> {}).then(search.run(questions));
    }

    private Mono<Void> requireFit(Runnable waits) {
        return requireDurable(waits).then(requireNoSecondGroup(waits));
    }

    private Mono<Void> requireNoSecondGroup(Runnable waits) {
        // An instance that has been a member may have the only copy of a state whose record the store has lost.
        if (!discovery().refusesSecondGroup() || instanceState.machines().held() != null) {
            return Mono.empty();
        }
        return untilAnswered(store.groupsBesideANewOne(), waits)
                .filter(others -> !others.isEmpty())
                .flatMap(others -> Mono.error(secondGroup(others)));
    }

    private StartRefusedException secondGroup(List<String> others) {
        String name = instance.settings().clusterId();
        String named = String.join(", ", others.subList(0, Math.min(others.size(), MAX_NAMED_GROUPS)));
        return new StartRefusedException(
                StartRefusedException.Kind.SECOND_GROUP,
                "'" + name + "/" + instance.settings().groupId()
                        + "' would begin a new and empty group, and the store already has " + named
                        + (others.size() > MAX_NAMED_GROUPS ? " and more" : "")
                        + ". If the application was renamed, set its cluster id and group id to the former ones, which the slash separates."
                        + " If it is a further application, set its cluster id to '" + name + "'");
    }

    /** The store is asked until it answers. Even if a loss is accepted, it may answer that it is not supported. */
    private Mono<Void> requireDurable(Runnable waits) {
        return untilAnswered(store.whyNotDurable().defaultIfEmpty(""), waits)
                .filter(why ->
                        !why.isEmpty() && !instance.settings().durability().mayBeLost())
                .flatMap(why -> Mono.error(new SettingRefusedException(
                        "stateMayBeLost", why, why + ". Or accept the loss with stateMayBeLost()")));
    }

    @Override
    public boolean hasDecided() {
        return search.group() != null;
    }

    @Override
    public GroupLease lease() {
        return lease;
    }

    @Override
    public void made(LocalNode<?, ?> member) {
        lease.begin(member);
    }

    @Override
    public Mono<EndOfMembership> watch(LocalNode<?, ?> member, DiscoveryRequests questions) {
        return new StaleGroupWatch(
                        instance, instanceState, store, member, lease, Objects.requireNonNull(search.group()))
                .run();
    }

    @Override
    public Mono<Void> awaitStored(long index) {
        return lease.awaitStored(index);
    }

    @Override
    public Mono<Void> leave(@Nullable LocalNode<?, ?> member) {
        // If no member has applied anything, the state machines still hold the state from before this membership.
        Mono<AppliedView> kept = Mono.justOrEmpty(instanceState.machines().held());
        ShutdownSave last = new ShutdownSave(store, id, lease, member);
        return member == null
                ? last.run(kept, 0)
                : last.run(
                        member.applier().remains().flatMap(view -> view.index() > 0 ? Mono.just(view) : kept),
                        member.status().lastIndex());
    }

    @Override
    public void end() {
        lease.end();
    }

    @Override
    public void close() {
        followsCertificates.dispose();
    }
}
