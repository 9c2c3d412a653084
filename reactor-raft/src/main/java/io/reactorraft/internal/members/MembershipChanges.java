package io.reactorraft.internal.members;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.core.ConfStates;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.directory.MemberEntries;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.request.OwnEntries;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.Roster;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.MonoSink;

/**
 * Takes requests to change fixed members, where this node leads, and has the group carry them out.
 *
 * <pre>
 *   request ─▶ {@link MemberRequestRules} ─▶ an entry: the target ─▶ {@link NextMembershipStep}, at every tick ─▶ changes, one at a time
 *                  └─ refused                                        └─ until the members are the target
 * </pre>
 *
 * <p>The target is an entry of the log, so the next leader goes on with it. Requests become entries one at a time. Each caller is
 * told once its own wish has come true, was refused, or has run out of time.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class MembershipChanges implements MemberChanges {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanges.class);

    /** Requests that wait; more are told to come back. */
    static final int MAX_WAITING = 64;

    /** A learner has caught up once its log is this close to the leader's. */
    static final long CAUGHT_UP_ENTRIES = 1_000;

    private final NodeSettings settings;
    private final OwnEntries proposals;
    private final MemberDirectory directory;
    private final LeadershipHandover handover;
    private final InstantSource clock;
    private final ArrayDeque<MemberChange> queue = new ArrayDeque<>();
    private final List<MemberChange> underWay = new ArrayList<>();
    private final Map<String, Long> heardNanos = new HashMap<>();
    private final Set<String> triedSuccessors = new HashSet<>();
    private @Nullable Long ledSinceNanos;
    private long handedOverNanos;
    private boolean tookRequest;
    private long targetIndex; // of the latest target's entry; the greatest number until it has one
    private long changeIndex;
    private long changeTerm;

    /**
     * A request.
     *
     * @param target number of the target that it was made; 0: it still waits
     * @param fulfilled whether the members are as it asks
     * @param wasFulfilled whether they were so before
     */
    private record MemberChange(
            MemberRequest request,
            long deadlineNanos,
            MonoSink<Void> answer,
            long target,
            Predicate<Roster> fulfilled,
            boolean wasFulfilled) {

        boolean isLate(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }
    }

    MembershipChanges(
            NodeSettings settings,
            OwnEntries proposals,
            MemberDirectory directory,
            LeadershipHandover handover,
            InstantSource clock) {
        this.settings = settings;
        this.proposals = proposals;
        this.handover = handover;
        this.directory = directory;
        this.clock = clock;
    }

    @Override
    public void request(RawNode core, MemberRequest request, long deadlineNanos, MonoSink<Void> answer) {
        if (core.role() != RaftRole.LEADER) {
            answer.error(
                    new RaftException.NotLeader(settings.id() + " does not lead", directory.find(core.leaderId())));
        } else if (queue.size() + underWay.size() >= MAX_WAITING) {
            answer.error(new RaftException.Overloaded(
                    MAX_WAITING + " requests to change the members wait already",
                    settings.config().electionTimeout()));
        } else {
            queue.add(new MemberChange(request, deadlineNanos, answer, 0, roster -> false, false));
        }
    }

    @Override
    public boolean isBusy() {
        return !queue.isEmpty() || !underWay.isEmpty();
    }

    @Override
    public void advance(RawNode core, long nowNanos) {
        Roster roster = directory.roster();
        noteWhoIsHeard(core, nowNanos);
        answerCallers(core, roster, nowNanos);
        noteDisks(core);
        if (!knowsWhoIsThere(roster, nowNanos)) {
            return;
        }
        if (tookRequest) { // else many that ask, for instance to be let in, would leave no time for anything to be done
            tookRequest = false;
            takeStep(core, roster, nowNanos);
        }
        MemberChange next;
        while (!isProposing(core) && (next = queue.poll()) != null) {
            tookRequest = true;
            begin(next, roster, nowNanos);
        }
        takeStep(core, roster, nowNanos);
    }

    /** A new leader has heard from nobody at first, which does not mean that they are away. */
    private boolean knowsWhoIsThere(Roster roster, long nowNanos) {
        if (ledSinceNanos == null) {
            ledSinceNanos = nowNanos;
        }
        return nowNanos - ledSinceNanos >= settings.config().electionTimeout().toNanos()
                || roster.members().keySet().stream().noneMatch(this::isAway);
    }

    @Override
    public void leadershipLost() {
        triedSuccessors.clear();
        ledSinceNanos = null;
        queue.forEach(each ->
                each.answer.error(new RaftException.NotLeader(settings.id() + " does not lead any more", null)));
        queue.clear();
        underWay.forEach(each -> each.answer.error(new RaftException.OutcomeUnknown(
                settings.id() + " does not lead any more; the next leader goes on with the change: ask again")));
        underWay.clear();
    }

    // ------------------------------------------------------------------------------------------- who can be reached

    private void noteWhoIsHeard(RawNode core, long nowNanos) {
        core.progress().forEach((id, progress) -> {
            if (progress.recentActive() || id.equals(settings.id())) {
                heardNanos.put(id, nowNanos);
            }
        });
        long patience = 2 * settings.config().electionTimeout().toNanos();
        heardNanos.values().removeIf(heard -> nowNanos - heard > patience);
    }

    private boolean isAway(String id) {
        return !heardNanos.containsKey(id);
    }

    private NextMembershipStep.View view(RawNode core) {
        Set<String> voting = new HashSet<>(heardNanos.keySet());
        Set<String> caughtUp = new HashSet<>();
        core.progress().forEach((id, known) -> {
            if (known.match() == 0 && !id.equals(settings.id())) {
                voting.remove(id);
            }
            boolean isClose = known.match() + CAUGHT_UP_ENTRIES >= core.lastIndex();
            boolean hasState = !handover.successors().isBehind(core, id);
            if (isClose && hasState && known.state() == ProgressState.REPLICATE && heardNanos.containsKey(id)) {
                caughtUp.add(id);
            }
        });
        return new NextMembershipStep.View(settings.id(), heardNanos.keySet(), voting, caughtUp, triedSuccessors);
    }

    // ------------------------------------------------------------------------------------------------- new targets

    private void begin(MemberChange asked, Roster roster, long nowNanos) {
        if (asked.isLate(nowNanos)) { // nobody waits for it any more
            asked.answer.error(new RaftException.Overloaded(
                    "other changes of the members took all of the request's time",
                    settings.config().electionTimeout()));
            return;
        }
        if (MemberRequestRules.isOvertaken(roster, asked.request)) {
            asked.answer.error(overtaken());
            return;
        }
        if (MemberRequestRules.isOfALeavingMember(roster, asked.request)) {
            asked.answer.error(new RaftException.Overloaded(
                    "'" + asked.request.getMembers(0).getId() + "' is to leave the group, and is a member until then",
                    settings.config().electionTimeout()));
            return;
        }
        MemberList target;
        try {
            target = MemberRequestRules.after(roster, asked.request, heardNanos::containsKey);
        } catch (RaftException.Rejected refused) {
            asked.answer.error(refused);
            return;
        }
        Predicate<Roster> fulfilled = fulfilled(asked.request, roster, target);
        if (asked.request.getLost()
                && fulfilled.test(roster)) { // it asks until this leader reaches it: no entry helps it
            asked.answer.success();
            return;
        }
        MemberChange now = new MemberChange(
                asked.request,
                asked.deadlineNanos,
                asked.answer,
                target.getNumber(),
                fulfilled,
                fulfilled.test(roster));
        if (!target.equals(roster.target()) && (roster.isUnderWay() || !roster.isAt(target))) {
            LOG.info(
                    "{} takes the group to the members {}",
                    settings.logPrefix(),
                    target.getMembersList().stream().map(Member::getId).toList());
        }
        propose(target, asked.deadlineNanos - nowNanos, failure -> {
            if (failure == null) {
                underWay.add(now);
            } else {
                now.answer.error(failure);
            }
        });
    }

    /** Has the target appended. An entry also shows, to those who ask for what is done already, that this node still leads. */
    private void propose(MemberList target, long limitNanos, Consumer<@Nullable RaftException> then) {
        targetIndex = Long.MAX_VALUE;
        Payload payload = Payload.newBuilder()
                .setKind(Payload.Kind.TARGET)
                .setBody(target.toByteString())
                .build();
        proposals.propose(payload, limitNanos, (index, failure) -> {
            targetIndex = index; // 0 after a failure
            then.accept(failure);
        });
    }

    /** Whether a target is yet to be applied here. The roster does not have it before, and the next target builds on that. */
    private boolean isProposing(RawNode core) {
        return core.appliedIndex() < targetIndex;
    }

    // ------------------------------------------------------------------------------------------------------ answers

    /** Whether the caller has what it asked for. A new member may be a learner for a while. */
    private static Predicate<Roster> fulfilled(MemberRequest request, Roster before, MemberList target) {
        if (request.getKind() == MemberRequest.Kind.RECONCILE) {
            return now -> now.isAt(target);
        }
        Member asked = request.getMembers(0);
        Member old = before.members().get(asked.getId());
        ByteString named = asked.getDataId();
        ByteString gone = old == null || !named.isEmpty() ? named : old.getDataId();
        boolean mayLearn = old == null && request.getKind() != MemberRequest.Kind.PROMOTE;
        return now -> {
            Member known = now.members().get(asked.getId());
            return switch (request.getKind()) {
                case REMOVE -> known == null || HandshakeRules.isAnother(named, known.getDataId());
                case REPLACE ->
                    known != null && (gone.isEmpty() || !known.getDataId().equals(gone));
                default ->
                    known != null
                            && target.getMembersList().stream()
                                    .filter(wanted -> wanted.getId().equals(asked.getId()))
                                    .anyMatch(wanted -> known.getAddressesList().equals(wanted.getAddressesList())
                                            && (mayLearn || known.getLearner() == wanted.getLearner()));
            };
        };
    }

    private void answerCallers(RawNode core, Roster roster, long nowNanos) {
        List<MemberChange> done = new ArrayList<>();
        for (MemberChange each : List.copyOf(underWay)) {
            boolean isFulfilled = each.fulfilled.test(roster);
            if (isFulfilled && each.wasFulfilled) {
                each.answer.success(); // the entry that was asked for has told it to all
            } else if (isFulfilled && !isProposing(core) && !each.isLate(nowNanos)) {
                done.add(each);
            } else if (!isFulfilled && isOvertaken(each, roster)) {
                each.answer.error(overtaken());
            } else if (each.isLate(nowNanos)) {
                each.answer.error(new RaftException.OutcomeUnknown(
                        "the change goes on by itself, and is not done yet: ask again, or look at the members"
                                + whoIsWaitedFor(roster)));
            } else {
                continue;
            }
            underWay.remove(each);
        }
        if (!done.isEmpty()) {
            answerAfterAnEntry(done, roster);
        }
    }

    /**
     * An entry that leaves now tells everybody what is committed so far. Once it is committed itself, most voters know the members as
     * they are, and have that on their disks. They do not need a removed member any more.
     */
    private void answerAfterAnEntry(List<MemberChange> done, Roster roster) {
        MemberList target = roster.target();
        if (target == null || !roster.members().containsKey(settings.id())) {
            done.forEach(each -> each.answer.success()); // a leader that was removed can write nothing
            return;
        }
        propose(target, settings.config().requestTimeout().toNanos(), failure -> {
            if (failure == null) {
                done.forEach(each -> each.answer.success());
            } else {
                underWay.addAll(done); // for another try, if this node still leads, as long as there is time
            }
        });
    }

    /** Whether others have asked for something else since, so that it does not come true. */
    private static boolean isOvertaken(MemberChange each, Roster roster) {
        MemberList target = roster.target();
        return target != null && target.getNumber() > each.target && !MemberRequestRules.isWanted(roster, each.request);
    }

    static RaftException overtaken() {
        return RaftException.OutcomeUnknown.overtaken(
                "other members were asked for meanwhile: look at the members before you ask again");
    }

    private String whoIsWaitedFor(Roster roster) {
        MemberList target = roster.target();
        List<String> away = target == null
                ? List.of()
                : target.getMembersList().stream()
                        .map(Member::getId)
                        .filter(this::isAway)
                        .toList();
        return away.isEmpty() ? "" : "; nothing is heard of " + String.join(", ", away);
    }

    // ------------------------------------------------------------------------------------------------------ changes

    private void takeStep(RawNode core, Roster roster, long nowNanos) {
        // A transfer keeps everybody from writing, so there is a pause.
        boolean isHandingOver = !triedSuccessors.isEmpty() && nowNanos - handedOverNanos < pauseNanos();
        if (roster.target() == null || isProposing(core) || isHandingOver || isChanging(core)) {
            return;
        }
        NextMembershipStep.Step step = NextMembershipStep.next(roster, view(core));
        if (step == null) {
            return;
        }
        String successor = step.handOverTo();
        if (successor != null) {
            LOG.info("{} hands leadership to {}, because it is to lose its vote", settings.logPrefix(), successor);
            triedSuccessors.add(successor);
            handedOverNanos = nowNanos;
            handover.to(core, successor);
            return;
        }
        triedSuccessors.clear();
        if (step.change() != null) {
            change(core, step.change());
        }
    }

    /** The core gives a transfer up after an election timeout; for at least another one writes are taken. */
    private long pauseNanos() {
        return 2 * settings.config().electionTimeout().toNanos();
    }

    /** Whether a change waits to be applied. A second one would do nothing. */
    private boolean isChanging(RawNode core) {
        return changeTerm == core.term() && core.appliedIndex() < changeIndex;
    }

    private boolean change(RawNode core, ConfChangeV2 change) {
        boolean isTaken = core.objectionTo(change) == null && core.proposeConfChange(change) == StepOutcome.TAKEN;
        if (isTaken) {
            changeIndex = core.lastIndex();
            changeTerm = core.term();
        }
        return isTaken;
    }

    /**
     * Has the log name the disks of members that it knows only by id: in groups that release 0.1 founded, that began with
     * a backup, or that expect a member back with another disk. From then on everybody refuses another disk.
     */
    private void noteDisks(RawNode core) {
        List<Member> unnamed = isChanging(core) ? List.of() : directory.unrecorded();
        if (unnamed.isEmpty()) {
            return;
        }
        MembershipChange told = MembershipChange.newBuilder()
                .addAllMembers(unnamed)
                .setTimeMillis(clock.millis())
                .build();
        ConfChangeSingle update =
                ConfStates.single(ConfChangeType.UPDATE_NODE, unnamed.get(0).getId());
        if (change(core, MemberEntries.change(List.of(update), told))) {
            LOG.info(
                    "{} has the log name the disks of {}",
                    settings.logPrefix(),
                    unnamed.stream().map(Member::getId).toList());
        }
    }
}
