package io.reactorraft.internal.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts committed changes of the members in force: in the core's quorums, in the directory, and in the transport. Loop only. */
public final class Configurations {
    private static final Logger LOG = LoggerFactory.getLogger(Configurations.class);

    private final NodeSettings settings;
    private final Transport transport;
    private final MemberDirectory members;

    public Configurations(NodeContext node, MemberDirectory members) {
        this.settings = node.settings();
        this.transport = node.services().transport();
        this.members = members;
    }

    public boolean selfIsLearner() {
        return members.roster().confState().getLearnersList().contains(settings.id());
    }

    /** Applies these entries, in the order of the log; {@code next} is what all entries up to {@code index} make of the members. */
    public void apply(RawNode core, List<Entry> changes, Roster next, long index) {
        Roster before = members.roster();
        for (Entry entry : changes) {
            Roster after = before.after(entry);
            core.applyDisks(entry.getIndex(), after.disks());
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
            before = after;
        }
        membersChanged(next, index);
    }

    /** Records the members that the applier has reached, and dials new members. */
    public void membersChanged(Roster next, long index) {
        Roster before = members.roster();
        boolean isChanged = !before.equals(next);
        if (isChanged) {
            putInForce(next);
        }
        members.reached(index); // before the dial, which makes the transport judge its peers again
        if (isChanged
                && (next.generation() > before.generation() || !next.members().equals(before.members()))) {
            dial();
        }
    }

    /** These are the members now. Nobody is dialled yet. */
    public void beginWith(Roster ofState, long index) {
        putInForce(ofState);
        members.reached(index);
    }

    private void putInForce(Roster next) {
        Roster before = members.roster();
        members.membersChanged(next);
        if (settings.policy().leavesAtStop()) {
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
            transport.peers(
                    settings.groupId(), settings.dialled(settings.policy().toDial(now, selfIsLearner())));
        }
    }

    private boolean isAlone(ConfState confState) {
        return confState.getVotersCount() == 1
                && confState.getVotersOutgoingCount() == 0
                && confState.getVoters(0).equals(settings.id());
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
