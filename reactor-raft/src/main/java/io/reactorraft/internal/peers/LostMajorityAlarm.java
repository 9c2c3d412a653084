package io.reactorraft.internal.peers;

import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator what to do once this node has reached too few voters for a while. It says so once for each outage.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class LostMajorityAlarm {
    private static final Logger LOG = LoggerFactory.getLogger(LostMajorityAlarm.class);

    /** Longer than most restarts take. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NodeSettings settings;
    private @Nullable Long sinceNanos;
    private boolean hasWarned;

    LostMajorityAlarm(NodeSettings settings) {
        this.settings = settings;
    }

    /** Once a tick. */
    void tick(RaftStatus status, long nowNanos) {
        List<Peer> missing = status.leadership().leaderId() == null ? missingVoters(status.peers()) : List.of();
        if (missing.isEmpty()) {
            sinceNanos = null;
            hasWarned = false;
        } else if (sinceNanos == null) {
            sinceNanos = nowNanos;
        } else if (!hasWarned && nowNanos - sinceNanos >= TIMEOUT.toNanos()) {
            hasWarned = true;
            warn(missing, status.lastIndex());
        }
    }

    /** The voters that cannot be reached; empty if the others are a majority. */
    private static List<Peer> missingVoters(List<Peer> peers) {
        List<Peer> voters =
                peers.stream().filter(peer -> !peer.member().learner()).toList();
        List<Peer> missing = voters.stream()
                .filter(peer -> peer.contact() != null && !peer.contact().reachable())
                .toList();
        return voters.size() - missing.size() > voters.size() / 2 ? List.of() : missing;
    }

    private void warn(List<Peer> missing, long lastIndex) {
        LOG.warn(
                "{} has had no majority for {} s: it cannot reach {}. Start them with their data directories, or mend the"
                        + " network. Only if their data is lost for good, let the survivor with the newest log go on alone."
                        + " Writes that only the others had are lost then. If that survivor is this member: {}",
                settings.logPrefix(),
                TIMEOUT.toSeconds(),
                missing.stream()
                        .map(peer -> peer.member().id() + " at " + peer.member().address())
                        .collect(Collectors.joining(", ")),
                Advice.forceNewCluster(settings.id(), lastIndex));
    }
}
