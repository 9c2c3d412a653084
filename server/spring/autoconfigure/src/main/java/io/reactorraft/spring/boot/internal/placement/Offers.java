package io.reactorraft.spring.boot.internal.placement;

import io.reactorraft.spring.boot.internal.leader.JobOffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the jobs that this instance can run with those of the other running instances, for each leadership.
 * {@link JobPlacement} uses the result to find jobs that the holder lacks, and to choose a successor. The class is
 * immutable, and does no I/O.
 */
final class Offers {
    /** The ids of this instance's jobs, by the name of their leadership. */
    private final Map<String, Set<String>> own;

    /** The jobs of the other instances, by the id of the instance and then by the name of the leadership. */
    private final Map<String, Map<String, Set<String>>> others = new TreeMap<>();

    Offers(JobOffer own, Map<String, JobOffer> others) {
        this.own = own.byLeadership();
        others.forEach((instance, offer) -> this.others.put(instance, offer.byLeadership()));
    }

    /** Returns the ids of the jobs that only other instances can run, by the name of their leadership. */
    Map<String, Set<String>> lacking() {
        Map<String, Set<String>> found = new TreeMap<>();
        others.values()
                .forEach(offer -> offer.forEach((name, ids) -> ids.stream()
                        .filter(id -> !under(name, own).contains(id))
                        .forEach(id -> found.computeIfAbsent(name, first -> new TreeSet<>())
                                .add(id))));
        return found;
    }

    /**
     * Returns the instances that can run at least one of the given jobs, and all of this instance's jobs under the
     * leadership. Each move therefore gains a job and loses none, so the leadership cannot move in a circle. The
     * instance with the most jobs comes first.
     */
    List<String> successors(String leadership, Set<String> jobs) {
        return others.entrySet().stream()
                .filter(each -> canRunAll(each.getKey(), leadership))
                .filter(each -> !Collections.disjoint(under(leadership, each.getValue()), jobs))
                .sorted(Comparator.comparingInt(
                        each -> -under(leadership, each.getValue()).size()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether the given instance can run all of this instance's jobs under the leadership. */
    boolean canRunAll(String instance, String leadership) {
        return under(leadership, others.getOrDefault(instance, Map.of())).containsAll(under(leadership, own));
    }

    private static Set<String> under(String leadership, Map<String, Set<String>> offer) {
        return offer.getOrDefault(leadership, Set.of());
    }
}
