package io.reactorraft.internal.leadership;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.TieBreak;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.GroupLease.TieRefusedException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.WholeVoters;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Notices that the other of two voters is missing, and asks the group's store to let this node go on alone. {@link TieBreak} has the rules
 * that make this safe. A mistake here only makes a healthy voter a learner for a moment.
 *
 * <p>Silence is counted in ticks, so the time in which this process stood still does not count.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #heard}, {@link #gone}, {@link #decide} and {@link #accept}.
 */
public final class TieBreaker implements GroupLease.Voter {

    private static final Logger LOG = LoggerFactory.getLogger(TieBreaker.class);

    /** A follower that answers heartbeats, and takes no entry for so many election timeouts, holds up every write. */
    private static final int STUCK_TIMEOUTS = 2;

    /** A failed attempt is repeated soon, because a tie can be broken only for a few seconds. */
    private static final int ATTEMPTS_PER_TIMEOUT = 4;

    private final NodeContext node;
    private final StallDetector health;
    private final LeadershipHandover handover;
    private final int electionTicks;
    private final int leaderPatienceTicks;
    private final AtomicBoolean isHeard = new AtomicBoolean();

    private volatile String otherVoter = "";
    private @Nullable WholeVoters vouched;
    private long silentTicks;
    private long stuckTicks;
    private long lastMatch;
    private long ticksUntilRetry;
    private boolean isGone;
    private boolean isAsking;
    private @Nullable Contact contact;

    /** The reason that was last logged for not continuing alone. It is empty while the other voter answers. */
    private String refusal = "";

    /** A round of heartbeats that this leader has begun, and what to run once that round is answered. */
    private record Contact(TieBreak.Round round, Runnable confirmed) {}

    public TieBreaker(NodeContext node, StallDetector health, LeadershipHandover handover) {
        this.node = node;
        this.health = health;
        this.handover = handover;
        this.electionTicks = Ticker.electionTicks(node.config());
        // A leader at rest sends its next heartbeat only some ticks after the last answer.
        this.leaderPatienceTicks = (electionTicks + 1) / 2 + Math.max(0, Ticker.restTicks(node.config()) - 1);
    }

    /** A message came in. A request for a vote does not count, since it does not show that the two voters can work together. Any thread. */
    public void heard(Message message) {
        switch (message.getType()) {
            case MSG_APPEND, MSG_HEARTBEAT, MSG_APPEND_RESPONSE, MSG_HEARTBEAT_RESPONSE, MSG_VOTE_RESPONSE -> {
                if (message.getFrom().equals(otherVoter)) {
                    isHeard.set(true);
                }
            }
            default -> {}
        }
    }

    /** The process of this peer is gone. Any thread. */
    public void gone(String peerId) {
        if (peerId.equals(otherVoter)) {
            isHeard.set(false);
            node.loop().post(core -> {
                isGone |= peerId.equals(otherVoter);
                askIfDue(core);
            });
        }
    }

    /** At the end of each turn. Follows the voters, and tells the lease for whom the next renewal may vouch. */
    public void follow(RawNode core) {
        if (!node.lease().breaksTies()) {
            return;
        }
        if (!otherVoter.equals(core.tieBreak().otherVoter())) {
            otherVoter = core.tieBreak().otherVoter();
            silentTicks = 0;
            stuckTicks = 0;
            ticksUntilRetry = 0;
            isGone = false;
            refusal = "";
        }
        if (contact != null && core.tieBreak().isAnswered(contact.round())) {
            contact.confirmed().run();
            contact = null;
        }
        WholeVoters whole = wholeVoters(core);
        if (!Objects.equals(whole, vouched)) {
            vouched = whole;
            node.lease().vouch(whole);
        }
    }

    /**
     * A leader that commits without the other member says so in each renewal. A store that has lost the write which broke the tie would
     * otherwise name that member for ever.
     */
    private @Nullable WholeVoters wholeVoters(RawNode core) {
        if (otherVoter.isEmpty()) {
            return WholeVoters.getDefaultInstance();
        }
        if (core.tieBreak().isAlone() && core.role() == RaftRole.LEADER) {
            return named(core.commitIndex()).build();
        }
        long index = core.tieBreak().vouch();
        return index == 0 ? null : named(index).addIds(otherVoter).build();
    }

    private WholeVoters.Builder named(long index) {
        return WholeVoters.newBuilder().addIds(node.settings().id()).setIndex(index);
    }

