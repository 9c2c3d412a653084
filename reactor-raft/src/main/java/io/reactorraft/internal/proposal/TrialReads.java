package io.reactorraft.internal.proposal;

import io.reactorraft.Member;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.proposal.PeerPrograms.Contact;
import io.reactorraft.internal.proposal.PeerPrograms.Release;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Misreading;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.PayloadList;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Has one member of each other release read commands ({@link CommandReader}). A member whose release is not known is first asked for it
 * with a ping, which every release of this library answers. A request gets a bounded wait. If it fails, the other members of that
 * release are asked. A member that still answers a ping is only busy, so the commands are refused unless one of those reads them. Any
 * other member, and one that has halted, is passed over until it answers again.
 *
 * <p><b>Threads.</b> The loop calls. Answers come on the threads of the transport and of the timers.
 */
final class TrialReads {
    private static final Logger LOG = LoggerFactory.getLogger(TrialReads.class);

    /** Rounds of requests for the same commands: the pings, one member of each release, and the other members of a silent one's release. */
    static final int MAX_READ_ROUNDS = 3;

    /**
     * What a member cannot read of a command.
     *
     * @param command its place in the list
     * @param failure why the member has not read it, as the end of a sentence; empty: it only drops properties
     */
    record Finding(int command, String memberId, Release release, String failure, List<String> dropped) {}

    private final NodeContext node;
    private final MemberDirectory members;
    private final PeerPrograms programs;
    private long probedNanos;

    TrialReads(NodeContext node, MemberDirectory members, PeerPrograms programs) {
        this.node = node;
        this.members = members;
        this.programs = programs;
        this.probedNanos = node.nanoTime();
    }

    /** Emits what other releases cannot read of these drafts. */
    Mono<List<Finding>> read(List<Payload> drafts) {
        Trial trial = new Trial(drafts);
        return Flux.range(0, MAX_READ_ROUNDS)
                .concatMap(round -> Flux.merge(trial.requests()))
                .collectList()
                .map(trial::withUnread);
    }

    /**
     * Once a tick: asks in the background for unknown releases, so that no proposal has to, and whether silent members answer again. A
     * member that reconnects shakes hands instead.
     */
    void tick(long nowNanos) {
        boolean isDue =
                nowNanos - probedNanos >= node.config().electionTimeout().toNanos();
        for (Contact contact : programs.unsettled()) {
            if (contact.isSilent() ? isDue && !isUnreachable(contact) : contact.takeFirstPing()) {
                ping(contact).subscribe();
            }
        }
        if (isDue) {
            probedNanos = nowNanos;
        }
    }

    private boolean isUnreachable(Contact contact) {
        return statusOf(contact).anyMatch(peer -> !peer.reachable());
    }

    private Stream<PeerStatus> statusOf(Contact contact) {
        return node.peerStatuses().stream().filter(peer -> peer.peerId().equals(contact.id));
    }

    /** How long one request may take. All rounds together leave a proposal some of its time. */
    private Duration patience() {
        Duration share = node.config().requestTimeout().dividedBy(MAX_READ_ROUNDS + 1);
        Duration election = node.config().electionTimeout();
        return share.compareTo(election) < 0 ? share : election;
    }

    /** Learns the member's release, or passes the member over. Never fails. It is not sent again once another ping has done the job. */
    private Mono<Void> ping(Contact contact) {
        return call(contact, ForwardRequest.newBuilder().setPing(true), contact::isUnsettled)
                .timeout(patience(), node.threads().timers())
                .doOnNext(reply -> heard(contact, reply))
                .doOnError(failure -> passOver(contact, reason(failure)))
                .onErrorComplete()
                .then();
    }

    /**
     * Emits the answer, or nothing if the member is passed over. Fails if it is busy. The ping that decides this goes out within the same
     * wait, so that a frozen member costs only one.
     */
    private Mono<ForwardReply> ask(Contact contact, List<Payload> commands) {
        AtomicReference<@Nullable ForwardReply> pong = new AtomicReference<>();
        Mono<Void> ping = call(contact, ForwardRequest.newBuilder().setPing(true), () -> true)
                .doOnNext(pong::set)
                .onErrorComplete()
                .then();
        Mono<ForwardReply> answer = call(
                        contact,
                        ForwardRequest.newBuilder()
                                .setTryReading(PayloadList.newBuilder().addAllPayloads(commands)),
                        () -> true)
                .flatMap(reply -> switch (reply.getOutcome()) {
                    case APPLIED, REJECTED -> Mono.just(reply);
                    default -> Mono.<ForwardReply>error(new IllegalStateException(reply.getReason()));
                })
                .onErrorResume(failure -> ping.then(Mono.error(failure)));
        Mono<ForwardReply> latePing = Mono.delay(
                        patience().dividedBy(2), node.threads().timers())
                .then(ping)
                .then(Mono.never());
        return Mono.firstWithSignal(answer, latePing)
                .timeout(patience(), node.threads().timers())
                .filter(reply -> heard(contact, reply))
                .onErrorResume(failure -> {
                    ForwardReply alive = pong.get();
                    if (alive == null) {
                        passOver(contact, reason(failure));
                    }
                    return alive != null && heard(contact, alive) ? Mono.error(failure) : Mono.empty();
                });
    }

