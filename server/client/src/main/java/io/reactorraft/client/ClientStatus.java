package io.reactorraft.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client at one moment.
 *
 * @param server the address to which the client is connected; null: none
 * @param leadership null: the client was never connected
 * @param available whether the client is connected, and its server has answered the last linearizable read
 * @param lastFailure why the client is not available; null: it is available, or nothing has failed yet
 * @param members the addresses that the servers have told the client
 * @param connects how many connections the client has had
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
