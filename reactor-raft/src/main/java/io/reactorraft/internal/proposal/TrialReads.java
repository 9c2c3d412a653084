package io.reactorraft.internal.proposal;

import io.reactorraft.Member;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.proposal.PeerPrograms.Contact;
import io.reactorraft.internal.proposal.PeerPrograms.Release;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Misreading;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.PayloadList;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Has one member of each other release read commands ({@link CommandReader}). A member whose release is not known is first asked for it
 * with a ping, which every release of this library answers. A request gets an election timeout. If it fails, the other members of that
 * release are asked, and the member is passed over until it answers again.
 *
 * <p><b>Threads.</b> The loop calls. Answers come on the threads of the transport, of the timers and of the signals.
 */
final class TrialReads {
    private static final Logger LOG = LoggerFactory.getLogger(TrialReads.class);

    /** Rounds of requests for the same commands: the pings, one member of each release, and the other members of a silent one's release. */
    static final int MAX_READ_ROUNDS = 3;

    /**
     * What a member cannot read of a command.
     *
     * @param command its place in the list
     * @param failure of the member's codec; empty: it only drops properties
     */
    record Finding(int command, String memberId, Release release, String failure, List<String> dropped) {}

    private final NodeContext node;
    private final MemberDirectory members;
    private final Machines<?, ?> machines;
    private final PeerPrograms programs;
    private long probedNanos;

    TrialReads(NodeContext node, MemberDirectory members, Machines<?, ?> machines, PeerPrograms programs) {
        this.node = node;
        this.members = members;
        this.machines = machines;
        this.programs = programs;
        this.probedNanos = node.nanoTime();
    }

    /** Emits what other releases cannot read of these drafts. */
    Mono<List<Finding>> read(List<Payload> drafts) {
        Trial trial = new Trial(drafts);
        return Flux.range(0, MAX_READ_ROUNDS)
                .concatMap(round -> Flux.merge(trial.requests()))
                .collectList()
                .flatMap(found -> found.stream().allMatch(each -> each.dropped().isEmpty())
                        ? Mono.just(found)
                        : Mono.just(found).publishOn(node.signals()).map(all -> withoutOwnDrops(all, drafts)));
    }

    /** A codec may write what it never reads, such as a derived property. All members drop that alike. */
    private List<Finding> withoutOwnDrops(List<Finding> found, List<Payload> drafts) {
        List<Finding> left = new ArrayList<>();
        for (Finding each : found) {
            List<String> dropped = new ArrayList<>(each.dropped());
            if (!dropped.isEmpty()) {
                CommandReader.dropped(machines, drafts.get(each.command())).forEach(dropped::remove);
            }
            if (!dropped.isEmpty() || !each.failure().isEmpty()) {
                left.add(new Finding(each.command(), each.memberId(), each.release(), each.failure(), dropped));
            }
        }
        return left;
    }

    /** Once a tick: asks silent members in the background whether they answer again. A member that reconnects shakes hands instead. */
    void tick(long nowNanos) {
        List<Contact> silent = programs.silent();
        if (silent.isEmpty()
                || nowNanos - probedNanos < node.config().electionTimeout().toNanos()) {
            return;
        }
        probedNanos = nowNanos;
        Set<String> unreachable = node.services().transport().status(node.groupId()).stream()
                .filter(peer -> !peer.reachable())
                .map(PeerStatus::peerId)
                .collect(Collectors.toSet());
        silent.stream()
                .filter(member -> !unreachable.contains(member.id))
                .forEach(member -> ask(member, List.of()).subscribe());
    }

