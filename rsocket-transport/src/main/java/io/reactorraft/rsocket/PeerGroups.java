package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.rsocket.internal.standings.VerdictTimeout;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport.Refusal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which local groups have one peer as a member, and which of them are blocked by a handshake rejection. This state outlives the
 * connections. Each group is notified only of its own rejections.
 *
 * <p><b>Threads.</b> Any thread may call {@link #named}, {@link #objectionTo}, {@link #awaitedStart} and {@link #reportIsDue}. Everything
 * else runs on the transport's control loop (a single thread).
 */
final class PeerGroups {

    private static final Logger LOG = LoggerFactory.getLogger(PeerGroups.class);

    private static final Refusal NOT_GREETED =
            new Refusal(HelloReply.Verdict.NOT_YET, "it has yet to be greeted for this group");

    private final String peerId;
    private final Wiring wiring;
    private final Set<String> named = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> nextReportNanos = new ConcurrentHashMap<>();
    private final Map<String, Told> told = new HashMap<>();
    private final Map<String, ByteString> met = new HashMap<>();
    private volatile Map<String, Objection> objections = new ConcurrentHashMap<>();

    /** The last rejection reported for one group, and a timer for how long the group's handshake has been undecided. */
    private static final class Told {
        final VerdictTimeout undecided;

        @Nullable
        Refusal last;

        Told(VerdictTimeout undecided) {
            this.undecided = undecided;
        }
    }

    PeerGroups(String peerId, Wiring wiring) {
        this.peerId = peerId;
        this.wiring = wiring;
    }

    /** Returns the groups that list this peer. If there are none, the link exists only because the peer has connected to this member. */
    Set<String> named() {
        return named;
    }

    /** The group no longer lists the peer. Returns whether it did. */
    boolean leave(String groupId) {
        nextReportNanos.remove(groupId);
        return named.remove(groupId);
    }

    /** Returns the rejection that blocks the group's traffic, or null if none is known. */
    @Nullable
    Objection objectionTo(String groupId) {
        Map<String, Objection> now = objections;
        return now.isEmpty() ? null : now.get(groupId);
    }

    /** Returns why the group's handshake is still undecided, or null. See {@link PeerLink#awaitedStart} for the conditions. */
    @Nullable
    Refusal awaitedStart(String groupId, boolean isConnected) {
        if (named.size() <= 1) {
            return null;
        }
        Objection objection = objectionTo(groupId);
        if (objection == null) { // the link redials whenever a group starts
            return isConnected || wiring.groups().find(groupId) == null ? null : NOT_GREETED;
        }
        return objection.refusal().isNotYet() && (!isConnected || named.contains(groupId)) ? objection.refusal() : null;
    }

    /** Whether every local group is blocked, by a rejection or an undecided handshake, so that a connection would be useless. */
    boolean areAllRefused() {
        Set<String> joined = wiring.groups().joined();
        return !joined.isEmpty() && objections.keySet().containsAll(joined);
    }

    /** Whether any group that lists the peer is blocked, by a rejection or by a handshake that is still undecided. */
    boolean isAnyRefused() {
        return named.stream().anyMatch(objections::containsKey);
    }

    /** Whether any group that lists the peer is waiting for one side to decide whether it accepts the other. */
    boolean isAnyUndecided() {
        return named.stream()
                .map(objections::get)
                .anyMatch(each -> each != null && each.refusal().isNotYet());
    }

    /** Whether to tell a group whose message was dropped that the peer is unreachable: at most once per minimum reconnect delay. */
    boolean reportIsDue(String groupId) {
        long now = System.nanoTime();
        long pause = wiring.config().minRedialDelay().toNanos();
        Long next = nextReportNanos.get(groupId);
        if (next != null && now - next < 0) {
            return false;
        }
        nextReportNanos.put(groupId, now + pause);
        return true;
    }

    void refuse(String groupId, Refusal refusal) {
        objections.put(groupId, new Objection(false, refusal));
    }

    /** Applies the result of a handshake to the groups. {@code isNew} is false if the connection was already open. */
    void connected(OutboundSession session, boolean isNew) {
        Map<String, Objection> before = objections;
        updateObjections(session.objections(), session.address());
        if (isNew) {
            met.clear();
        }
        for (String groupId : named) {
            boolean isRefused = objections.containsKey(groupId);
            wiring.groups().record(Metric.PEER_UP, groupId, peerId, isRefused ? 0 : 1);
            if (isRefused && !isNew && !before.containsKey(groupId)) {
                wiring.groups().unreachable(groupId, peerId); // messages in flight may be lost
            }
        }
        Introduction peer = session.answerer();
        met.keySet().removeAll(objections.keySet());
        met.keySet().retainAll(wiring.groups().joined());
        for (String groupId : wiring.groups().joined()) {
            ByteString run = peer.runId(groupId);
            if (peer.tellsDataId(groupId) && !objections.containsKey(groupId) && !run.equals(met.put(groupId, run))) {
                wiring.groups().met(groupId, peer);
            }
        }
    }

    /** Replaces all rejections. A repeated rejection keeps its original time. */
    void updateObjections(Map<String, Objection> found, String address) {
        Map<String, Objection> now = new TreeMap<>();
        found.forEach((groupId, objection) -> {
            Objection before = objections.get(groupId);
            now.put(
                    groupId,
                    before != null && objection.repeats(before) ? before.with(objection.refusal()) : objection);
        });
        objections = new ConcurrentHashMap<>(now);
        tell(now, address);
    }

    /** Reports new rejections to the groups, and logs them. */
    void tell(Map<String, Objection> now, String address) {
        told.keySet().removeIf(groupId -> !groupId.isEmpty() && !named.contains(groupId));
        Map<Line, Set<String>> lines = new LinkedHashMap<>();
        if (named.isEmpty()) {
            now.values().stream().findFirst().ifPresent(objection -> tell("", objection, address, lines));
        }
        for (String groupId : named) {
            Objection objection = now.get(groupId);
            if (objection != null) {
                tell(groupId, objection, address, lines);
            } else {
                verdictCame(groupId);
                told.remove(groupId);
            }
        }
        lines.forEach(this::warn);
    }

    /** Reports a final rejection only if it is new or has changed, because every reconnect gets the same one until the cause is fixed. */
    private void tell(String groupId, Objection objection, String address, Map<Line, Set<String>> lines) {
        Refusal refusal = objection.refusal();
        Told before = told.computeIfAbsent(
                groupId, name -> new Told(new VerdictTimeout(wiring.config().maxRedialDelay())));
        Refusal last = before.last;
        String line = Handshake.RefusedException.describe(objection, address);
        if (refusal.isNotYet()) {
            before.last = null;
            // Warn only about listed peers, because any unknown caller could leave its handshake undecided forever.
            if (!groupId.isEmpty() && before.undecided.isToBeSaid(System.nanoTime())) {
                lines.computeIfAbsent(undecided(before.undecided, line), text -> new TreeSet<>())
                        .add(groupId);
            }
        } else if (last == null || last.verdict() != refusal.verdict()) {
            verdictCame(groupId);
            before.last = refusal;
            boolean isRemoval = refusal.verdict() == HelloReply.Verdict.REMOVED;
            lines.computeIfAbsent(
                            new Line(
                                    "'" + wiring.selfId() + "' cannot talk to '" + peerId + "'",
                                    ": " + line,
                                    isRemoval),
                            text -> new TreeSet<>())
                    .add(groupId);
        } else if (refusal.isNewsAfter(last)) {
            before.last = refusal;
        } else {
            return;
        }
        if (objection.byPeer() && !groupId.isEmpty()) {
            wiring.groups().refused(groupId, peerId, refusal);
        }
    }

    private Line undecided(VerdictTimeout undecided, String line) {
        return new Line(
                "'" + wiring.selfId() + "' and '" + peerId + "' have had no verdict on each other",
                " for "
                        + undecided.patience().toMillis() + " ms: " + line
                        + ". Nothing passes between them: look at the log of the one that is still starting, at its disk and its"
                        + " state machine, and start it again if it does not get on",
                false);
    }

    private void warn(Line line, Set<String> groupIds) {
        if (groupIds.contains("")) { // rate-limited, because any unknown caller can cause this
            if (line.isRemoval()) {
                wiring.log().info("refused stranger", line.with(""));
            } else {
                wiring.warn("refused stranger", line.with(""));
            }
            return;
        }
        boolean isOfAll = wiring.groups().joined().size() == 1 || (named.size() > 1 && groupIds.containsAll(named));
        String text = line.with(isOfAll ? "" : " in group " + quoted(groupIds));
        if (line.isRemoval()) {
            LOG.info(text); // expected after every removal. A node that stops unexpectedly logs its own warning
        } else {
            LOG.warn(text);
        }
    }

    /** A log message into which the names of the affected groups are inserted. */
    private record Line(String before, String after, boolean isRemoval) {
        String with(String groups) {
            return before + groups + after;
        }
    }

    private static String quoted(Set<String> groupIds) {
        return groupIds.stream().map(each -> "'" + each + "'").collect(Collectors.joining(", "));
    }

    private void verdictCame(String groupId) {
        Told before = told.get(groupId);
        if (before != null && before.undecided.ends()) {
            LOG.info("'{}' waits no longer for a verdict on or of '{}'", wiring.selfId(), peerId);
        }
    }
}
