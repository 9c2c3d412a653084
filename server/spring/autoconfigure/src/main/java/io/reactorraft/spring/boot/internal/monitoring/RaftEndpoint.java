package io.reactorraft.spring.boot.internal.monitoring;

import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.refusal;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.RaftVersion;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.spring.boot.internal.discovery.DiscoveryReport;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import reactor.core.publisher.Mono;

/**
 * Shows the node and its group, hands leadership over, takes snapshots and backups, has a bad entry skipped, and replaces, removes and adds
 * members.
 *
 * <p>Each operation takes a reason for the log. Since that comes in a body, Spring Boot demands the content type of JSON, which a foreign
 * page in a browser may not send.
 *
 * <p>Operations wait for their outcome. They return no publisher, so Spring Boot calls them on threads that may block.
 */
@WebEndpoint(id = "raft")
public final class RaftEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(RaftEndpoint.class);

    private final RaftNode<?, ?> node;
    private final @Nullable RaftHost host;
    private final EndpointAccess access;
    private final BackupOperation backup;

    public RaftEndpoint(RaftNode<?, ?> node, @Nullable RaftHost host, EndpointAccess access, BackupProperties backups) {
        this.backup = new BackupOperation(node, host, backups);
        this.node = node;
        this.host = host;
        this.access = access;
    }

    @ReadOperation
    public Map<String, Object> status() {
        Map<String, Object> document = document(node);
        if (host != null) {
            document.put("groups", HostEndpoint.groups(host));
        }
        return document;
    }

    static Map<String, Object> document(RaftNode<?, ?> node) {
        RaftStatus status = node.status();
        Leadership leadership = status.leadership();
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("id", node.id());
        document.put("group", node.groupId());
        document.put("version", RaftVersion.number());
        document.put("commit", RaftVersion.commit());
        document.put("role", leadership.role().name());
        document.put("term", leadership.term());
        if (leadership.leaderId() != null) {
            document.put("leader", leadership.leaderId());
        }
        document.put("firstIndex", status.firstIndex());
        document.put("lastIndex", status.lastIndex());
        document.put("lastTerm", status.lastTerm());
        document.put("commitIndex", status.commitIndex());
        document.put("appliedIndex", status.appliedIndex());
        document.put("rules", rules(status.rules()));
        document.put("parts", status.parts().stream().map(RaftEndpoint::part).toList());
        document.put("alarms", status.alarms().stream().map(RaftEndpoint::alarm).toList());
        document.put(
                "members", status.peers().stream().map(RaftEndpoint::member).toList());
        document.put(
                "catchUps",
                status.catchUps().stream().map(RaftEndpoint::catchUp).toList());
        node.selfManaged().ifPresent(group -> document.put("discovery", DiscoveryReport.document(group)));
        return document;
    }

    private static Map<String, Object> rules(RaftStatus.Rules rules) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("version", rules.version());
        document.put("latestVersion", rules.latestVersion());
        document.put("heldUpBy", rules.heldUpBy());
        return document;
    }

    private static Map<String, Object> part(RaftStatus.Part part) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("name", part.name());
        document.put("version", part.version());
        document.put("heldUpBy", part.heldUpBy());
        return document;
    }

    private static Map<String, Object> catchUp(RaftStatus.CatchUp catchUp) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("member", catchUp.memberId());
        document.put("phase", catchUp.phase().name());
        document.put("bytes", catchUp.bytes());
        document.put("expectedBytes", catchUp.expectedBytes());
        document.put("bytesPerSecond", catchUp.bytesPerSecond());
        document.put("durationMillis", catchUp.duration().toMillis());
        return document;
    }

    private static Map<String, Object> alarm(Alarm alarm) {
        return Map.of("kind", alarm.kind().name(), "message", alarm.message());
    }

    private static Map<String, Object> member(Peer peer) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("id", peer.member().id());
        document.put("address", peer.member().address());
        document.put("votes", !peer.member().learner());
        document.put("tags", peer.member().tags());
        Peer.Contact contact = peer.contact();
        if (contact != null) {
            document.put("reachable", contact.reachable());
            document.put("since", contact.since().toString());
            if (contact.lastFailure() != null) {
                document.put("lastFailure", contact.lastFailure());
            }
        }
        Peer.Progress progress = peer.progress();
        if (progress != null) {
            document.put("matchIndex", progress.match());
        }
        Peer.Succession succession = peer.succession();
        if (succession != null) {
            document.put("leaderPriority", succession.priority());
            if (succession.obstacle() != null) {
                document.put("cannotLead", succession.obstacle());
            }
        }
        return document;
    }

    /** {@code POST /actuator/raft/snapshot} takes a snapshot of this node's state now, and {@code backup} writes a backup. */
    @WriteOperation
    WebEndpointResponse<Map<String, Object>> act(@Selector String action, @Nullable String reason) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        log(reason, action);
        return switch (action) {
            case "snapshot" -> answer(() -> node.snapshot().map(RaftEndpoint::taken));
            case "backup" -> answer(backup::run);
            default -> unknown(action);
        };
    }

    static void log(@Nullable String reason, String... request) {
        LOG.info("/actuator/raft/{} was called{}", String.join("/", request), reason == null ? "" : ": " + reason);
    }

    private static Map<String, Object> taken(SnapshotMeta snapshot) {
        return Map.of("term", snapshot.term(), "index", snapshot.index(), "bytes", snapshot.bytes());
    }

    /** For instance {@code POST /actuator/raft/leader/n2}, which hands leadership to n2, from any member. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> act(
            @Selector String action, @Selector String member, @Nullable String reason) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        log(reason, action, member);
        return switch (action) {
            case "leader" -> answer(() -> node.transferLeadership(member).map(RaftEndpoint::led));
            case "replace" -> answer(() -> node.membership().replace(member).map(RaftEndpoint::changed));
            case "remove" -> answer(() -> node.membership().remove(member).map(RaftEndpoint::changed));
            case "skip" -> answer(() -> skip(member, Set.of()));
            case "bootstrap-without" -> answer(() -> bootstrapWithout(member));
            default -> unknown(action);
        };
    }

    /**
     * {@code POST /actuator/raft/add/n4/host4:7001} lets a removed member come back with an empty directory. Before that, the group
     * refuses its id. {@code POST /actuator/raft/skip/4711/n1,n2} skips an entry while these voters are absent.
     */
    @WriteOperation
    WebEndpointResponse<Map<String, Object>> act(
            @Selector String action, @Selector String member, @Selector String address, @Nullable String reason) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        log(reason, action, member, address);
        return switch (action) {
            case "add" ->
                answer(() ->
                        node.membership().add(Member.voter(member, address)).map(RaftEndpoint::changed));
            case "skip" -> answer(() -> skip(member, ids(address)));
            default -> unknown(action);
        };
    }

    private Mono<Map<String, Object>> bootstrapWithout(String address) {
        return node.selfManaged()
                .orElseThrow(() -> new RaftException.Rejected(
                        "this group has fixed members: restart its instances with reactor-raft.found-without instead"))
                .bootstrapWithout(address)
                .thenReturn(Map.of("without", address));
    }

    private static Set<String> ids(String separatedByCommas) {
        return Stream.of(separatedByCommas.split(",", -1))
                .map(String::strip)
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toSet());
    }

    private Mono<Map<String, Object>> skip(String index, Set<String> absentVoters) {
        if (!index.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(
                    "'" + index + "' is no index of an entry: the alarm of a halted member names it");
        }
        return node.skip(Long.parseLong(index), absentVoters).thenReturn(Map.of("skipped", Long.parseLong(index)));
    }

    private static Map<String, Object> changed(List<Member> members) {
        return Map.of("members", members.stream().map(Member::id).toList());
    }

    private static Map<String, Object> led(Leadership leadership) {
        return Map.of("term", leadership.term(), "leader", String.valueOf(leadership.leaderId()));
    }

    private static WebEndpointResponse<Map<String, Object>> unknown(String action) {
        return refusal(
                WebEndpointResponse.STATUS_NOT_FOUND,
                "'" + action
                        + "' is no action: post to snapshot, backup, leader/{id}, replace/{id}, remove/{id}, skip/{index},"
                        + " skip/{index}/{absent voters}, bootstrap-without/{address} or add/{id}/{host:port}");
    }

    static WebEndpointResponse<Map<String, Object>> answer(Supplier<Mono<Map<String, Object>>> request) {
        return EndpointAnswers.await(Mono.defer(request).map(WebEndpointResponse::new));
    }
}