    /** Emits the answer, or nothing if there is none. Never fails. A member of an unknown release gets a ping instead of the commands. */
    private Mono<ForwardReply> ask(Contact contact, List<Payload> commands) {
        Member member = members.find(contact.id);
        if (member == null) {
            return Mono.empty();
        }
        Release release = contact.release();
        boolean reads = release != null && !release.equals(Release.NOT_TO_BE_ASKED);
        ForwardRequest.Builder request = reads
                ? ForwardRequest.newBuilder()
                        .setTryReading(PayloadList.newBuilder().addAllPayloads(commands))
                : ForwardRequest.newBuilder().setPing(true);
        return Mono.defer(() -> PeerCalls.ask(node, member.address(), request))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, node.config().heartbeatInterval())
                        .scheduler(node.threads().timers())
                        .filter(TrialReads::isNotYet))
                .timeout(node.config().electionTimeout(), node.threads().timers())
                .filter(reply -> heard(contact, reply, reads))
                .onErrorResume(failure -> {
                    passOver(
                            contact,
                            failure instanceof TimeoutException
                                    ? "no answer came within an election timeout"
                                    : failure.toString());
                    return Mono.empty();
                });
    }

    /** The member runs, and has no verdict on this node yet. That is usual right after either of them has started. */
    private static boolean isNotYet(Throwable failure) {
        Transport.Refusal refusal = failure instanceof Transport.NotSentException notSent ? notSent.refusal() : null;
        return refusal != null && refusal.isNotYet();
    }

    /** Takes in what the answer says of the member. Returns whether the member has read the commands. */
    private boolean heard(Contact contact, ForwardReply reply, boolean reads) {
        if (reads && reply.getOutcome() == ForwardReply.Outcome.REJECTED) {
            contact.answered(
                    null); // it was restarted with release 0.6 or an earlier one, and its handshake is still to come
        } else if (reply.getOutcome() != ForwardReply.Outcome.APPLIED) {
            passOver(contact, reply.getReason());
        } else if (reply.getMembers().getMembersList().stream()
                .noneMatch(self -> self.getId().equals(contact.id))) {
            passOver(contact, "another node answers at its address");
        } else if (reply.getBeginning().getWaits()) {
            passOver(contact, "it has found no group yet");
        } else {
            contact.answered(Release.of(reply.getProgram()));
            return reads;
        }
        return false;
    }

    private void passOver(Contact contact, String why) {
        if (!contact.isSilent() && contact.release() != null) {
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

        Trial(List<Payload> drafts) {
            this.drafts = drafts;
        }

        /** The requests of the next round. Members that have come meanwhile are among them. */
        List<Flux<Finding>> requests() {
            List<Contact> others = new ArrayList<>(programs.others());
            Collections.rotate(others, node.settings().id().hashCode()); // so that not all members ask the same one
            Set<Release> askedBefore = Set.copyOf(asked);
            List<Flux<Finding>> requests = new ArrayList<>();
            for (Contact other : others) {
                Release release = other.release();
                if (other.isSilent()) {
                    continue;
                }
                if (release == null) {
                    requests.add(ask(other, List.of()).thenMany(Flux.empty()));
                } else if (!haveRead.contains(release) && (asked.add(release) || askedBefore.contains(release))) {
                    requests.add(read(other, release));
                }
            }
            return requests;
        }

        private Flux<Finding> read(Contact reader, Release release) {
            List<Integer> places = IntStream.range(0, drafts.size())
                    .filter(i -> Proposer.isCommand(drafts.get(i))
                            && programs.differs(release, drafts.get(i).getPart()))
                    .boxed()
                    .toList();
            if (places.isEmpty()) {
                haveRead.add(release);
                return Flux.empty();
            }
            return ask(reader, places.stream().map(drafts::get).toList()).flatMapIterable(reply -> {
                Release answering = Release.of(reply.getProgram()); // it may have been restarted
                haveRead.add(answering);
                List<Finding> found = new ArrayList<>();
                for (Misreading each : reply.getMisreadingsList()) {
                    found.add(new Finding(
                            places.get(each.getCommand()),
                            reader.id,
                            answering,
                            each.getFailure(),
                            each.getDroppedList()));
                }
                return found;
            });
        }
    }
}
