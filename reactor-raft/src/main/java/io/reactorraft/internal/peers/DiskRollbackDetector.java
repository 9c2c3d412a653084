package io.reactorraft.internal.peers;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects peers whose data directory (disk) was rolled back or cloned. A disk that lacks entries which it held before
 * was put back from an older copy. A disk that two processes use was cloned. Neither may vote or acknowledge entries:
 * the log counts one disk, and both would count as it.
 *
 * <p>A second process is kept out while the first one is heard, so that no entry counts as held that only the clone has. Where the
 * first one is not heard, as between two followers, the second may be a restart. It is let in, and found out when both take turns.
 *
 * <p>Kept in memory. A node that was restarted knows what it has seen since.
 *
 * <p><b>Threads.</b> Any.
 */
final class DiskRollbackDetector {

    /** Members that are watched; what is kept of strangers is bounded, too. */
    static final int MAX_MEMBERS = 1_024;

    /** Earlier processes of a disk that are remembered. */
    static final int MAX_RUNS = 16;

    /** Two processes that are both heard of for so long are both alive: the last words of one that ended have arrived by then. */
    static final long LAST_WORDS_NANOS = 3_000_000_000L;

    /** A copy that has not called for so long is gone. */
    static final long FORGOTTEN_AFTER_NANOS = 60_000_000_000L;

    private final LongSupplier nanoTime;
    private final long silenceNanos;
    private final Map<String, Seen> disks = new TreeMap<>(); // by member; guarded by this

    /** One member's disk, and the processes that use it. */
    private static final class Seen {
        final ByteString dataId;
        long heldIndex; // committed entries up to here were on it
        long lostUpTo; // it had acknowledged entries up to here before it lost some
        ByteString runId = ByteString.EMPTY; // of the process that uses it
        long sinceNanos; // when that process was first heard of
        boolean unnamed; // the process that is connected has not said yet whether it is that one

        @Nullable
        Long heardNanos; // when that process was last heard; null: it may have ended

        final Set<ByteString> former = new LinkedHashSet<>(); // processes that used it before, the latest last
        ByteString copy = ByteString.EMPTY; // another process that uses it, too; empty: none

        @Nullable
        Long copyHeardNanos;

        ByteString second = ByteString.EMPTY; // a process that called while the present one was heard
        long secondSinceNanos;

        Seen(ByteString dataId) {
            this.dataId = dataId;
        }

        void noteRun(ByteString run, ByteString another, long nowNanos) {
            runId = run;
            copy = another;
            sinceNanos = nowNanos;
        }

        void noteNextRun(ByteString run, long nowNanos) {
            former.add(runId);
            if (former.size() > MAX_RUNS) {
                former.remove(former.iterator().next());
            }
            noteRun(run, ByteString.EMPTY, nowNanos);
        }

        void holds(long index) {
            heldIndex = unnamed ? heldIndex : Math.max(heldIndex, index);
        }
    }

    /** A process that was not heard for {@code silence} may have ended. */
    DiskRollbackDetector(LongSupplier nanoTime, Duration silence) {
        this.nanoTime = nanoTime;
        this.silenceNanos = silence.toNanos();
    }

    /** Why this node, which has read so much of the log, does not talk to a peer with this disk; null: it does. */
    synchronized @Nullable Refusal objectionTo(Member peer, Standing shown, long appliedIndex) {
        String id = peer.getId();
        Seen disk = disks.get(id);
        ByteString run = shown.getRunId();
        if (disk == null || run.isEmpty() || !disk.dataId.equals(peer.getDataId())) {
            return null;
        }
        boolean isNew = !run.equals(disk.runId) && !disk.former.contains(run) && !run.equals(disk.copy);
        if (isNew && !shown.getUnsynced() && shown.getBegunAt() < disk.heldIndex) {
            return new Refusal(
                    Verdict.WIPED,
                    "the data directory of '" + id + "' is an older copy: it ends at entry " + shown.getBegunAt()
                            + ", and held entry " + disk.heldIndex
                            + " before. Bring the latest one back or, if it is lost, have the member replaced ("
                            + Advice.replace(id) + ") and start it with an empty one",
                    appliedIndex);
        }
        long now = nanoTime.getAsLong();
        Long heard = disk.heardNanos;
        if (isNew && heard != null && now - heard < silenceNanos) {
            if (!run.equals(disk.second)) {
                disk.second = run;
                disk.secondSinceNanos = now;
            }
            if (heard - disk.secondSinceNanos < LAST_WORDS_NANOS) {
                return new Refusal(Verdict.NOT_YET, "another process of '" + id + "' runs with this data directory");
            }
            disk.copy = run;
        }
        if (!run.equals(disk.copy)) {
            return null;
        }
        disk.copyHeardNanos = now;
        return new Refusal(
                Verdict.WIPED,
                "another process runs as '" + id
                        + "' with a copy of this data directory: stop one of them, and have the"
                        + " one that stays away join as a new member, with an id of its own and an empty directory",
                appliedIndex);
    }

