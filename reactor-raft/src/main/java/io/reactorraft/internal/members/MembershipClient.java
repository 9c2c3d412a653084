package io.reactorraft.internal.members;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.internal.proposal.ForwardingProtocol;
import io.reactorraft.internal.request.PeerCalls;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.spi.Transport.Refusal;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Shows the members as this node knows them, and forwards requests for changes to the leader, in one hop. If a leader
 * is lost meanwhile the next one is asked, since a repeated request does no harm. Any thread.
 */
final class MembershipClient implements Membership {
    private final NodeContext node;
    private final NodeSettings settings;
    private final MemberDirectory directory;
    private final LeadershipBroadcaster broadcaster;
    private final PeerWatch peers;
    private final LocalLeader here;

    /** This node, which may be the leader. */
    @FunctionalInterface
    interface LocalLeader {
        Mono<Void> changeMembers(MemberRequest request, long limitNanos);
    }

    MembershipClient(
            NodeContext node,
            MemberDirectory directory,
            LeadershipBroadcaster broadcaster,
            PeerWatch peers,
            LocalLeader here) {
        this.node = node;
        this.settings = node.settings();
        this.directory = directory;
        this.broadcaster = broadcaster;
        this.peers = peers;
        this.here = here;
    }

    @Override
    public List<Member> members() {
        return directory.all();
    }

    @Override
    public Flux<List<Peer>> peers() {
        return peers.peers();
    }

    // ------------------------------------------------------------------------------------------------------ requests

    @Override
    public Mono<List<Member>> add(Member member) {
        return askFromNowOn(MemberRequest.Kind.ADD, List.of(MemberProtos.toProto(member)));
    }

    @Override
    public Mono<List<Member>> promote(String id) {
        return askFromNowOn(MemberRequest.Kind.PROMOTE, List.of(named(id, ByteString.EMPTY)));
    }

    @Override
    public Mono<List<Member>> reconcile(Collection<Member> target) {
        return askFromNowOn(
                MemberRequest.Kind.RECONCILE,
                target.stream().map(MemberProtos::toProto).toList());
    }

    /** The disk that is to go is the one that is known at the first request. One that comes later is to stay. */
    @Override
    public Mono<List<Member>> remove(String id) {
        return Mono.defer(() -> ask(about(MemberRequest.Kind.REMOVE, named(id, known(id)))))
                .flatMap(members ->
                        members.stream().noneMatch(member -> member.id().equals(id))
                                ? Mono.just(members)
                                : Mono.error(MembershipChanges.overtaken())); // it is there with another disk
    }

    @Override
    public Mono<List<Member>> remove(String id, String dataId) {
        MemberRequest.Builder request = about(MemberRequest.Kind.REMOVE, named(id, parsed(dataId)));
        return ask(request.setAgain(true)); // a caller that names the disk may have asked before
    }

    @Override
    public Mono<List<Member>> replace(String id) {
        return Mono.defer(() ->
                ask(about(MemberRequest.Kind.REPLACE, named(id, known(id))).setLookedUp(true)));
    }

    @Override
    public Mono<List<Member>> replace(String id, String dataId) {
        return ask(about(MemberRequest.Kind.REPLACE, named(id, parsed(dataId))));
    }

    @Override
    public String dataId(String id) {
        return HexFormat.of().formatHex(known(id).toByteArray());
    }

    @Override
    public String historyId() {
        return HexFormat.of().formatHex(directory.roster().founding().toByteArray());
    }

    @Override
    public long generation() {
        return directory.roster().generation();
    }

