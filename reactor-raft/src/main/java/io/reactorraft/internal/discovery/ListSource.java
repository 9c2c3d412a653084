package io.reactorraft.internal.discovery;

import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.SearchNote;
import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Finds the group by a list of all running instances. */
final class ListSource implements GroupSource {

    private final Instance instance;
    private final InstanceRecords records;
    private final String id;
    private final Supplier<SearchNote> own;
    private final BootstrapRule rule;
    private final Search search;

    /** {@code settledNanos}: when the settle time is over. */
    ListSource(Instance instance, InstanceRecords records, String id, Supplier<SearchNote> own, long settledNanos) {
        this.instance = instance;
        this.records = records;
        this.id = id;
        this.own = own;
        this.rule = new BootstrapRule(settledNanos, instance.settings().settle());
        this.search = new Search(instance, records, id, rule, own);
    }

    @Override
    public Mono<String> ownAddress(Runnable waits) {
        Mono<String> address = Mono.fromSupplier(records.listing()::address);
        Mono<String> lookedUp = records.listing()
                .lookUp()
                .doOnNext(list -> records.readiness().cannotTell())
                .then(address)
                .switchIfEmpty(Mono.fromRunnable(() -> {
                    records.reports().lookedUp(id);
                    records.reports()
                            .waits(id, "It waits until the list names an address of this machine.", List.of(), true);
                    waits.run();
                }));
        return address.switchIfEmpty(instance.untilEmitted(lookedUp, Search.PAUSE));
    }

    /** The rank may change until the list has settled. */
    @Override
    public boolean hasSettled() {
        return records.listing().hasSettled() && rule.hasSettled(instance.nanoTime());
    }

    @Override
    public Mono<Search.Decision> search(Questions questions) {
        return search.run(questions);
    }

    @Override
    public boolean hasDecided() {
        return search.hasDecided();
    }

    @Override
    public void asked(SearchNote self, SearchNote asker) {
        rule.asked(self, asker);
        search.askedBy(asker);
        if (!self.getHasLeader()) {
            records.waivers().hear(asker);
        }
    }

    @Override
    public Mono<GroupWatch.Farewell> watch(LocalNode<?, ?> member, Questions questions) {
        return new GroupWatch(instance, records, member, own).run(questions);
    }
}
