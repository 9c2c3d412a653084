package io.reactorraft.internal.peers;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport.Refusal;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this running node must end because it does not belong to its group, and ends it. There are three
 * reasons:
 *
 * <ul>
 *   <li>Its own log says that it was removed.
 *   <li>It has no leader, and its peers refuse it. {@link RefusalsByPeers} weighs what they say.
 *   <li>It has always been alone, and its peers have a group of the same name.
 * </ul>
 *
 * <p><b>Threads.</b> Loop only.
 */
public final class SelfRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRemoval.class);

    /** A lone member ends after so many election timeouts beside others on its list that have groups of their own. */
    static final int APART_TIMEOUTS = 10;

    /**
     * A removed node stays until most voters refuse it, which shows that they know of its removal, or for so many election timeouts.
     * To leave a joint configuration takes a majority of the old voters, too, so the others may still need it.
     */
    private static final int FAREWELL_TIMEOUTS = 10;

    private final NodeContext node;
    private final NodeSettings settings;
    private final MemberDirectory members;
    private final RefusalsByPeers refusals;
    private final OtherGroups otherGroups;
    private boolean removed;
    private int ticksRemoved;
    private long appliedBefore;
    private int ticksApart;

    SelfRemoval(NodeContext node, MemberDirectory members, RefusalsByPeers refusals, OtherGroups otherGroups) {
        this.node = node;
        this.settings = node.settings();
        this.members = members;
        this.refusals = refusals;
        this.otherGroups = otherGroups;
    }

    /** This node may have left with this change, or come back. */
    public void membersChanged(Roster roster) {
        Member gone = roster.removed().get(settings.id());
        if (gone == null || roster.members().containsKey(settings.id())) {
            removed &= !members.knowsItself(); // it was added again
            return;
        }
        // A node that came later under this id reads in the log that an earlier one was removed.
        removed |= gone.getDataId().isEmpty()
                ? settings.isFounder()
                : gone.getDataId().equals(members.ownDataId());
    }

    /** Once a tick. While the node reads back who its members are, nothing counts that peers say. */
    void tick(RawNode core, boolean readsBack) {
        endIfRemoved(core);
        if (!readsBack) {
            endBesideAnotherGroup();
            endIfRefused(core);
        }
    }

    private void endIfRemoved(RawNode core) {
        boolean readsOn = core.appliedIndex() > appliedBefore; // and may come to where it was added again
        appliedBefore = core.appliedIndex();
        ticksRemoved = removed && !readsOn ? ticksRemoved + 1 : 0;
        boolean isPatienceOver = ticksRemoved > FAREWELL_TIMEOUTS * Ticker.electionTicks(node.config());
        if (removed
                && (isPatienceOver
                        || refusals.isRemovedFor(members.roster().confState().getVotersList()))) {
            node.lifecycle()
                    .removed(() -> LOG.info(
                            "{} was removed from its group, and stops; its data directory is not to be used again",
                            settings.logPrefix()));
        }
    }

    private void endIfRefused(RawNode core) {
        if (!refusals.any()) {
            return;
        }
        Set<String> others = members.roster().voters();
        others.remove(settings.id());
        boolean leadsAlone = others.isEmpty() && core.leaderId().equals(settings.id()); // which outweighs nobody
        Refusal refusal = refusals.tick(
                !core.leaderId().isEmpty() && !leadsAlone,
                new RefusalsByPeers.Own(members.knowsItself(), core.commitIndex(), others));
        if (refusal == null) {
            return;
        }
        if (refusal.verdict() == Verdict.REMOVED) {
            node.lifecycle().removed(() -> LOG.warn("{} ends: {}", settings.logPrefix(), refusal.reason()));
        } else {
            node.lifecycle()
                    .fail(RefusalsByPeers.ending(RefusalsByPeers.kind(refusal), refusal.reason(), node, members));
        }
    }

    /**
     * A lone member ends if another group has a member of its id, or a member that is on its list. It waits a while, so that all of them
     * notice.
     */
    private void endBesideAnotherGroup() {
        boolean claimed = otherGroups.claimThisNode();
        Roster roster = members.roster();
        boolean wasAlwaysAlone =
                roster.removed().isEmpty() && roster.beginnings().leftBehind().isEmpty();
        boolean apart = wasAlwaysAlone
                && roster.members().size() == 1
                && (claimed
                        || settings.otherFounders().stream()
                                .map(io.reactorraft.Member::id)
                                .anyMatch(otherGroups::includes));
        ticksApart = apart ? ticksApart + 1 : 0;
        if (ticksApart > APART_TIMEOUTS * Ticker.electionTicks(settings.config())) {
            String others = otherGroups.names();
            StartRefusedException why = claimed
                    ? new StartRefusedException(
                            StartRefusedException.Kind.WIPED,
                            "'" + settings.id()
                                    + "' is alone in a group of its own, and another group of the same name, to"
                                    + " which " + others + " belongs, has a member of this id. Keep "
                                    + settings.dataDir() + ", which alone has what was written here, and have '"
                                    + settings.id()
                                    + "' join with an empty directory (join(...) of the builder, or --join"
                                    + " instead of --initial-cluster)")
                    : new StartRefusedException(
                            StartRefusedException.Kind.FOREIGN,
                            "the members that '" + settings.id() + "' was started with have groups of their own: "
                                    + others
                                    + ". Nothing was changed. Start the one whose data is to stay with this"
                                    + " list, and the others with new, empty directories; keep the old ones");
            node.lifecycle().fail(why);
        }
    }
}
