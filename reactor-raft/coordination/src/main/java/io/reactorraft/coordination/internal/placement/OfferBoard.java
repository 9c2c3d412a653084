package io.reactorraft.coordination.internal.placement;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.internal.placement.JobOffer.Item;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One state of the shared map in which each instance publishes its offer. {@link JobPlacement} compares the offers to
 * find jobs that the holder of a leadership cannot run, and to choose a successor. Immutable.
 *
 * @param offers by the id of the instance. An instance without jobs has no entry, and an entry may outlast its instance
 * @param running the ids of the running instances
 */
record OfferBoard(SharedMap<String> map, Map<String, JobOffer> offers, Set<String> running) {
    private static final String MAP = "reactor-raft.jobs";

    static Flux<OfferBoard> follow(Coordination coordination) {
        SharedMap<String> map = coordination.map(MAP, Codec.utf8());
        return Flux.combineLatest(
                map.watch().map(OfferBoard::decode),
                coordination.instances(),
                (offers, running) -> new OfferBoard(map, offers, running));
    }

    private static Map<String, JobOffer> decode(Map<String, Entry<String>> entries) {
        Map<String, JobOffer> offers = new TreeMap<>();
        entries.forEach((instance, entry) -> offers.put(instance, JobOffer.decode(entry.value())));
        return offers;
    }

    JobOffer of(String instance) {
        return running.contains(instance) ? offers.getOrDefault(instance, JobOffer.NONE) : JobOffer.NONE;
    }

    /** Returns the jobs that only other instances can run, by the name of their leadership. */
    Map<String, Set<Item>> missing(String self, JobOffer own) {
        return others(self)
                .flatMap(other -> of(other).items())
                .filter(job -> !own.under(job.leadership()).contains(job))
                .collect(Collectors.groupingBy(Item::leadership, TreeMap::new, Collectors.toSet()));
    }

    /**
     * Returns the instances that can run at least one of the given jobs, and all of this instance's jobs under the
     * leadership. Each move therefore gains a job and loses none, so the leadership cannot move in a circle. The
     * instance with the most jobs comes first.
     */
    List<String> successors(String self, JobOffer own, String leadership, Set<Item> jobs) {
        return others(self)
                .filter(other -> of(other).covers(own, leadership))
                .filter(other -> !Collections.disjoint(of(other).under(leadership), jobs))
                .sorted(Comparator.comparingInt(
                        other -> -of(other).under(leadership).size()))
                .toList();
    }

    private Stream<String> others(String self) {
        return offers.keySet().stream().filter(instance -> !instance.equals(self));
    }

    /**
     * Writes this instance's offer if the map has a different one. Each poll compares them, because the entry may have
     * been lost with a group, or may come from an earlier process with the same id.
     */
    Mono<Void> post(String self, JobOffer own) {
        // The leader's sweep would remove the entry of an instance that is not listed as running.
        if (!running.contains(self) || of(self).equals(own)) {
            return Mono.empty();
        }
        return own.equals(JobOffer.NONE)
                ? map.remove(self)
                : map.put(self, own.encode()).then();
    }

    /** Removes the entries of instances that are gone. */
    Mono<Void> sweep() {
        return Flux.fromIterable(offers.keySet())
                .filter(instance -> !running.contains(instance))
                .concatMap(map::remove)
                .then();
    }
}
