package io.reactorraft.internal.discovery.list;

import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.DiscoveryRequests;
import io.reactorraft.internal.discovery.EndOfMembership;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.SearchNote;
import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * The {@link GroupSource} for a discovery that lists all running instances, such as DNS. It connects one membership to
 * the three steps of that discovery: waiting until the list shows the instance's own address, finding a group with
 * {@link JoinOrBootstrap}, and watching that group with {@link RivalGroupWatch}. It also passes incoming questions to the
 * {@link BootstrapRule}, the search and the waivers.
 *
 * <p><b>Threads.</b> The control queue. {@link #hasSettled} may be called on any thread.
 */
public final class ListSource implements GroupSource {

    private final Instance instance;
    private final InstanceState instanceState;
    private final String id;
    private final Supplier<SearchNote> own;
    private final BootstrapRule rule;
    private final JoinOrBootstrap search;

    /** Makes the source for a membership whose settle time ends at {@code settledNanos}. */
    public ListSource(
            Instance instance, InstanceState instanceState, String id, Supplier<SearchNote> own, long settledNanos) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.id = id;
        this.own = own;
        this.rule = new BootstrapRule(settledNanos, instance.settings().settle());
        this.search = new JoinOrBootstrap(instance, instanceState, id, rule, own);
    }

    @Override
    public Mono<String> ownAddress(Runnable waits) {
        Mono<String> address = Mono.fromSupplier(instanceState.listing()::address);
        Mono<String> lookedUp = instanceState
                .listing()
                .lookUp()
                .doOnNext(list -> instanceState.readiness().cannotTell())
                .then(address)
                .switchIfEmpty(Mono.fromRunnable(() -> {
                    instanceState.reports().lookedUp(id);
                    instanceState
                            .reports()
                            .waits(id, "It waits until the list names an address of this machine.", List.of(), true);
                    waits.run();
                }));
        return address.switchIfEmpty(instance.untilEmitted(lookedUp, JoinOrBootstrap.PAUSE));
    }

    /**
     * Returns whether both the list and this membership have settled. Until the list has settled, the instance may
     * still become barred, which changes the rank on which other instances would rely.
     */
    @Override
    public boolean hasSettled() {
        return instanceState.listing().hasSettled() && rule.hasSettled(instance.nanoTime());
    }

    @Override
    public Mono<Decision> search(DiscoveryRequests questions) {
        return search.run(questions);
    }

    @Override
    public boolean hasDecided() {
        return search.hasDecided();
    }

    @Override
    public void asked(SearchNote self, SearchNote asker) {
        rule.asked(self, asker, instanceState.listing().hasDropped(asker.getAddress()), instance.nanoTime());
        search.askedBy(asker);
        if (!self.getHasLeader()) {
            instanceState.waivers().hear(asker);
        }
    }

    @Override
    public Mono<EndOfMembership> watch(LocalNode<?, ?> member, DiscoveryRequests questions) {
        return new RivalGroupWatch(instance, instanceState, member, own).run(questions);
    }
}
