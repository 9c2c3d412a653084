package io.reactorraft.spring.boot.internal.placement;

import io.reactorraft.spring.boot.internal.leader.JobOffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What this instance and the other running instances can run, by leadership. Pure. */
final class Offers {
    private final Map<String, Set<String>> own;
    private final Map<String, Map<String, Set<String>>> others = new TreeMap<>();

    Offers(JobOffer own, Map<String, JobOffer> others) {
        this.own = own.byLeadership();
        others.forEach((instance, offer) -> this.others.put(instance, offer.byLeadership()));
    }

    /** The jobs that only others can run, by leadership. */
    Map<String, Set<String>> lacking() {
        Map<String, Set<String>> found = new TreeMap<>();
        others.values()
                .forEach(offer -> offer.forEach((name, ids) -> ids.stream()
                        .filter(id -> !under(name, own).contains(id))
                        .forEach(id -> found.computeIfAbsent(name, first -> new TreeSet<>())
                                .add(id))));
        return found;
    }

    /** The instances that can run one of the jobs, and all that this one can. The one with the most comes first, so the moves end. */
    List<String> heirs(String leadership, Set<String> jobs) {
        return others.entrySet().stream()
                .filter(each -> canRunAll(each.getKey(), leadership))
                .filter(each -> !Collections.disjoint(under(leadership, each.getValue()), jobs))
                .sorted(Comparator.comparingInt(
                        each -> -under(leadership, each.getValue()).size()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the instance can run all that this one can under the leadership. */
    boolean canRunAll(String instance, String leadership) {
        return under(leadership, others.getOrDefault(instance, Map.of())).containsAll(under(leadership, own));
    }

    private static Set<String> under(String leadership, Map<String, Set<String>> offer) {
        return offer.getOrDefault(leadership, Set.of());
    }
}