    /** The process that is known of the peer is there. */
    void heard(String id) {
        change(id, disk -> disk.heardNanos = nanoTime.getAsLong());
    }

    /** The peer's process has ended, as far as the transport can tell. */
    void gone(String id) {
        change(id, disk -> disk.heardNanos = null);
    }

    private synchronized void change(String id, Consumer<Seen> change) {
        Seen disk = disks.get(id);
        if (disk != null) {
            change.accept(disk);
        }
    }

    /** The result of checking a peer that was admitted. */
    enum Finding {
        NOTHING,
        /** Two processes use its disk. */
        CLONED,
        /** Its log is not synced, and has lost entries. */
        SHORTENED
    }

    /** The peer was made welcome. */
    synchronized Finding met(Member peer, Standing shown) {
        ByteString run = shown.getRunId();
        Seen before = disks.get(peer.getId());
        if (before != null) {
            before.unnamed = run.isEmpty();
        }
        boolean isFull = disks.size() >= MAX_MEMBERS && before == null;
        if (run.isEmpty() || peer.getDataId().isEmpty() || isFull) {
            return Finding.NOTHING;
        }
        long now = nanoTime.getAsLong();
        if (before != null && before.dataId.equals(peer.getDataId())) {
            return noteRun(before, shown, now);
        }
        Seen disk = new Seen(peer.getDataId());
        disk.noteRun(run, ByteString.EMPTY, now);
        disks.put(peer.getId(), disk);
        return Finding.NOTHING;
    }

    private static Finding noteRun(Seen disk, Standing shown, long now) {
        ByteString run = shown.getRunId();
        if (run.equals(disk.runId)) {
            return Finding.NOTHING;
        }
        if (disk.former.contains(run)) {
            if (now - disk.sinceNanos < LAST_WORDS_NANOS) {
                return Finding.NOTHING;
            }
            disk.noteRun(run, disk.runId, now);
            disk.copyHeardNanos = now;
            return Finding.CLONED;
        }
        disk.noteNextRun(run, now);
        if (!shown.getUnsynced() || shown.getBegunAt() >= disk.heldIndex) {
            return Finding.NOTHING;
        }
        disk.lostUpTo = disk.heldIndex;
        disk.heldIndex = shown.getBegunAt();
        return Finding.SHORTENED;
    }

    /**
     * The peer says where it stands. What a process holds that was not met yet says nothing of what was there before it. One that was met
     * before it had joined this group, as several groups may share a connection, says only now which process it is.
     */
    synchronized Finding says(String id, Standing standing) {
        Seen disk = disks.get(id);
        if (disk == null) {
            return Finding.NOTHING;
        }
        ByteString run = standing.getRunId();
        boolean mayGoOn = run.equals(disk.runId) || standing.getUnsynced() || standing.getBegunAt() >= disk.heldIndex;
        Finding found = Finding.NOTHING;
        if (disk.unnamed && !run.isEmpty() && mayGoOn) { // else it is an older copy, which the next handshake refuses
            disk.unnamed = false;
            found = noteRun(disk, standing, nanoTime.getAsLong());
        }
        // The handshake of a process that has ended may come after that of the next one, which then passes for a former
        // one.
        boolean wasMet = disk.runId.equals(run) || (disk.former.contains(run) && !standing.getUnsynced());
        disk.holds(wasMet ? standing.getHeldIndex() : 0);
        return found;
    }

    /** The peer has acknowledged committed entries up to this index to this leader: perhaps before it lost some. */
    void acknowledged(String id, long index) {
        change(id, disk -> disk.holds(disk.heldIndex < disk.lostUpTo ? 0 : index));
    }

    /**
     * Forgets all but the members and those to whom the transport talks. A peer introduces itself once, and this node may have yet to
     * read that it is a member.
     */
    synchronized void keep(Set<String> members, Set<String> connected) {
        disks.keySet().removeIf(id -> !members.contains(id) && !connected.contains(id));
    }

    /** What operators should know of the members' disks. */
    synchronized List<Alarm> alarms() {
        long now = nanoTime.getAsLong();
        List<Alarm> alarms = new ArrayList<>();
        disks.forEach((id, disk) -> {
            if (disk.copyHeardNanos != null && now - disk.copyHeardNanos <= FORGOTTEN_AFTER_NANOS) {
                alarms.add(new Alarm(
                        Alarm.Kind.CLONED_DISK,
                        "two processes run as '" + id
                                + "' with copies of one data directory; the one that came later is"
                                + " refused: stop it"));
            }
            if (disk.heldIndex < disk.lostUpTo) {
                alarms.add(new Alarm(
                        Alarm.Kind.LOST_ENTRIES,
                        "'" + id + "' does not sync its log, and has lost entries up to " + disk.lostUpTo
                                + " that it had acknowledged; writes that most members have lost are gone"));
            }
        });
        return alarms;
    }
}
