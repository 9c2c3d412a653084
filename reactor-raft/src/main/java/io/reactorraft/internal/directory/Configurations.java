package io.reactorraft.internal.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts committed changes of the members in force: in the core's quorums, in the directory, and in the transport. Loop only. */
public final class Configurations {
    private static final Logger LOG = LoggerFactory.getLogger(Configurations.class);

    private final NodeSettings settings;
    private final Transport transport;
    private final MemberDirectory members;

    /** The members according to the entries and snapshots that the applier has applied. */
    private Roster applied = Roster.EMPTY;

    /** A leader's snapshot that the core has accepted and the applier has not restored yet, or null. */
    private @Nullable SnapshotMetadata restoring;

    public Configurations(NodeContext node, MemberDirectory members) {
        this.settings = node.settings();
        this.transport = node.services().transport();
        this.members = members;
    }

    public boolean selfIsLearner() {
        return members.roster().confState().getLearnersList().contains(settings.id());
    }

    /** Applies these entries, in the order of the log; {@code next} is what all entries so far make of the members. */
    public void apply(RawNode core, List<Entry> changes, Roster next) {
        Roster before = applied;
        for (Entry entry : changes) {
            try {
                ConfChangeV2 change = ConfChangeV2.parseFrom(entry.getData());
                for (ConfChangeV2 step : before.steps(change, MembershipChange.parseFrom(change.getContext()))) {
                    core.applyConfChange(entry.getIndex(), step);
                }
            } catch (InvalidProtocolBufferException garbled) {
                // every replica sees the same bytes and does the same: nothing
                LOG.warn(
                        "{} ignores the configuration change at index {}, which cannot be read: {}",
                        settings.logPrefix(),
                        entry.getIndex(),
                        garbled.getMessage());
            }
            before = before.after(entry);
        }
        membersChanged(next);
    }

    /**
     * Records that the core has accepted a leader's snapshot. The core counts the snapshot's voters at once, so peers are checked against
     * the snapshot's data directories at once too. Otherwise a peer with a replaced directory could vote in place of its successor.
     * A node that has not applied its own admission checks no peers, so it does not campaign until the snapshot is restored.
     */
    public void restores(RawNode core, SnapshotMetadata snapshot) {
        restoring = snapshot;
        membersChanged(applied);
        recognise(core);
    }

    /** Records that the applier has reached this index. Must be called before {@link #membersChanged} for that index. */
    public void reached(long index) {
        if (restoring != null && index >= restoring.getIndex()) {
            restoring = null;
        }
    }

    /** Records the members that the applier has reached, and dials new members. A snapshot that is being restored takes precedence. */
    public void membersChanged(Roster ofState) {
        applied = ofState;
        SnapshotMetadata snapshot = restoring != null && members.isItselfIn(ofState) ? restoring : null;
        Roster next = snapshot == null ? ofState : Roster.of(snapshot.getConfState(), snapshot.getGroup());
        Roster before = members.roster();
        if (before.equals(next)) {
            return;
        }
        putInForce(next);
        if (snapshot != null) {
            // This must precede the dial, because the dial makes the transport check its connected peers again.
            members.takenFromSnapshot(snapshot.getIndex());
        }
        if (next.generation() > before.generation() || !next.members().equals(before.members())) {
            dial();
        }
    }

    /** These are the members now. Nobody is dialled yet. */
    public void beginWith(Roster ofState) {
        applied = ofState;
        putInForce(ofState);
    }

    private void putInForce(Roster next) {
        Roster before = members.roster();
        members.membersChanged(next);
        if (settings.isSelfManaged()) {
            members.forgetStrangers();
        }
        if (!next.confState().equals(before.confState())) {
            LOG.info(
                    "{} has voters {}, learners {}{}",
                    settings.logPrefix(),
                    next.confState().getVotersList(),
                    next.confState().getLearnersList(),
                    next.isJoint() ? ", joint with voters " + next.confState().getVotersOutgoingList() : "");
        }
        if (next.generation() > before.generation()) {
            LOG.info(
                    "{} follows generation {} of the group, which left behind: {}",
                    settings.logPrefix(),
                    next.generation(),
                    String.join(", ", next.beginnings().leftBehind().keySet()));
        }
    }

    /** Names the peers to the transport. Members of an earlier generation are about to be left behind, and nobody dials them. */
    public void dial() {
        Roster now = members.roster();
        if (members.isOfThisGeneration(now)) {
            transport.peers(settings.groupId(), settings.dialled(needed(now)));
        }
    }

    /** A learner of a self-managing group needs the voters alone. Else 50 members would hold 2,450 connections. */
    private Collection<Member> needed(Roster roster) {
        return settings.isSelfManaged() && selfIsLearner()
                ? roster.all().stream().filter(member -> !member.getLearner()).toList()
                : roster.all();
    }

    private boolean isAlone(ConfState confState) {
        return confState.getVotersCount() == 1
                && confState.getVotersOutgoingCount() == 0
                && confState.getVoters(0).equals(settings.id());
    }

    /**
     * Tells the core whether this node is the member that the configuration means. A node that came with a new disk reads of voters
     * from before its own time, its own id among them, and two such nodes might elect each other.
     */
    public void recognise(RawNode core) {
        core.setItself(members.knowsItself());
    }

    /** The only voter has nobody to wait for, and campaigns at once. */
    public void leadAlone(RawNode core) {
        if (isAlone(members.roster().confState())
                && core.role() == RaftRole.FOLLOWER
                && core.leaderId().isEmpty()) {
            core.campaign();
        }
    }
}
