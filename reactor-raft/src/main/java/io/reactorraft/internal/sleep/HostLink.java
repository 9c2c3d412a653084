package io.reactorraft.internal.sleep;

import io.reactorraft.proto.SleepList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats between this host and one other host. Each side has a list of tokens, and each heartbeat names the version of that list.
 * The tokens themselves travel only until the other side has confirmed their version. So any heartbeat may be lost.
 *
 * <p><b>Threads.</b> Guarded by the {@link HostHeartbeat}.
 */
final class HostLink {
    /** All nodes that have the other host as a partner. The next carrier comes first. */
    private final Set<Sleeper> sleepers = new LinkedHashSet<>();

    private final Set<Sleeper> listed = new LinkedHashSet<>();
    private Sleeper carrier;
    private long version;
    private long confirmedVersion;
    private Set<Long> heardTokens = Set.of();
    private long heardVersion;

    // Times are counted in rounds, so the time in which this process stood still counts against nobody.
    private long silentNanos;
    private long unchangedNanos;

    private boolean hasChanged;
    private long sentNanos;

    HostLink(Sleeper first, long version) {
        this.carrier = first;
        this.version = version;
        this.unchangedNanos =
                first.owner.pace().timeoutNanos(); // the other host may be of a release that knows no sleep
    }

    void add(Sleeper sleeper) {
        sleepers.add(sleeper);
    }

    void list(Sleeper sleeper, long nextVersion) {
        listed.add(sleeper);
        version = nextVersion;
        sendSoon();
    }

    void remove(Sleeper sleeper, long nextVersion) {
        sleepers.remove(sleeper);
        if (listed.remove(sleeper)) {
            version = nextVersion;
            sendSoon();
        }
    }

    private void sendSoon() {
        hasChanged = true;
        unchangedNanos = 0;
    }

    /** Takes a heartbeat of the other host. Returns whether its list has changed. */
    boolean heard(SleepList list) {
        silentNanos = 0;
        confirmedVersion = list.getKnownVersion();
        if (list.getVersion() == heardVersion) {
            unchangedNanos = list.getHasTokens() ? 0 : unchangedNanos; // the confirmation was lost
            return false;
        }
        // Without the tokens, the other host believes that they are known here. The answer corrects that.
        heardTokens = new HashSet<>(list.getTokensList());
        heardVersion = list.getHasTokens() ? list.getVersion() : 0;
        sendSoon();
        return true;
    }

    /** Whether the latest heartbeat of the other host has listed this sleep. */
    boolean lists(Sleeper sleeper) {
        return heardTokens.contains(sleeper.token);
    }

    boolean isSilent(Pace pace) {
        return silentNanos > pace.timeoutNanos();
    }

    /** A host that lists nothing owes no heartbeats. */
    boolean isLost(Pace pace) {
        return silentNanos > pace.lostNanos() && !heardTokens.isEmpty();
    }

    /** Whether no node needs this link, and the other host has had the time to learn that. */
    boolean isOver(Pace pace) {
        return sleepers.isEmpty() && unchangedNanos > pace.timeoutNanos();
    }

    /** A round has passed. Returns the heartbeat that is due, or null. */
    @Nullable
    SleepList pass(Pace pace, long nowNanos) {
        silentNanos += pace.tickNanos();
        unchangedNanos += pace.tickNanos();
        boolean isNeeded = !listed.isEmpty() || unchangedNanos <= pace.timeoutNanos();
        boolean isDue = hasChanged || nowNanos - sentNanos >= pace.beatNanos() - pace.tickNanos() / 2;
        if (!isNeeded || !isDue) {
            return null;
        }
        hasChanged = false;
        sentNanos = nowNanos;
        SleepList.Builder list = SleepList.newBuilder().setVersion(version).setKnownVersion(heardVersion);
        if (confirmedVersion != version) {
            list.setHasTokens(true);
            listed.forEach(sleeper -> list.addTokens(sleeper.token));
        }
        return list.build();
    }

    /**
     * The node in whose name the next heartbeat travels. The nodes take turns, because a group may have just stopped on the other host.
     * Those that the other host lists come first. The latest carrier also takes the last heartbeats, after all nodes have woken.
     */
    Sleeper nextCarrier() {
        carrier = sleepers.stream()
                .filter(this::lists)
                .findFirst()
                .or(() -> sleepers.stream().findFirst())
                .orElse(carrier);
        if (sleepers.remove(carrier)) {
            sleepers.add(carrier);
        }
        return carrier;
    }
}
