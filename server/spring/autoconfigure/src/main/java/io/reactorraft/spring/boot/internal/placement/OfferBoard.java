package io.reactorraft.spring.boot.internal.placement;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.leader.JobOffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The shared map in which each instance publishes its offer: the scheduled methods that it can run. From this map,
 * {@link JobPlacement} learns of jobs that only other instances have. The key is the id of the instance, and an
 * instance without such methods has no entry. This class has no state of its own.
 */
record OfferBoard(Coordination coordination, Instance instance) {
    private static final String MAP = "reactor-raft.jobs";

    /** The offers in the map, and the ids of the running instances. An offer may outlast its instance. */
    record View(Map<String, JobOffer> entries, Set<String> running) {}

    Flux<View> views() {
        return Flux.defer(
                () -> Flux.combineLatest(map().watch().map(OfferBoard::decode), coordination.instances(), View::new));
    }

    private static Map<String, JobOffer> decode(Map<String, Entry<String>> all) {
        return all.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        each -> JobOffer.decode(each.getValue().value())));
    }

    /** Combines this instance's current offer with the offers of the other instances that are running. */
    Offers offers(View view, JobOffer own) {
        Map<String, JobOffer> others = new HashMap<>(view.entries);
        others.keySet().retainAll(view.running);
        others.remove(instance.id());
        return new Offers(own, others);
    }

    /**
     * Writes this instance's offer if the map has a different one. Each poll compares them, because the entry may have
     * been lost with a group, or may come from an earlier process with the same id.
     */
    Mono<Void> post(View view, JobOffer own) {
        String id = instance.id();
        // The leader's sweep would remove the entry of an instance that is not listed as running.
        if (!view.running.contains(id)
                || view.entries.getOrDefault(id, JobOffer.NONE).equals(own)) {
            return Mono.empty();
        }
        return own.equals(JobOffer.NONE)
                ? map().remove(id)
                : map().put(id, own.encode()).then();
    }

    Mono<Void> withdraw() {
        return map().remove(instance.id());
    }

    /** Removes the entries of instances that are gone. */
    Mono<Void> sweep(View view) {
        return Flux.fromIterable(view.entries.keySet())
                .filter(id -> !view.running.contains(id))
                .concatMap(map()::remove)
                .then();
    }

    private SharedMap<String> map() {
        return coordination.map(MAP, Codec.utf8());
    }
}
