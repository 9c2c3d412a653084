package io.reactorraft.internal.members;

import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.peers.RefusalsByPeers;
import io.reactorraft.internal.proposal.ForwardingProtocol;
import io.reactorraft.internal.request.PeerCalls;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Asks members, one after the other, to let this node into their group. Any of them passes the request on to the leader, which calls
 * back before it says yes. Asking twice does no harm.
 *
 * <p>A final refusal ends the node with a {@link StartRefusedException} that says why. If nobody answers, or nobody leads, it goes on
 * asking for {@link #TIMEOUTS_TO_WAIT} request timeouts.
 */
final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

    /** In request timeouts. */
    static final int TIMEOUTS_TO_WAIT = 6;

    /** A refusal counts after so many rounds in a row in which somebody refuses this node and nobody takes its request. */
    static final int REFUSED_ROUNDS = 5;

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final NodeContext node;
    private final MemberDirectory directory;
    private final NodeSettings settings;
    private final Scheduler timers;
    private final MemberRequest request;
    private volatile @Nullable StartRefusedException refusal; // of the present round
    private volatile boolean taken; // in the present round
    private volatile int refusedRounds;
    private final long begunNanos;
    private volatile String lastReason = "no answer";
    private final Map<String, String> reasons = new ConcurrentHashMap<>(); // by seed, the last one
    private final Map<String, String> warned = new ConcurrentHashMap<>(); // the same, of those that were warned of

    Joining(NodeContext node, MemberDirectory directory) {
        this.node = node;
        this.directory = directory;
        this.settings = node.settings();
        this.timers = node.threads().timers();
        this.begunNanos = node.nanoTime();
        this.request = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.JOIN)
                .addMembers(MemberProtos.toProto(settings.self()).toBuilder().setDataId(directory.ownDataId()))
                .build();
    }

    /** Completes once this node is let in. */
    Mono<Void> run() {
        List<String> seeds = settings.placesToAsk(directory.hasRejoined());
        if (seeds.isEmpty()) {
            return Mono.error(new StartRefusedException(
                    Kind.FOREIGN,
                    "'" + settings.id() + "' is none of the members that start the group, and " + settings.dataDir()
                            + " is empty: say which members to ask to join"));
        }
        Duration patience = settings.config().requestTimeout().multipliedBy(TIMEOUTS_TO_WAIT);
        return Flux.fromIterable(seeds)
                .concatMap(this::ask, 0)
                .next()
                .repeatWhenEmpty(rounds -> rounds.concatMap(round -> roundEnds()))
                .timeout(
                        patience,
                        Mono.error(() -> new RaftException.NotLeader(
                                "nobody of " + String.join(", ", seeds) + " let '" + settings.id() + "' in within "
                                        + patience + ": " + lastReason,
                                null)),
                        timers)
                .then();
    }

    /** Empty: not now. */
    private Mono<Boolean> ask(String seed) {
        Duration limit = settings.config().requestTimeout();
        return PeerCalls.ask(
                        node,
                        seed,
                        MembershipClient.draft(
                                request.toBuilder()
                                        .setProof(node.lease().proof())
                                        .build(),
                                limit))
                .flatMap(reply -> read(seed, reply))
                .onErrorResume(error -> !(error instanceof StartRefusedException), error -> notNow(seed, error));
    }

    /**
     * A member that lags may still refuse this node for what it was before. So a refusal counts once it was repeated, and nobody has
     * taken the request meanwhile.
     */
    private Mono<Long> roundEnds() {
        StartRefusedException refused = refusal;
        refusedRounds = refused == null || taken ? 0 : refusedRounds + 1;
        refusal = null;
        taken = false;
        return refused != null && refusedRounds >= REFUSED_ROUNDS ? Mono.error(refused) : Mono.delay(PAUSE, timers);
    }

    private Mono<Boolean> read(String seed, ForwardReply reply) {
        if (reply.getOutcome() == ForwardReply.Outcome.APPLIED) {
            LOG.info("{} was let into the group", settings.logPrefix());
            return Mono.just(true);
        }
        if (reply.getOutcome() != ForwardReply.Outcome.REJECTED) {
            taken |= !seed.equals(settings.self().address()); // where all are seeds it asks itself, too
            return Mono.error(new IllegalStateException(reply.getReason()));
        }
        MembershipRefusal why = ForwardingProtocol.rejected(reply).membership();
        StartRefusedException refused = RefusalsByPeers.ending(kind(why), reply.getReason(), node, directory);
        boolean passes = why == MembershipRefusal.UNREACHABLE || why == MembershipRefusal.QUORUM_AT_RISK;
        if (!passes) {
            return Mono.error(refused);
        }
        refusal = refused;
        return Mono.error(new IllegalStateException(reply.getReason()));
    }

    private static Kind kind(@Nullable MembershipRefusal refusal) {
        if (refusal == MembershipRefusal.ID_USED) {
            return Kind.WIPED; // no restart helps before somebody has it replaced, or added again
        }
        return refusal == MembershipRefusal.UNREACHABLE ? Kind.ADDRESS : Kind.NOT_LET_IN;
    }

    private Mono<Boolean> notNow(String seed, Throwable error) {
        Refusal verdict = error instanceof NotSentException notSent ? notSent.refusal() : null;
        boolean counts = verdict != null
                && verdict.verdict() != Verdict.NOT_ADDRESSEE
                && !verdict.isNotYet()
                && !verdict.isUnfounded();
        if (verdict != null && counts) {
            refusal = RefusalsByPeers.ending(RefusalsByPeers.kind(verdict), verdict.reason(), node, directory);
        }
        String reason = seed + ": " + error.getMessage();
        // In a healthy start, too, a seed may be unconnected for a moment, have no verdict or no leader yet, or lag.
        boolean isTrouble = refusedRounds > 1
                || node.nanoTime() - begunNanos
                        >= settings.config().requestTimeout().toNanos();
        // Several seeds may refuse in turn, each for a reason of its own.
        if (isTrouble && !reason.equals(warned.put(seed, reason))) {
            LOG.warn("{} is not let in yet by {}", settings.logPrefix(), reason);
        } else if (!isTrouble && !reason.equals(reasons.put(seed, reason))) {
            LOG.info("{} is not let in yet by {}", settings.logPrefix(), reason);
        }
        lastReason = reason;
        return Mono.empty();
    }
}
