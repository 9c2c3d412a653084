package io.reactorraft.internal.rollout;

import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.request.Objection;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.proto.Payload;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether every member could take a proposal: it has a state machine, its log holds entries of that size, it knows the part and
 * the version, and it can read the command. Members that are down count too, since they get the entry later.
 *
 * <p><b>Threads.</b> Loop only.
 */
public final class MemberSupport {
    private final String id;
    private final FirstCommandCheck firstCommands;
    private final EntrySizeLimit entryLimit;
    private final RequiredVersionCheck earlyCommands;
    private final MemberCodecs codecs;
    private final CodecSurvey survey;

    /** {@code offTheLoop} runs work in order, on a thread that may call the application, or else says why it did not. */
    public MemberSupport(
            NodeContext node,
            MemberDirectory members,
            Applier<?, ?> applier,
            BiConsumer<Runnable, Consumer<RaftException>> offTheLoop) {
        this.id = node.settings().id();
        this.firstCommands = new FirstCommandCheck(node, members, applier::view);
        this.entryLimit = new EntrySizeLimit(node.settings(), node.services());
        this.earlyCommands =
                new RequiredVersionCheck(node, applier::view, new MemberVersions(node, members, applier::view));
        this.survey = new CodecSurvey(node, members, applier::view);
        this.codecs = new MemberCodecs(node, applier.machines(), applier::view, offTheLoop);
    }

    /** Why the proposal must not be appended here, or be handed to this leader. Null if it may. */
    public @Nullable Objection objection(PendingProposal<?> proposal, String leaderId) {
        List<Payload> drafts = proposal.drafts();
        RaftException refusal =
                drafts.get(0).getKind() == Payload.Kind.COMMAND ? firstCommands.objection(leaderId) : null;
        if (refusal == null && leaderId.equals(id)) {
            refusal = entryLimit.objection(drafts);
        }
        if (refusal != null) {
            return Objection.refuse(refusal);
        }
        return earlyCommands.isEarly(drafts, leaderId)
                ? Objection.waitForGroup(() -> earlyCommands.refusal(drafts))
                : codecs.objection(proposal);
    }

    /** At the beginning of a turn. Returns whether proposals that wait should be checked again before the next tick. */
    public boolean refresh() {
        return codecs.refresh();
    }

    /** The proposals that wait are about to be checked again, in their order. */
    public void beginsWithOldest() {
        codecs.beginsWithOldest();
    }

    public CodecSurvey survey() {
        return survey;
    }

    public void tick() {
        firstCommands.listen();
    }

    public EntrySizeLimit entryLimit() {
        return entryLimit;
    }

    /** Of each of these proposals that waits for a version, a draft that names its part and that version. */
    public List<Payload> awaitingVersions(Collection<? extends PendingProposal<?>> proposals) {
        return earlyCommands.awaitingVersions(proposals);
    }
}
