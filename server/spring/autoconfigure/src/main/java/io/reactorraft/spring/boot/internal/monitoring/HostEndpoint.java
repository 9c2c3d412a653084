package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.node.NodeHealth;
import java.util.List;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** Shows the groups of a host. It stands in for {@link RaftEndpoint} where no node belongs to the whole application. */
@WebEndpoint(id = "raft")
public final class HostEndpoint {
    private final RaftHost host;

    public HostEndpoint(RaftHost host) {
        this.host = host;
    }

    @ReadOperation
    public Map<String, Object> status() {
        return Map.of("groups", groups(host));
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
