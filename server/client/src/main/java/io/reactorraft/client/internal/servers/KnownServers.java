package io.reactorraft.client.internal.servers;

import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.spi.internal.HostPort;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The addresses that the client was given or has learnt, and why each has failed since the last connection. On the client's loop. */
final class KnownServers {
    private final List<HostPort> given;
    private final Map<HostPort, Failure> failures = new LinkedHashMap<>();
    private List<HostPort> learnt = List.of();

    KnownServers(List<HostPort> given) {
        this.given = given;
    }

    boolean isGiven(HostPort address) {
        return given.contains(address);
    }

    /** Whether another cluster has taken the place of the client's cluster. */
    boolean areReplaced() {
        return haveAllFailed() && given.stream().map(failures::get).allMatch(Failure.ofType(Failure.FOREIGN));
    }

    void learn(ClusterView view) {
        if (!view.members().isEmpty()) {
            learnt = List.copyOf(view.members().values());
        }
    }

    List<String> members() {
        return learnt.stream().map(HostPort::toString).toList();
    }

    /** In a random order, but for the address that comes last. */
    List<HostPort> inOrder(@Nullable HostPort last) {
        List<HostPort> order = ServerSelector.shuffled(all());
        if (last != null && order.remove(last)) {
            order.add(last);
        }
        return order;
    }

    private Set<HostPort> all() {
        Set<HostPort> all = new LinkedHashSet<>(given);
        all.addAll(learnt);
        return all;
    }

    void connected() {
        failures.clear();
    }

    void failed(HostPort address, Failure why) {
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
