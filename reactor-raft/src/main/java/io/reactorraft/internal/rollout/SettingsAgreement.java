package io.reactorraft.internal.rollout;

import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.request.OwnEntries;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.GroupSettings;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.PartList;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.RecordedCodecs;
import io.reactorraft.replicated.SharedSettings;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a leader propose settings and rules to the group: its own settings if the group's differ, the latest rules that
 * all members know, the parts that all know, the members' codecs, and the right time if the log's time is ahead. Loop only.
 */
public final class SettingsAgreement {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsAgreement.class);

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final GroupClock clock;
    private final CodecSurvey codecs;
    private final OwnEntries proposals;
    private final SharedSettings own;
    private final MemberVersions rules;
    private final FirstCommandCheck commands;
    private boolean underWay;

    public SettingsAgreement(
            NodeContext node,
            MemberDirectory directory,
            Applier<?, ?> applier,
            GroupClock clock,
            CodecSurvey codecs,
            OwnEntries proposals) {
        this.node = node;
        this.applier = applier;
        this.clock = clock;
        this.codecs = codecs;
        this.proposals = proposals;
        this.own = SharedSettings.of(node.config());
        this.rules = new MemberVersions(node, directory, applier::view);
        this.commands = new FirstCommandCheck(node, directory, applier::view);
    }

    /** Whether the next tick may begin a part whose first commands set deadlines. A new log has no time that would expose a wrong clock. */
    public boolean needsFreshClocks() {
        return rules.awaitsFirstVersion();
    }

    /**
     * Once a tick, while this node leads.
     *
     * @param waiting drafts of the commands that wait for a version
     * @param absent the members that the group's sleep leaves out
     */
    public void tick(long term, List<Payload> waiting, List<String> absent) {
        RecordedCodecs changed = codecs.tick(term, absent);
        AppliedView shared = applier.view();
        // The founder of a self-managed group is alone at first, and must not take its own versions for those of all.
        boolean awaitsOthers = node.settings().policy().isFoundedByOne()
                && Origins.awaitsOtherPrograms(
                        shared.roster(), node.threads().wallClock().millis());
        int version = awaitsOthers ? shared.rulesVersion() : rules.toAll("", waiting);
        boolean agreed =
                shared.settings().agreedWith(own).equals(shared.settings()) && version == shared.rulesVersion();
        if (underWay) {
            return;
        }
        if (!agreed) {
            LOG.info(
                    "{} has the group follow version {} of the rules, and {}",
                    node.settings().logPrefix(),
                    version,
                    own);
            propose(Payload.newBuilder()
                    .setKind(Payload.Kind.SETTING)
                    .setRulesVersion(version)
                    .setBody(own.toProto().toByteString())
                    .build());
        } else if (!awaitsOthers && !shared.takesCommands() && commands.isSaidByAll()) {
            propose(Payload.newBuilder()
                    .setKind(Payload.Kind.SETTING)
                    .setBody(SharedSettings.allowingCommands().toByteString())
                    .build());
        } else if (clock.isLogToBeSetBack()) {
            propose(Payload.newBuilder().setKind(Payload.Kind.TIME).build());
        } else if (!awaitsOthers) {
            beginParts(waiting);
        }
        if (!underWay && changed != null) {
            propose(Payload.newBuilder()
                    .setKind(Payload.Kind.SETTING)
                    .setBody(GroupSettings.newBuilder()
                            .setCodecs(changed)
                            .build()
                            .toByteString())
                    .build());
        }
    }

    private void beginParts(List<Payload> waiting) {
        List<Part> news = rules.partsToAll(waiting);
        if (!news.isEmpty()) {
            LOG.info(
                    "{} has the group go on with {}",
                    node.settings().logPrefix(),
                    news.stream()
                            .map(part -> "the part '" + part.getName() + "' in version " + part.getVersion())
                            .collect(Collectors.joining(", ")));
            propose(Payload.newBuilder()
                    .setKind(Payload.Kind.PARTS)
                    .setBody(PartList.newBuilder().addAllParts(news).build().toByteString())
                    .build());
        }
    }

    private void propose(Payload entry) {
        underWay = true;
        proposals.propose(entry, node.config().requestTimeout().toNanos(), (index, failure) -> {
            underWay = false; // after a failure it is tried again at a later tick, if this node still leads
            if (failure == null && entry.getKind() == Payload.Kind.TIME) { // a full disk may have refused it many times
                LOG.warn(
                        "{} has set the time of the log back, which was ahead of the clocks of most voters",
                        node.settings().logPrefix());
            }
        });
    }
}