    private Mono<ForwardReply> call(Contact contact, ForwardRequest.Builder request, BooleanSupplier isNeeded) {
        ForwardRequest built = request.build();
        return Mono.defer(() -> {
                    Member member = members.find(contact.id);
                    return member == null || !isNeeded.getAsBoolean()
                            ? Mono.<ForwardReply>empty()
                            : PeerCalls.ask(node, member.address(), built.toBuilder());
                })
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, node.config().heartbeatInterval())
                        .scheduler(node.threads().timers())
                        .filter(failure -> isWorthRetrying(contact, failure)));
    }

    /**
     * The member has no verdict on this node yet, or the first dial is under way. Both are usual right after a start. Or the connection
     * stands, and has no room for the request.
     */
    private boolean isWorthRetrying(Contact contact, Throwable failure) {
        if (!(failure instanceof Transport.NotSentException notSent)) {
            return false;
        }
        Transport.Refusal refusal = notSent.refusal();
        return refusal != null
                ? refusal.isNotYet()
                : statusOf(contact)
                        .anyMatch(
                                peer -> peer.reachable() || (peer.lastFailure() == null && contact.release() == null));
    }

    private String reason(Throwable failure) {
        return failure instanceof TimeoutException
                ? "no answer came within " + patience().toMillis() + " ms"
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    /** Takes in what the answer says of the member. Returns whether the answer counts. */
    private boolean heard(Contact contact, ForwardReply reply) {
        if (reply.getOutcome() != ForwardReply.Outcome.APPLIED) {
            passOver(contact, reply.getReason());
        } else if (reply.getMembers().getMembersList().stream()
                .noneMatch(self -> self.getId().equals(contact.id))) {
            passOver(contact, "another node answers at its address");
        } else if (reply.getBeginning().getWaits()) {
            passOver(contact, "it has found no group yet");
        } else if (reply.getProgram().getHaltedIndex() > 0) {
            passOver(contact, "it has halted");
        } else {
            contact.answered(Release.of(reply.getProgram()));
            return true;
        }
        return false;
    }

    private void passOver(Contact contact, String why) {
        if (!contact.isSilent()) {
            LOG.info(
                    "{} proposes commands without having {} read them first, until that member answers again: {}",
                    node.settings().logPrefix(),
                    contact.id,
                    why);
        }
        contact.failed();
    }

    /** The requests for one list of drafts. */
    private final class Trial {
        private final List<Payload> drafts;
        private final Set<Release> asked = new HashSet<>();
        private final Set<Release> haveRead = ConcurrentHashMap.newKeySet();
        private final Queue<Finding> busy = new ConcurrentLinkedQueue<>();

        Trial(List<Payload> drafts) {
            this.drafts = drafts;
        }

        /** Adds the commands that a busy member has not read, and no other member of its release either. */
        List<Finding> withUnread(List<Finding> found) {
            return Stream.concat(found.stream(), busy.stream().filter(each -> !haveRead.contains(each.release())))
                    .toList();
        }

        /** The requests of the next round. Members that have come meanwhile are among them. */
        List<Flux<Finding>> requests() {
            List<Contact> others = new ArrayList<>(programs.others());
            Collections.rotate(others, node.settings().id().hashCode()); // so that not all members ask the same one
            Set<Release> askedBefore = Set.copyOf(asked);
            List<Flux<Finding>> requests = new ArrayList<>();
            for (Contact other : others) {
                Release release = other.release();
                if (other.isSilent()
                        || busy.stream().anyMatch(each -> each.memberId().equals(other.id))) {
                    continue;
                }
                if (release == null) {
                    requests.add(ping(other).thenMany(Flux.empty()));
                } else if (!haveRead.contains(release) && (asked.add(release) || askedBefore.contains(release))) {
                    requests.add(read(other, release));
                }
            }
            return requests;
        }

        private Flux<Finding> read(Contact reader, Release release) {
            List<Integer> places = IntStream.range(0, drafts.size())
                    .filter(i -> EntryApplication.isCommand(drafts.get(i))
                            && programs.differs(release, drafts.get(i).getPart()))
                    .boxed()
                    .toList();
            if (places.isEmpty()) {
                haveRead.add(release);
                return Flux.empty();
            }
            return ask(reader, places.stream().map(drafts::get).toList())
                    .flatMapIterable(reply -> {
                        Release answering = Release.of(reply.getProgram()); // it may have been restarted
                        haveRead.add(answering);
                        List<Finding> found = new ArrayList<>();
                        for (Misreading each : reply.getMisreadingsList()) {
                            found.add(new Finding(
                                    places.get(each.getCommand()),
                                    reader.id,
                                    answering,
                                    each.getFailure().isEmpty()
                                            ? ""
                                            : "cannot read the command: " + each.getFailure()
                                                    + ". Try again once all members run the same release",
                                    each.getDroppedList()));
                        }
                        return found;
                    })
                    .onErrorResume(failure -> {
                        if (release.equals(
                                reader.release())) { // else it was restarted, and the next round asks it again
                            String why = "has not read the command: " + reason(failure) + ". Try again shortly";
                            places.forEach(place -> busy.add(new Finding(place, reader.id, release, why, List.of())));
                        }
                        return Flux.empty();
                    });
        }
    }
}