    private static ByteString parsed(String dataId) {
        try {
            return ByteString.copyFrom(HexFormat.of().parseHex(dataId));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "a data id is hexadecimal, and this is not: '" + dataId + "'", malformed);
        }
    }

    private ByteString known(String id) {
        io.reactorraft.proto.Member known = directory.roster().members().get(id);
        return known == null ? ByteString.EMPTY : known.getDataId();
    }

    private static io.reactorraft.proto.Member named(String id, ByteString dataId) {
        if (id.isBlank()) {
            throw new IllegalArgumentException("a member has an id: this one is empty");
        }
        return io.reactorraft.proto.Member.newBuilder()
                .setId(id)
                .setDataId(dataId)
                .build();
    }

    private static MemberRequest.Builder about(MemberRequest.Kind kind, io.reactorraft.proto.Member member) {
        return MemberRequest.newBuilder().setKind(kind).addMembers(member);
    }

    /** Tells the target that is known at the first request, so that a repeated one undoes nothing that others asked for since. */
    private Mono<List<Member>> askFromNowOn(MemberRequest.Kind kind, List<io.reactorraft.proto.Member> members) {
        return Mono.defer(() -> {
            MemberRequest.Builder request =
                    MemberRequest.newBuilder().setKind(kind).addAllMembers(members);
            members.forEach(this::checkAddress);
            MemberList before = directory.roster().target();
            if (before != null) {
                request.setTargetBefore(before);
            } else if (kind != MemberRequest.Kind.RECONCILE) { // of which all versions take it that there was none
                request.setTargetBefore(MemberList.getDefaultInstance());
            }
            return ask(request);
        });
    }

    /**
     * Refuses a new address that can never work. An address that the group already has for the member passes, since releases up to 0.6
     * stored such addresses, and a request that repeats one must still be able to change something else.
     */
    private void checkAddress(io.reactorraft.proto.Member asked) {
        Roster roster = directory.roster();
        MemberList target = Objects.requireNonNullElse(roster.target(), MemberList.getDefaultInstance());
        for (String address : asked.getAddressesList()) {
            String objection = node.services().transport().dialsHosts() ? HostPort.objectionToDialling(address) : null;
            if (objection != null
                    && Stream.concat(roster.all().stream(), target.getMembersList().stream())
                            .noneMatch(known -> known.getId().equals(asked.getId())
                                    && known.getAddressesList().contains(address))) {
                throw RaftException.Rejected.membership(
                        MembershipRefusal.REFUSED,
                        "the address of member '" + asked.getId() + "' must be host:port, got '" + address + "': "
                                + objection);
            }
        }
    }

    private Mono<List<Member>> ask(MemberRequest.Builder draft) {
        if (settings.policy().choosesVoters()) {
            return Mono.error(JoinAndLeaveRequests::byHand);
        }
        MemberRequest request = draft.build();
        return node.lifecycle().whileRunning(() -> untilAnswered(request)).publishOn(node.signals());
    }

    private Mono<List<Member>> untilAnswered(MemberRequest request) {
        Attempts attempts = new Attempts(request);
        return Mono.defer(() -> passOn(attempts.request(), attempts.leftNanos()))
                .retryWhen(Retry.from(failed -> failed.concatMap(each -> attempts.next(each.failure()))))
                .onErrorResume(
                        RaftException.OutcomeUnknown.class,
                        unknown -> isOwnRemoval(request) ? Mono.just(members()) : Mono.error(unknown));
    }

    /** This node ends because of its removal, before somebody can tell it that the removal is done. */
    private boolean isOwnRemoval(MemberRequest request) {
        return request.getKind() == MemberRequest.Kind.REMOVE
                && request.getMembers(0).getId().equals(settings.id())
                && directory.roster().removed().containsKey(settings.id());
    }

    /** One request, asked of one leader after the other until its time is over. */
    private final class Attempts {
        private static final int PAUSES_PER_TIMEOUT = 5;

        private final long begunNanos = node.nanoTime();
        private final Duration pause = node.config().electionTimeout().dividedBy(PAUSES_PER_TIMEOUT);
        private final MemberRequest request;
        private RaftException.@Nullable OutcomeUnknown unknown;

        Attempts(MemberRequest request) {
            this.request = request;
        }

        long leftNanos() {
            return Math.max(1, node.config().requestTimeout().toNanos() - passedNanos());
        }

        private long passedNanos() {
            return node.nanoTime() - begunNanos;
        }

        /** Says if an earlier attempt may have been carried out. */
        MemberRequest request() {
            return unknown == null
                    ? request
                    : request.toBuilder().setAgain(true).build();
        }

        /** If no disk is named, a disk that has come meanwhile would go. */
        private boolean isRepeatable() {
            return switch (request.getKind()) {
                case REPLACE, REMOVE -> !request.getMembers(0).getDataId().isEmpty();
                default -> true;
            };
        }

        /** Emits when to ask again. An error is the answer; a refusal says nothing of an earlier attempt that may have been carried out. */
        Mono<Long> next(Throwable failure) {
            if (failure instanceof RaftException.OutcomeUnknown unsure) {
                unknown = unsure;
            }
            boolean withoutLeader = failure instanceof RaftException.NotLeader
                    && passedNanos() < 2 * node.config().electionTimeout().toNanos();
            boolean again = unknown == null
                    ? withoutLeader
                    : isRepeatable() && !unknown.isOvertaken() && failure instanceof RaftException;
            return again && leftNanos() > pause.toNanos() && node.lifecycle().refusal() == null
                    ? Mono.delay(pause, node.threads().timers())
                    : Mono.error(unknown == null ? failure : unknown);
        }
    }

    // ------------------------------------------------------------------------------------------------ to the leader

    /** Hands the request to the leader, or to this node if it knows no other one. */
    Mono<List<Member>> passOn(MemberRequest request, long limitNanos) {
        String leaderId = broadcaster.latest().leaderId();
        Member leader = leaderId == null ? null : directory.find(leaderId);
        return leader == null || leader.id().equals(settings.id())
                ? here.changeMembers(request, limitNanos).then(Mono.fromSupplier(this::members))
                : ask(leader, request, Duration.ofNanos(limitNanos));
    }

    static ForwardRequest.Builder draft(MemberRequest request, Duration limit) {
        return ForwardRequest.newBuilder().setTimeoutMillis(limit.toMillis()).setMembers(request);
    }

    private Mono<List<Member>> ask(Member leader, MemberRequest request, Duration limit) {
        return ForwardingProtocol.askLeader(
                        node, directory, leader, draft(request, limit), "the change may still be made: ask again")
                .map(reply -> reply.getMembers().getMembersList().stream()
                        .map(MemberProtos::toApi)
                        .toList());
    }

    // ------------------------------------------------------------------------------------------------- as the leader

    /** Calls a node back that asks to join: a member that nobody reaches helps nobody. */
    Mono<Void> callBack(MemberRequest request) {
        if (request.getKind() != MemberRequest.Kind.JOIN) {
            return Mono.empty();
        }
        if (!broadcaster.latest().leading()) {
            return Mono.error(new RaftException.NotLeader(settings.id() + " does not lead", null));
        }
        io.reactorraft.proto.Member asking = request.getMembers(0);
        boolean isLeader = asking.getId().equals(settings.id()); // its followers reach it
        if (isLeader || isKnownAsItIs(asking) || takesOverAnAddress(asking)) {
            return Mono.empty();
        }
        return PeerCalls.ping(node, asking.getAddresses(0))
                .onErrorMap(error -> notReached(asking, error))
                .flatMap(reply -> checkWhoAnswers(reply, asking));
    }

    /** The transport would take the call for one to the former owner of the address. */
    private boolean takesOverAnAddress(io.reactorraft.proto.Member asking) {
        return settings.policy().leavesAtStop()
                && JoinAndLeaveRequests.ownerOfAddress(directory.roster(), asking) != null;
    }

    /** A first member that missed the first entry asks for what it has. */
    private boolean isKnownAsItIs(io.reactorraft.proto.Member asking) {
        io.reactorraft.proto.Member known = directory.roster().members().get(asking.getId());
        return known != null
                && known.getDataId().equals(asking.getDataId())
                && known.getAddressesList().equals(asking.getAddressesList());
    }

    /** It has to be the member that asks, with the same disk. */
    private static Mono<Void> checkWhoAnswers(ForwardReply reply, io.reactorraft.proto.Member asking) {
        io.reactorraft.proto.Member said = reply.getMembers().getMembers(0);
        if (!said.getId().equals(asking.getId())) {
            return Mono.error(unreachable(asking, "'" + said.getId() + "' answers there"));
        }
        return said.getDataId().equals(asking.getDataId())
                ? Mono.empty()
                : Mono.error(unreachable(asking, "another process of that id answers there, with another disk"));
    }

    /** A node that joins with an old log may take its leader for a stranger until it has read more. It is to ask again. */
    private RaftException notReached(io.reactorraft.proto.Member asking, Throwable error) {
        Refusal refusal = error instanceof NotSentException notSent ? notSent.refusal() : null;
        boolean passes = refusal != null
                && switch (refusal.verdict()) {
                    case NOT_YET, REMOVED, WIPED -> true;
                    default -> false;
                };
        return passes
                ? new RaftException.Overloaded(
                        "'" + asking.getId() + "' answers at " + asking.getAddresses(0)
                                + ", and does not accept the leader yet: " + error.getMessage(),
                        node.config().electionTimeout())
                : unreachable(asking, String.valueOf(error.getMessage()));
    }

    private static RaftException unreachable(io.reactorraft.proto.Member asking, String why) {
        return RaftException.Rejected.membership(
                MembershipRefusal.UNREACHABLE,
                "'" + asking.getId() + "' does not answer at " + asking.getAddresses(0) + ": " + why);
    }
}
