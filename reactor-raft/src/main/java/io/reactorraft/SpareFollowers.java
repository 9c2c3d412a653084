package io.reactorraft;

import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status;
import io.reactorraft.proto.Message;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Says which voters a busy leader does not need for its majority. New entries for those may wait, so that one message and one flush carry
 * many. {@link SparingTrial} says whether that pays.
 *
 * <p>The leader goes through the voters by id, until enough of them have all committed entries. The rest is spare. So one that fails is
 * replaced after one wait, and those that stand for election first after a {@link LostLeader} are not spared.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #serves}.
 */
final class SpareFollowers {
    private final NodeContext node;
    private final RawNode core;
    private final SparingTrial trial = new SparingTrial();
    private final Set<String> spare = new HashSet<>();
    private final Map<String, Long> servedNanos = new ConcurrentHashMap<>();
    private volatile Set<String> voters = Set.of();
    private int needed;
    private long term;
    private long newest;
    private long newestNanos;
    private long timed; // the entry whose commit is timed; 0: none
    private long timedNanos;

    SpareFollowers(NodeContext node, RawNode core) {
        this.node = node;
        this.core = core;
    }

    /** The other voters, and how many of them a majority needs; 0: all are sent everything at once. */
    void configure(Collection<String> others, int neededOfThem) {
        voters = new TreeSet<>(others);
        needed = neededOfThem;
        spare.clear();
        servedNanos.keySet().retainAll(voters);
    }

    /** This follower has callers, who may wait for what it applies. It is not spared for an election timeout. Any thread. */
    void serves(String follower) {
        if (voters.contains(follower)) {
            servedNanos.put(follower, node.nanoTime());
        }
    }

    /** Whether the entries of this append may wait. Those that a follower needs to catch up may not. To be asked for each append. */
    boolean mayWait(Message append) {
        if (append.getTerm() != term) {
            term = append.getTerm();
            newest = 0;
            timed = 0;
        }
        if (timed != 0 && append.getCommit() >= timed) {
            trial.committed(node.nanoTime() - timedNanos);
            timed = 0;
        }
        long last = append.getIndex() + append.getEntriesCount();
        if (append.getEntriesCount() > 0 && last > newest) {
            appended(last);
        }
        return append.getEntriesCount() > 0
                && append.getIndex() >= append.getCommit()
                && spare.contains(append.getTo())
                && !hasServedLately(append.getTo());
    }

    /** The leader is busy if this append comes while the last one could still be held. */
    private void appended(long last) {
        long now = node.nanoTime();
        boolean isBusy = needed > 0
                && newest != 0
                && now - newestNanos < HeldMessages.patience(node.config()).toNanos();
        newest = last;
        newestNanos = now;
        if (isBusy && timed == 0) {
            timed = last;
            timedNanos = now;
        }
        spare.clear();
        if (isBusy && trial.spares()) {
            choose();
        }
    }

    private void choose() {
        Map<String, Status.PeerProgress> progress = core.progress();
        int lacking = needed;
        for (String voter : voters) {
            Status.PeerProgress known = progress.get(voter);
            if (lacking == 0) {
                spare.add(voter);
            } else if (known != null && known.match() >= core.commitIndex()) {
                lacking--;
            }
        }
    }

    private boolean hasServedLately(String voter) {
        Long served = servedNanos.get(voter);
        return served != null
                && newestNanos - served < node.config().electionTimeout().toNanos();
    }
}
