package io.reactorraft.internal.peers;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport.Refusal;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps which peers refuse this node, and tells {@link SelfRemoval} which refusal counts.
 *
 * <ul>
 *   <li>A leader that leads this node outweighs all refusals: a peer that lags may refuse a member that was just added.
 *   <li>A node that is no member by its own log ends if anybody refuses it.
 *   <li>A member ends if a peer refuses it that has read at least as much of the log, or if most of the other voters do.
 *   <li>A refusal that does not say how much of the log its sender has read ends nobody.
 * </ul>
 *
 * <p><b>Threads.</b> Loop only, but for {@link #any}.
 */
public final class RefusalsByPeers {

    /** A follower may still name a dead leader for this many election timeouts. */
    private static final int STALE_TIMEOUTS = 3;

    /**
     * A refusal counts after so many election timeouts without a leader. An election takes up to two of them. Until it is over a peer
     * that was just restarted may not know what is committed, and may refuse a member that was added.
     */
    private static final int LONELY_TIMEOUTS = 3;

    private final int electionTicks;
    private final Map<String, HeldRefusal> refusals = new LinkedHashMap<>();
    private final Map<String, Refusal> outweighed = new LinkedHashMap<>();
    private volatile boolean any;

    /** A refusal, the ticks since it came, and the ticks in a row without a leader. */
    private record HeldRefusal(Refusal refusal, int ticks, int ticksAlone) {

        HeldRefusal after(boolean leaderKnown) {
            return new HeldRefusal(refusal, ticks + 1, leaderKnown ? 0 : ticksAlone + 1);
        }
    }

    /**
     * This node's view of its own membership.
     *
     * @param member whether its own log has it as a member, by this very disk
     * @param commitIndex up to where it knows that the log is the group's
     * @param otherVoters of its configuration
     */
    record Own(boolean member, long commitIndex, Set<String> otherVoters) {}

    RefusalsByPeers(int electionTicks) {
        this.electionTicks = electionTicks;
    }

    /** Why a node ends if this refusal is right. {@code FOREIGN}: it does not, for the peer speaks for no group of this node. */
    public static StartRefusedException.Kind kind(Refusal refusal) {
        return switch (refusal.verdict()) {
            case REMOVED, WIPED -> StartRefusedException.Kind.WIPED;
            case WRONG_GENERATION -> StartRefusedException.Kind.LEFT_BEHIND;
            default -> StartRefusedException.Kind.FOREIGN;
        };
    }

    /** Why a node ends. Its peers advise an empty directory, since they do not know that a host's other groups need that directory. */
    public static StartRefusedException ending(
            StartRefusedException.Kind kind, String reason, NodeContext node, MemberDirectory members) {
        boolean isAdvised = kind == StartRefusedException.Kind.WIPED && node.share() != null && !members.hasRejoined();
        return new StartRefusedException(
                kind,
                isAdvised
                        ? reason
                                + ". On a host, call RaftHost.delete and RaftHost.rejoin instead of emptying the directory"
                        : reason);
    }

    void refused(String peerId, Refusal refusal) {
        if (kind(refusal) == StartRefusedException.Kind.FOREIGN) {
            return;
        }
        refusals.merge(peerId, new HeldRefusal(refusal, 0, 0), (before, now) -> {
            boolean isRepeated = before.refusal().verdict() == refusal.verdict()
                    && before.refusal().isUnfounded() == refusal.isUnfounded();
            return isRepeated ? new HeldRefusal(refusal, before.ticks(), before.ticksAlone()) : now;
        });
        any = true;
    }

    void welcomed(String peerId) {
        refusals.remove(peerId);
        outweighed.remove(peerId);
        any = !refusals.isEmpty();
    }

    /** Whether most of these say that this node was removed. Loop only. */
    boolean isRemovedFor(Collection<String> voters) {
        long agree = voters.stream()
                .map(refusals::get)
                .filter(held -> held != null && held.refusal().verdict() == Verdict.REMOVED)
                .count();
        return agree > voters.size() / 2;
    }

    /** Whether any peer says that this node was removed. */
    boolean isRemovedForAny() {
        return refusals.values().stream().anyMatch(held -> held.refusal().verdict() == Verdict.REMOVED);
    }

    /** Whether a peer refuses this node, and no leader has outweighed that yet. */
    boolean any() {
        return any;
    }

    /** By peer, refusals that a leader has outweighed. */
    Map<String, Refusal> outweighed() {
        return outweighed;
    }

    /** Once a tick. Why this node has to end; null: it goes on. */
    @Nullable
    Refusal tick(boolean leaderKnown, Own own) {
        refusals.replaceAll((id, held) -> held.after(leaderKnown));
        refusals.entrySet().removeIf(each -> isOutweighed(each.getKey(), each.getValue(), leaderKnown));
        any = !refusals.isEmpty();
        List<Map.Entry<String, HeldRefusal>> counting = refusals.entrySet().stream()
                .filter(each -> each.getValue().ticksAlone() > LONELY_TIMEOUTS * electionTicks)
                .filter(each -> !own.member() || each.getValue().refusal().verdict() != Verdict.WRONG_GENERATION)
                .filter(each -> !each.getValue().refusal().isUnfounded())
                .toList();
        long voters = counting.stream()
                .filter(each -> own.otherVoters().contains(each.getKey()))
                .count();
        boolean areEnough = !own.member() || voters > own.otherVoters().size() / 2;
        return counting.stream()
                .map(each -> each.getValue().refusal())
                .filter(each -> areEnough || (each.knownIndex() > 0 && each.knownIndex() >= own.commitIndex()))
                .findFirst()
                .orElse(null);
    }

    private boolean isOutweighed(String peerId, HeldRefusal held, boolean leaderKnown) {
        boolean outweighs = leaderKnown && held.ticks() > STALE_TIMEOUTS * electionTicks;
        if (outweighs) {
            outweighed.put(peerId, held.refusal());
        }
        return outweighs;
    }
}
