package io.reactorraft.internal.status;

import io.reactorraft.Peer;
import io.reactorraft.Role;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.StallDetector;
import io.reactorraft.internal.leadership.SuccessorObstacle;
import io.reactorraft.internal.leadership.Successors;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Puts together what is known of each member: by the core, by the transport, and by what the member says of itself.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #heard} and {@link #silence}.
 */
final class PeerView {

    /** Peers for which the time of their latest answer is kept. */
    private static final int MAX_HEARD = 1_024;

    private final NodeContext node;
    private final MemberDirectory members;
    private final StallDetector health;
    private final Successors successors;
    private final Map<String, Long> heardNanos = new ConcurrentHashMap<>();

    PeerView(NodeContext node, MemberDirectory members, StallDetector health, Successors successors) {
        this.health = health;
        this.successors = successors;
        this.node = node;
        this.members = members;
    }

    /** The peer answered a heartbeat. Any thread. */
    void heard(String peerId, long nowNanos) {
        if (heardNanos.size() < MAX_HEARD || heardNanos.containsKey(peerId)) {
            heardNanos.put(peerId, nowNanos);
        }
    }

    /** All members; {@code own} is this node's own standing. */
    List<Peer> peers(RawNode core, long nowNanos, Peer.Standing own) {
        boolean leads = core.role() == RaftRole.LEADER;
        Map<String, Status.PeerProgress> progress = core.progress();
        Map<String, PeerStatus> known = node.peerStatusesById();
        heardNanos.keySet().retainAll(members.roster().members().keySet());
        return members.all().stream()
                .map(member -> {
                    String id = member.id();
                    if (id.equals(node.settings().id())) {
                        Peer.Succession asItIs =
                                succession(node.settings().leaderPriority(), SuccessorObstacle.of(health.fitness()));
                        return new Peer(member, true, progress(progress.get(id)), null, null, own, asItIs);
                    }
                    Status.PeerProgress followed = progress.get(id);
                    PeerStatus status = known.get(id);
                    return new Peer(
                            member,
                            followed != null && (followed.recentActive() || isHeard(id, nowNanos)),
                            progress(followed),
                            leads ? silence(id, nowNanos) : null,
                            contact(status),
                            standing(status),
                            succession(core, id, followed, status));
                })
                .toList();
    }

    /** A leader hears more of a member than the member's answer to the latest probe, and hears it sooner. */
    private Peer.@Nullable Succession succession(
            RawNode core, String id, Status.@Nullable PeerProgress followed, @Nullable PeerStatus status) {
        io.reactorraft.proto.Standing told = status == null ? null : status.standing();
        if (followed != null) {
            int priority = told == null ? successors.priority(id) : told.getLeaderPriority();
            return succession(priority, successors.obstacle(core, id, followed, status));
        }
        return told == null ? null : succession(told.getLeaderPriority(), SuccessorObstacle.of(told.getFitness()));
    }

    private static Peer.Succession succession(int priority, @Nullable SuccessorObstacle obstacle) {
        return new Peer.Succession(priority, obstacle == null ? null : obstacle.words());
    }

    /** The core forgets who was active at each of its checks, so this looks at the latest answer. */
    private boolean isHeard(String id, long nowNanos) {
        Duration silence = silence(id, nowNanos);
        return silence != null && silence.compareTo(node.config().electionTimeout()) <= 0;
    }

    private static Peer.@Nullable Progress progress(Status.@Nullable PeerProgress known) {
        return known == null
                ? null
                : new Peer.Progress(
                        known.match(), known.next(), known.state().name().toLowerCase(Locale.ROOT));
    }

    /** For how long the member has answered no heartbeat; null: it never has. Any thread. */
    @Nullable
    Duration silence(String id, long nowNanos) {
        Long heard = heardNanos.get(id);
        return heard == null ? null : Duration.ofNanos(Math.max(0, nowNanos - heard));
    }

    private static Peer.@Nullable Contact contact(@Nullable PeerStatus status) {
        return status == null
                ? null
                : new Peer.Contact(
                        status.reachable(),
                        status.since(),
                        status.lastFailure(),
                        status.lastFailureAt(),
                        status.roundTrip(),
                        status.clockSkew());
    }

    private static Peer.@Nullable Standing standing(@Nullable PeerStatus status) {
        io.reactorraft.proto.Standing told = status == null ? null : status.standing();
        if (told == null) {
            return null;
        }
        for (Role role : Role.values()) {
            if (role.name().equals(told.getRole())) {
                return new Peer.Standing(
                        role, told.getTerm(), nullIfEmpty(told.getVote()), nullIfEmpty(told.getLeaderId()));
            }
        }
        return null; // of a later version, or not started yet
    }

    static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
