package io.reactorraft.internal.members;

import io.reactorraft.RaftException;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.proposal.ForwardingProtocol;
import io.reactorraft.internal.request.PeerCalls;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.spi.internal.HostPort;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Updates this member's address in the log to the address with which the member was started. A member that comes back
 * elsewhere asks the leader for that, as it once asked to be let in. Once both agree it asks no more: a later request
 * that moves the member is in the right.
 *
 * <p>The group may have a leader by then that this member has never heard of, and that looks for it at the old address. So a member
 * without a leader asks the others in turn, and they pass the request on.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class AddressUpdate {
    private static final Logger LOG = LoggerFactory.getLogger(AddressUpdate.class);

    /** After so many refusals the log stays as it is: the member may have been started with an old flag. */
    static final int MAX_REFUSALS = 10;

    /** Between two questions, in election timeouts. */
    private static final int PAUSE_TIMEOUTS = 2;

    /** So many election timeouts without a leader, and it may be that the leader does not find this member. */
    private static final int LOST_TIMEOUTS = 3;

    private final NodeContext node;
    private final MemberDirectory directory;
    private final MembershipClient client;
    private final AtomicInteger refusals = new AtomicInteger();
    private Disposable question = Disposables.disposed();
    private volatile String lastReason = "";
    private volatile @Nullable Throwable refusalWhileLost;
    private boolean agreed;
    private int ticksWithoutLeader;
    private int asked;

    AddressUpdate(NodeContext node, MemberDirectory directory, MembershipClient client) {
        this.node = node;
        this.directory = directory;
        this.client = client;
        // A member that has data starts with an address that can never work. The log must not lose its former address
        // for that.
        this.agreed = node.services().transport().dialsHosts()
                && HostPort.objectionTo(node.settings().self().address()) != null;
    }

    /** Whether this member asks no more. */
    boolean isAgreed() {
        return agreed;
    }

    /** Once a tick. */
    void tick(RawNode core) {
        ticksWithoutLeader = core.leaderId().isEmpty() ? ticksWithoutLeader + 1 : 0;
        boolean isLost = ticksWithoutLeader > LOST_TIMEOUTS * Ticker.electionTicks(node.config());
        judgeRefusal(isLost);
        boolean knowsTheLatest = !core.leaderId().isEmpty() && core.appliedIndex() == core.commitIndex();
        Member known = directory.roster().members().get(node.settings().id());
        if (agreed
                || !(isLost || knowsTheLatest)
                || known == null
                || !known.getDataId().equals(directory.ownDataId())) {
            return;
        }
        Member self = MemberProtos.toProto(node.settings().self());
        boolean isNoted = known.getAddressesList().equals(self.getAddressesList());
        boolean isFinal = !directory.roster().isUnderWay(); // a change that fails takes its addresses back
        agreed = knowsTheLatest && ((isNoted && isFinal) || refusals.get() >= MAX_REFUSALS);
        if (!agreed && (isLost || !isNoted) && question.isDisposed()) {
            MemberRequest request = MemberRequest.newBuilder()
                    .setKind(MemberRequest.Kind.JOIN)
                    .addMembers(self.toBuilder().setLearner(known.getLearner()).setDataId(known.getDataId()))
                    .setLost(isLost)
                    .build();
            question = pause(
                    isLost
                            ? askAnother(request).doOnError(refused -> refusalWhileLost = refused)
                            : askLeader(request).doOnError(this::warn));
        }
    }

    /** A member that was only late hears its leader during the pause. The leader has then taken it for a copy, and no warning is due. */
    private void judgeRefusal(boolean isLost) {
        Throwable refused = refusalWhileLost;
        if (refused != null && question.isDisposed()) {
            refusalWhileLost = null;
            if (isLost) {
                warn(refused);
            }
        }
    }

    private Mono<?> askLeader(MemberRequest request) {
        return client.passOn(
                        request.toBuilder().setRelayed(true).build(),
                        node.config().requestTimeout().toNanos())
                .doOnError(RaftException.Rejected.class, refused -> refusals.incrementAndGet());
    }

    /** Each at each of its addresses, one at a time. */
    private Mono<?> askAnother(MemberRequest request) {
        List<String> places = node.settings().dialled(directory.roster().all()).stream()
                .filter(member -> !member.getId().equals(node.settings().id()))
                .flatMap(member -> member.getAddressesList().stream())
                .toList();
        if (places.isEmpty()) {
            return Mono.empty();
        }
        String place = places.get(asked++ % places.size());
        ForwardRequest.Builder draft =
                MembershipClient.draft(request, node.config().requestTimeout());
        return PeerCalls.ask(node, place, draft)
                .onErrorComplete() // the next one may answer
                .filter(reply -> reply.getOutcome() != ForwardReply.Outcome.APPLIED)
                .flatMap(reply -> Mono.error(ForwardingProtocol.failure(reply, directory)));
    }

    /** The pause before the next question is a part of this one. */
    private Disposable pause(Mono<?> answer) {
        return answer.onErrorComplete()
                .then(Mono.delay(
                        node.config().electionTimeout().multipliedBy(PAUSE_TIMEOUTS),
                        node.threads().timers()))
                .subscribe(over -> {}, never -> {});
    }

    /** Of each reason once in a row: it goes on asking. */
    private void warn(Throwable refused) {
        String reason = String.valueOf(refused.getMessage());
        if (!(refused instanceof RaftException.NotLeader) && !reason.equals(lastReason)) {
            lastReason = reason;
            LOG.warn("{} is not known at its address yet: {}", node.settings().logPrefix(), reason);
        }
    }

    void end() {
        question.dispose();
    }
}
