package io.reactorraft.internal.catchup;

import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore.Space;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * The entries that a leader keeps for its members, whatever its own snapshots and the other groups of its log ask for.
 *
 * <ul>
 *   <li>A member that gets a {@link OutgoingSnapshot} needs the entries after that copy. The copy limits that hold itself.
 *   <li>A member that is absent or slow needs the entries after its match. A new leader knows no match, and keeps all entries. That hold ends
 *       when a copy is cheaper than the entries, or when the log's files take too much room.
 * </ul>
 *
 * <p><b>Threads.</b> Any.
 */
public final class LogRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    /** No hold ends for the size of a store, or the room on a disk, that was measured longer ago than this. */
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final NodeContext node;
    private final LogStore log;
    private final GroupDiskSpace room;
    private final LogSizeIndex points;
    private final Map<String, Lack> members = new HashMap<>();
    private long afterCopies = Long.MAX_VALUE;
    private long allowance;
    private boolean blocks;
    private @Nullable Disposable budgetExemption;

    /** What one member lacks. */
    private static final class Lack {
        private final long firstSeenAt;
        private long match;
        private boolean needsCopy;
        private long givenUpBelow;
        private @Nullable PhaseMeter meter; // null: the member keeps no compaction waiting

        Lack(long firstSeenAt) {
            this.firstSeenAt = firstSeenAt;
        }
    }

    LogRetention(NodeContext node, GroupDiskSpace room, LogSizeIndex points) {
        this.node = node;
        this.log = node.services().log();
        this.room = room;
        this.points = points;
    }

    GroupDiskSpace room() {
        return room;
    }

    /** So many bytes of the log were applied up to this index. */
    public void applied(long index, long logBytes) {
        points.applied(index, logBytes);
    }

    /** Takes in how far the followers are. A node that does not lead has none. */
    synchronized void follow(Map<String, PeerProgress> followers, long lastIndex) {
        members.keySet().retainAll(followers.keySet());
        if (followers.isEmpty()) {
            return;
        }
        long first = log.view(node.groupId()).firstIndex();
        followers.forEach((id, progress) -> {
            Lack lack = members.computeIfAbsent(id, any -> new Lack(lastIndex));
            lack.match = progress.match();
            lack.needsCopy = progress.state() == ProgressState.SNAPSHOT
                    || progress.next() < first
                    || (lack.match > 0 && lack.match + 1 < first);
        });
    }

    /**
     * Copies need the entries after this index. {@link Long#MAX_VALUE}: none does.
     *
     * @param allowedBytes what those entries may take, even if the log cannot afford that
     */
    synchronized void keepAfter(long index, long allowedBytes) {
        afterCopies = index;
        allowance = allowedBytes;
        renewBudgetExemption();
    }

    /**
     * The index up to which the log may go now.
     *
     * @param wanted how far it would go if no member lacked entries
     * @param worthless entries up to this index are known to cost more than a copy
     * @param affordableBytes what a copy may hold on a disk that cannot be measured
     */
    public synchronized long limit(long wanted, long worthless, long affordableBytes) {
        boolean isAllowed = points.bytesAfter(afterCopies) <= Math.max(allowance, affordableBytes);
        long upTo = isAllowed ? Math.min(wanted, afterCopies) : wanted;
        for (Map.Entry<String, Lack> member : members.entrySet()) {
            Lack lack = member.getValue();
            if (lack.match < wanted && worthless < wanted && holds(member.getKey(), lack, wanted)) {
                upTo = Math.min(upTo, Math.max(lack.match, worthless));
            } else {
                lack.meter = null;
            }
        }
        upTo = log.isFull() ? wanted : upTo;
        blocks = upTo < wanted;
        renewBudgetExemption();
        return upTo;
    }

    private boolean holds(String id, Lack lack, long wanted) {
        if (lack.needsCopy || lack.match < lack.givenUpBelow || log.isTemporary()) {
            return false;
        }
        String why = whyNot(lack);
        if (why != null) {
            lack.givenUpBelow = wanted;
            LOG.info("{} no longer keeps the entries that {} lacks, because {}", prefix(), id, why);
        } else if (lack.meter == null) {
            lack.meter = new PhaseMeter(id, CatchUp.Phase.ABSENT, 0, node.nanoTime());
        }
        return why == null;
    }

    private @Nullable String whyNot(Lack lack) {
        long now = node.nanoTime();
        long missed = missedBytes(lack);
        boolean isSizeFresh = missed > copyBytes() && room.knowsStoreAsOf(now - FRESH.toNanos(), now);
        if (isSizeFresh && missed > copyBytes()) {
            return "they take " + GroupDiskSpace.size(missed) + ", and a copy only " + GroupDiskSpace.size(copyBytes());
        }
        LogStore.Kept kept = log.kept(node.groupId());
        long most = Math.max(kept.budgetBytes(), room.host().storeBytes());
        Space disk = room.knowsDataDiskAsOf(now - FRESH.toNanos(), now) ? room.dataDisk() : null;
        if (disk != null) {
            most = Math.min(most, affordable(disk, kept.budgetBytes()));
        }
        if (kept.bytes() > most) {
            return "they keep " + GroupDiskSpace.size(kept.bytes()) + " of the log's files, and may keep "
                    + GroupDiskSpace.size(most);
        }
        return kept.fillsMemory() ? "the log's index takes a quarter of the heap" : null;
    }

    /**
     * The files may take half of the room above the floor, and have taken theirs already. Ordinary writes may take the log's budget anyway.
     * A large disk that is below its floor can still afford a short restart, and could not afford a copy.
     */
    private long affordable(Space disk, long budgetBytes) {
        long aboveFloor = disk.freeBytes() - room.host().floor(disk);
        return aboveFloor > 0
                ? Math.max(aboveFloor, budgetBytes)
                : Math.max(0, Math.min(budgetBytes, disk.freeBytes() / 2 - disk.reserveBytes()));
    }

    private long missedBytes(Lack lack) {
        return points.bytesAfter(lack.match > 0 ? lack.match : lack.firstSeenAt);
    }

    private long copyBytes() {
        return room.hasStore()
                ? room.storeBytes()
                : log.snapshotMark(node.groupId()).getSizeBytes();
    }

    /** Whether the latest compaction had to leave entries for a member. */
    public synchronized boolean blocks() {
        return blocks;
    }

    private void renewBudgetExemption() {
        Disposable had = budgetExemption;
        boolean needed = afterCopies < Long.MAX_VALUE || (blocks && !members.isEmpty());
        if (needed && had == null) {
            budgetExemption = log.keepForMember(node.groupId());
        } else if (!needed && had != null) {
            had.dispose();
            budgetExemption = null;
        }
    }

    /** The members that keep a compaction waiting. */
    synchronized List<CatchUp> status(Predicate<String> answers, long nowNanos) {
        List<CatchUp> all = new ArrayList<>();
        members.forEach((id, lack) -> {
            if (lack.meter != null && !lack.needsCopy) {
                long missed = missedBytes(lack);
                boolean isThere = answers.test(id);
                CatchUp.Phase phase = isThere ? CatchUp.Phase.REPLICATING : CatchUp.Phase.ABSENT;
                all.add(lack.meter.show(phase, isThere ? points.bytes() - missed : 0, missed, 0, nowNanos));
            }
        });
        return all;
    }

    private String prefix() {
        return node.settings().logPrefix();
    }
}
