package io.reactorraft.internal.peers;

import io.reactorraft.Alarm;
import io.reactorraft.core.OtherHistory;
import io.reactorraft.core.OtherHistory.Side;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Tells operators of members that have committed what this one lacks: disks were put back from older copies, or from copies of different
 * moments, and acknowledged writes are on one side alone. The core keeps the two apart.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class DivergentLogAlarm {

    /** What was not proven again for so long is over. */
    static final long FORGOTTEN_AFTER_NANOS = 60_000_000_000L;

    private final NodeSettings settings;
    private final boolean hasStore;
    private final LongSupplier nanoTime;
    private final Map<String, Proof> proofs = new TreeMap<>(); // by member; the core knows no strangers

    private record Proof(OtherHistory found, long nanos) {}

    DivergentLogAlarm(NodeSettings settings, boolean hasStore, LongSupplier nanoTime) {
        this.settings = settings;
        this.hasStore = hasStore;
        this.nanoTime = nanoTime;
    }

    /** These members have just turned out to have another history. */
    void found(List<OtherHistory> now) {
        now.forEach(each -> proofs.put(each.peerId(), new Proof(each, nanoTime.getAsLong())));
        if (proofs.values().stream().anyMatch(DivergentLogAlarm::tellsWhoIsApart)) {
            proofs.values().removeIf(proof -> !tellsWhoIsApart(proof));
        }
    }

    private static boolean tellsWhoIsApart(Proof proof) {
        return proof.found().leader() != Side.NEITHER;
    }

    List<Alarm> alarms() {
        if (proofs.isEmpty()) {
            return List.of();
        }
        long now = nanoTime.getAsLong();
        proofs.values().removeIf(proof -> now - proof.nanos() > FORGOTTEN_AFTER_NANOS);
        return proofs.values().stream()
                .map(proof -> new Alarm(Alarm.Kind.TWO_HISTORIES, message(proof.found())))
                .toList();
    }

    /** The index is not told: it moves on, and each change would be logged. */
    private String message(OtherHistory other) {
        String self = settings.id();
        if (hasStore) {
            return "'" + self + "' and '" + other.peerId() + "' have committed different entries: the store has lost a"
                    + " write, and has let both continue alone. One of them saves its state to a file, and joins"
                    + " again by itself. The acknowledged writes in that file are missing in the group";
        }
        if (other.leader() == Side.NEITHER) {
            return "'" + self + "' and '" + other.peerId()
                    + "' have committed different entries: a data directory was put"
                    + " back from an older copy, or cloned. Acknowledged writes may be in one of their data directories"
                    + " alone: copy both before anything else. Once a leader is in touch with them, an alarm tells which"
                    + " member is quarantined";
        }
        boolean leads = other.leader() == Side.THIS_NODE;
        String apart = leads ? other.peerId() : self;
        String rest = leads ? self : other.peerId();
        return "'" + apart + "' has committed entries that '" + rest
                + "' lacks: a data directory was put back from an older copy, or"
                + " cloned. '" + apart
                + "' is quarantined, and answers no reads. Acknowledged writes may be there alone. Save"
                + " its state before anything else (" + Advice.save() + ", at '" + apart
                + "'), and write again what is missing. Then have it replaced (" + Advice.replace(apart) + ")";
    }
}
