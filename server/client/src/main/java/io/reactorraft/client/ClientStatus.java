package io.reactorraft.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a client at one moment.
 *
 * @param server the address of the connected server, or null if the client is not connected
 * @param leadership the client's view of the cluster's leader, or null if the client has never connected
 * @param available whether the client is connected and its server responded to the last linearizable read
 * @param lastFailure why the client is unavailable, or null if it is available or nothing has failed yet
 * @param members the server addresses that the client has learned from the cluster
 * @param connects the number of connections that the client has established
 */
public record ClientStatus(
        @Nullable String server,
        @Nullable ClusterLeadership leadership,
        boolean available,
        @Nullable String lastFailure,
        List<String> members,
        long connects) {

    public ClientStatus {
        members = List.copyOf(members);
    }
}
