package io.reactorraft.client.internal.servers;

import io.reactorraft.client.ClusterLeadership;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.spi.internal.HostPort;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * The cluster as one server sees it.
 *
 * @param members where the members listen for clients, by their ids
 */
public record ClusterView(
        String serverId,
        ClusterLeadership leadership,
        Map<String, HostPort> members,
        History history,
        boolean isStoreFull) {

    /** The server's view now, and at each change. Ends with the connection, or when the server begins to stop. */
    static Flux<ClusterView> of(Connection connection) {
        return connection.stream("cluster", new Document())
                .map(ClusterView::read)
                .onErrorMap(Failure.ofType(Failure.NOT_FOUND), noRoute -> Failure.oldServer());
    }

    private static ClusterView read(Document cluster) {
        if (!cluster.isTrue("watchBatches")) { // a server without this field cannot serve this client
            throw Failure.oldServer();
        }
        Map<String, HostPort> members = new TreeMap<>();
        for (Document member : cluster.objects("members")) {
            member.findText("rsocket")
                    .flatMap(ClusterView::address)
                    .ifPresent(address -> members.put(member.text("id"), address));
        }
        return new ClusterView(
                cluster.text("id"),
                new ClusterLeadership(
                        cluster.text("clusterId"),
                        cluster.number("term"),
                        cluster.findText("leader").orElse(null)),
                members,
                History.read(cluster),
                cluster.isTrue("storeFull"));
    }

    /** One member that advertises nonsense must not keep the client from the others. */
    private static Optional<HostPort> address(String advertised) {
        try {
            return Optional.of(HostPort.parse(advertised)).filter(address -> address.port() != 0);
        } catch (IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    /** The address of the leader, if another server leads and has told its address. */
    @Nullable
    HostPort otherLeader() {
        String leader = leadership.leaderId();
        return leader == null || leader.equals(serverId) ? null : members.get(leader);
    }
}
