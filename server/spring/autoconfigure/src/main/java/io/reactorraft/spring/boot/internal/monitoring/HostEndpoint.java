package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.node.NodeHealth;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** Shows and backs up the groups of a host. It stands in for {@link RaftEndpoint} where no node belongs to the whole application. */
@WebEndpoint(id = "raft")
public final class HostEndpoint {
    private final RaftHost host;
    private final EndpointAccess access;
    private final BackupOperation backup;

    public HostEndpoint(RaftHost host, EndpointAccess access, BackupProperties backups) {
        this.host = host;
        this.access = access;
        this.backup = new BackupOperation(null, host, backups);
    }

    @ReadOperation
    public Map<String, Object> status() {
        return Map.of("groups", groups(host));
    }

    /** {@code POST /actuator/raft/backup} writes a backup of each group. */
    @WriteOperation
    WebEndpointResponse<Map<String, Object>> act(@Selector String action, @Nullable String reason) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        RaftEndpoint.log(reason, action);
        return action.equals("backup")
                ? RaftEndpoint.answer(backup::run)
                : EndpointAnswers.refusal(
                        WebEndpointResponse.STATUS_NOT_FOUND,
                        "'" + action + "' is no action: without a main node, there is only backup");
    }

    static List<Map<String, Object>> groups(RaftHost host) {
        return host.nodes().values().stream().map(HostEndpoint::group).toList();
    }

    private static Map<String, Object> group(RaftNode<?, ?> node) {
        Map<String, Object> document = RaftEndpoint.document(node);
        Throwable failure = NodeHealth.failureOf(node);
        if (failure != null) {
            document.put("failure", NodeHealth.reason(failure));
        }
        return document;
    }
}
