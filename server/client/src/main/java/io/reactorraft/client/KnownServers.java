package io.reactorraft.client;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The addresses that the client was given or has learnt, and why each has failed since the last connection. On the client's loop. */
final class KnownServers {
    private final List<ServerAddress> given;
    private final Map<ServerAddress, Failure> failures = new LinkedHashMap<>();
    private List<ServerAddress> learnt = List.of();
    private @Nullable String clusterId;

    KnownServers(List<ServerAddress> given) {
        this.given = given;
    }

    /** Two clusters would each grant the same lock. So the first cluster that answers is the client's cluster for good. */
    void requireSameCluster(ClusterView view) {
        String other = view.leadership().clusterId();
        if (clusterId != null && !clusterId.equals(other)) {
            throw Failure.misconfigured("the server belongs to the cluster '" + other + "', and this client to '"
                    + clusterId + "': correct the addresses, or restart the application to change the cluster");
        }
        clusterId = other;
    }

    void learn(ClusterView view) {
        if (!view.members().isEmpty()) {
            learnt = List.copyOf(view.members().values());
        }
    }

    List<String> members() {
        return learnt.stream().map(ServerAddress::toString).toList();
    }

    /** In a random order, but for the address that comes last. */
    List<ServerAddress> inOrder(@Nullable ServerAddress last) {
        List<ServerAddress> order = Search.shuffled(all());
        if (last != null && order.remove(last)) {
            order.add(last);
        }
        return order;
    }

    private Set<ServerAddress> all() {
        Set<ServerAddress> all = new LinkedHashSet<>(given);
        all.addAll(learnt);
        return all;
    }

    void connected() {
        failures.clear();
    }

    void failed(ServerAddress address, Failure why) {
        failures.put(address, why);
    }

    boolean haveAllFailed() {
        return failures.keySet().containsAll(all());
    }

    boolean doAllRefuse() {
        return haveAllFailed() && failures.values().stream().allMatch(Failure::isMisconfiguration);
    }

    String failures() {
        return failures.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue().detail())
                .collect(Collectors.joining("; "));
    }

    @Nullable
    String failuresOrNull() {
        return failures.isEmpty() ? null : failures();
    }
}