    /** A tick has passed, and the core has not sent its heartbeats yet. */
    public void passTime(RawNode core) {
        if (node.lease().breaksTies()) {
            keepContact(core);
        }
        if (otherVoter.isEmpty()) {
            return;
        }
        boolean wasHeard = isHeard.getAndSet(false);
        isGone &= !wasHeard;
        silentTicks = wasHeard ? 0 : silentTicks + 1;
        ticksUntilRetry--;
        PeerProgress other = core.progress().get(otherVoter);
        boolean isStuck = other != null && other.match() == lastMatch && lastMatch < core.lastIndex();
        stuckTicks = isStuck ? stuckTicks + 1 : 0;
        lastMatch = other == null ? 0 : other.match();
    }

    /** Keeps the window open in which this voter may break a tie. A leader does so with any voters, since they may become two at once. */
    private void keepContact(RawNode core) {
        if (contact == null || contact.round().term() != core.term()) {
            TieBreak.Round round = core.tieBreak().beginRound();
            contact = round == null ? null : new Contact(round, node.lease().beginContact());
        }
        if (!otherVoter.isEmpty() && otherVoter.equals(core.leaderId())) {
            node.lease().keepContact();
        }
    }

    /** At the awaited tick, when the messages that came meanwhile have been read. */
    public void askIfDue(RawNode core) {
        // A leader that keeps silent wants the other voter to take over.
        boolean mayLead = health.mayCampaign() && !handover.isSilent();
        boolean isMissing = isOtherVoterMissing(core);
        refusal = isMissing ? refusal : "";
        if (isAsking || ticksUntilRetry > 0 || !mayLead || !isMissing) {
            return;
        }
        isAsking = true;
        node.lease().breakTie(this).subscribe(nothing -> {}, this::answered, () -> answered(null));
    }

    private void answered(@Nullable Throwable error) {
        node.loop().post(core -> {
            isAsking = false;
            ticksUntilRetry = electionTicks / ATTEMPTS_PER_TIMEOUT;
            if (error != null) {
                refused(core, error);
            }
        });
    }

    private void refused(RawNode core, Throwable error) {
        String reason = error instanceof TieRefusedException
                ? String.valueOf(error.getMessage())
                : "its call to the store has failed: "
                        + Objects.requireNonNullElse(error.getMessage(), error.toString());
        if (isOtherVoterMissing(core) && !reason.equals(refusal)) {
            refusal = reason;
            LOG.warn(
                    "{} does not continue without {}, the other of two voters, because {}",
                    node.settings().logPrefix(),
                    otherVoter,
                    reason);
        }
    }

    /** The leader waits less than the follower. So it is the leader that goes on if both live, and no election is needed. */
    private boolean isOtherVoterMissing(RawNode core) {
        TieBreak tie = core.tieBreak();
        int patience = core.role() == RaftRole.LEADER ? leaderPatienceTicks : electionTicks;
        boolean isMissing = isGone || silentTicks >= patience || stuckTicks >= (long) STUCK_TIMEOUTS * electionTicks;
        return !tie.otherVoter().isEmpty() && !tie.isAlone() && (isMissing || tie.awaitsAnswer());
    }

    /** The other voter may have come back while the record was read. */
    @Override
    public Mono<TieBreak.Request> decide(GroupRecord record) {
        WholeVoters whole = record.getWhole();
        long namedAt = whole.getIdsList().contains(node.settings().id()) ? whole.getIndex() : 0;
        return Mono.create(sink -> node.loop().post(core -> {
            boolean isMissing = isOtherVoterMissing(core);
            TieBreak.Request request = isMissing ? core.tieBreak().ask(record.getTerm(), namedAt) : null;
            follow(core); // Before the request leaves, or a renewal could name both voters again.
            if (request == null && isMissing) {
                sink.error(new TieRefusedException(whyNotAsked(core, record, namedAt)));
            } else {
                sink.success(request);
            }
        }));
    }

    private static String whyNotAsked(RawNode core, GroupRecord record, long namedAt) {
        if (record.getTerm() > core.term()) {
            return "the record in the store has a later term";
        }
        return namedAt == 0
                ? "the record in the store does not name it as a voter that has every committed entry"
                : "the voters have changed since the record in the store named it, or are about to change";
    }

    @Override
    public Mono<Boolean> accept(TieBreak.Request request) {
        return Mono.create(sink -> node.loop().post(core -> sink.success(goOnAlone(core, request))));
    }

    private boolean goOnAlone(RawNode core, TieBreak.Request request) {
        boolean isAlone = core.tieBreak().granted(request);
        if (isAlone) {
            LOG.warn(
                    "{} goes on without {}, the other of two voters, which {}. The store has broken the tie",
                    node.settings().logPrefix(),
                    otherVoter,
                    isGone
                            ? "refuses connections"
                            : stuckTicks > silentTicks + electionTicks ? "takes no entries" : "did not answer");
        }
        return isAlone;
    }
}
