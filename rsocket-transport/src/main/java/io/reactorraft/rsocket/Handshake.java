package io.reactorraft.rsocket;

import static io.reactorraft.spi.Transport.Identity.NO_GENERATION;

import io.reactorraft.proto.GroupRefusal;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Refusal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Establishes the identities of both ends of a connection before anything else is sent. The caller identifies itself in the SETUP frame,
 * and requests a verdict: accepted, rejected, or not decided yet. The accepting side checks the caller and identifies itself, and the
 * caller checks that response in turn.
 *
 * <p>The protocol version, release, cluster id and member id are checked for the whole connection. Everything else is checked for each of
 * the caller's groups, and the connection stays open while at least one group is accepted.
 *
 * <p>The verdict needs its own request, because RSocket reports a connection as established before the other side has seen its SETUP frame.
 */
final class Handshake {

    /** The version of the peer protocol. Increase it only for a change that an older peer would misinterpret. */
    static final int PROTOCOL_VERSION = 1;

    private final Identity identity;
    private final Groups groups;

    Handshake(Identity identity, Groups groups) {
        this.identity = identity;
        this.groups = groups;
    }

    /**
     * Builds the handshake message that identifies this member.
     *
     * @param addressee the id of the expected member, or empty to accept any member
     * @param groupId the group to include, or null for all registered groups
     * @param answerer the peer's handshake message, if known. The result then lists the local groups that reject the peer
     */
    Hello hello(String addressee, @Nullable String groupId, @Nullable Introduction answerer) {
        return helloOf(groupId == null ? groups.joined() : Set.of(groupId), addressee, answerer);
    }

    private Hello helloOf(Set<String> speaking, String addressee, @Nullable Introduction answerer) {
        List<Standing> standings = speaking.stream().map(this::standing).toList();
        Hello.Builder hello = Hello.newBuilder()
                .setProtocolVersion(PROTOCOL_VERSION)
                .setClusterId(identity.clusterId())
                .setGeneration(standings.stream()
                        .mapToLong(Standing::getGeneration)
                        .max()
                        .orElse(identity.generation()))
                .setSelf(identity.self().toBuilder().addAllStandings(standings))
                .setBootId(identity.bootId())
                .setAddressee(addressee)
                .setTimeMillis(System.currentTimeMillis())
                .setKnowsRejoin(true); // release 0.8 refuses a peer without it
        if (answerer != null) {
            hello.addAllRefusing(
                    refusing(standings.stream().map(Standing::getGroupId).toList(), answerer));
        }
        return hello.build();
    }

    private Set<String> refusing(Collection<String> speaking, Introduction other) {
        return speaking.stream()
                .filter(groupId -> objectionOf(groupId, other) != null)
                .collect(Collectors.toSet());
    }

    /** Whether another handshake must tell the peer which local groups now reject it. */
    boolean isToBeGreetedAgain(Result last) {
        return !refusing(last.sent().groups(), last.answerer())
                .equals(last.sent().refusing());
    }

    /** Whether a local group has started or rejoined since this handshake was sent. */
    boolean isOutdated(Result last) {
        Set<String> told = last.sent().groups();
        return groups.joined().stream()
                .anyMatch(groupId -> !told.contains(groupId)
                        || !last.ownDataIds().get(groupId).equals(groups.dataId(groupId)));
    }

    /**
     * Whether the handshake already described the group as it has run since its last start. A node that was still searching for its group
     * had no role and could not show which group it belongs to, so the peer must check it again.
     */
    boolean hasTold(Result last, String groupId) {
        Standing told = last.sent().standing(groupId);
        if (told == null || told.getRunId().isEmpty() || groups.find(groupId) == null) {
            return false;
        }
        Standing now = standing(groupId);
        return told.getRunId().equals(now.getRunId())
                && told.getDataId().equals(now.getDataId())
                && told.getGeneration() == now.getGeneration()
                && told.getRole().isEmpty() == now.getRole().isEmpty();
    }

    /** Decides whether to accept an inbound caller, and builds the response. */
    HelloReply judge(Introduction introduction, Purpose purpose) {
        Hello caller = introduction.hello();
        HelloReply.Builder reply = HelloReply.newBuilder()
                .setHello(helloOf(
                        answering(introduction, purpose), caller.getSelf().getId(), null));
        String self = identity.self().getId();
        Refusal refusal = refusalOfStranger(caller, caller.getAddressee(), self);
        if (refusal == null && caller.getSelf().getId().equals(self)) {
            refusal = new Refusal(Verdict.NOT_ADDRESSEE, "'" + self + "' is the id of the member that answers, too");
        }
        if (refusal == null) {
            Set<String> concerned = concerned(introduction);
            Map<String, Refusal> refusals = new TreeMap<>();
            for (String groupId : concerned) {
                Refusal one = refusalOf(groupId, introduction);
                if (one != null) {
                    refusals.put(groupId, one);
                }
            }
            refusals.forEach((groupId, one) -> reply.addRefusals(GroupRefusal.newBuilder()
                    .setGroupId(groupId)
                    .setVerdict(one.verdict())
                    .setReason(one.reason())
                    .setKnownIndex(one.knownIndex())));
            refusal = concerned.isEmpty()
                    ? new Refusal(Verdict.NOT_YET, "whoever answers is still starting")
                    : refusals.size() < concerned.size() ? null : mildest(refusals.values());
        }
        return refusal == null
                ? reply.setVerdict(Verdict.WELCOME).build()
                : reply.setVerdict(refusal.verdict())
                        .setReason(refusal.reason())
                        .setKnownIndex(refusal.knownIndex())
                        .build();
    }

    /**
     * Returns the local groups to describe in the response. A connection for a request or a snapshot needs only the connecting peer's
     * groups.
     */
    private Set<String> answering(Introduction caller, Purpose purpose) {
        Set<String> named = caller.groups();
        boolean needsNoOthers = purpose != Purpose.MESSAGES
                && !named.isEmpty()
                && groups.joined().containsAll(named);
        return needsNoOthers ? named : groups.joined();
    }

    /** Returns the groups of which at least one must accept the connecting peer, or be undecided, for its connection to stay open. */
    Set<String> concerned(Introduction caller) {
        return caller.groups().isEmpty() ? groups.joined() : caller.groups();
    }

    /**
     * Combines the rejections of several groups into the least harmful one, which is the verdict for the whole connection. The known log
     * index is capped at 1, because the caller cannot tell which group's log it refers to.
     */
    private static Refusal mildest(Collection<Refusal> refusals) {
        Refusal first = refusals.iterator().next();
        if (refusals.size() == 1) {
            return first;
        }
        Refusal mildest = refusals.stream()
                .filter(Refusal::isNotYet)
                .findFirst()
                .or(() -> refusals.stream()
                        .filter(each -> each.verdict() == Verdict.OTHER_GROUP)
                        .findFirst())
                .orElse(first);
        return new Refusal(mildest.verdict(), mildest.reason(), Math.min(1, mildest.knownIndex()));
    }

    /** Returns why the local group rejects the peer, or null if it accepts the peer. */
    @Nullable
    Refusal refusalOf(String groupId, Introduction other) {
        Refusal earlier = refusalOfEarlier(groupId, other);
        return earlier != null ? earlier : groups.judge(groupId, other.shownTo(groupId));
    }

    /** Like {@link #refusalOf}, but returns null for a group that only sends a request and is not running here. */
    private @Nullable Refusal objectionOf(String groupId, Introduction answerer) {
        return groups.find(groupId) == null ? null : refusalOf(groupId, answerer);
    }

    /**
     * Like {@link #refusalOf}, for the peer of an outbound connection. A peer on which the group is not running has not sent the id of the
     * group's stored data. The id of its directory may differ from that id, so the peer must not be rejected for having lost its data.
     */
    @Nullable
    Refusal refusalOfAnswerer(String groupId, OutboundSession session) {
        Refusal refusal = refusalOf(groupId, session.answerer());
        Objection told = session.objections().get(groupId);
        if (refusal == null
                || refusal.verdict() != Verdict.WIPED
                || session.answerer().tellsDataId(groupId)) {
            return refusal;
        }
        return told != null && told.byPeer()
                ? null
                : new Refusal(Verdict.NOT_YET, "it has yet to say whether group '" + groupId + "' runs there");
    }

    /**
     * Rejects a peer that belongs to an earlier generation of the cluster. The generation increases when an operator forces a new cluster
     * from a member's data. This rejection takes precedence over a rejection by the peer.
     */
    private @Nullable Refusal refusalOfEarlier(String groupId, Introduction other) {

        long ours = standing(groupId).getGeneration();
        if (ours <= 0) {
            return null; // this node knows of no forced new cluster, and so of no earlier generation
        }
        Standing shown = other.standing(groupId);
        long theirs = shown != null && shown.hasGeneration()
                ? shown.getGeneration()
                : other.hello().getGeneration();
        if (theirs == NO_GENERATION
                || theirs >= ours
                || !other.tellsDataId(groupId)
                || groups.knows(groupId, other.shownTo(groupId))) {
            return null;
        }
        return new Refusal(
                Verdict.WRONG_GENERATION,
                "'" + identity.self().getId() + "' is of generation " + ours + " of the cluster, '"
                        + other.member().getId() + "' of " + theirs
                        + ": the group began anew without it; its data directory stays as it is, and it may come"
                        + " back with an empty one and --join, and without itself in --initial-cluster");
    }

    /**
     * Returns the group's status with its generation, which counts how often an operator has forced a new cluster. A group that has not
     * started, while other groups have, gets no generation.
     */
    private Standing standing(String groupId) {
        Standing standing = groups.standing(groupId);
        long others = groups.hasJoined() && groups.find(groupId) == null ? NO_GENERATION : identity.generation();
        return standing.hasGeneration()
                ? standing
                : standing.toBuilder().setGeneration(others).build();
    }

    /**
     * Checks the handshake response on an outbound connection.
     *
     * @param hello the handshake request that this member sent
     * @param isEstablished whether the connection is already in use. If so, it stays open while a group cannot decide yet
     * @throws RefusedException if all groups are rejected, or if the wrong member responded
     */
    Result accept(HelloReply reply, Hello hello, String address, boolean isEstablished) {
        Introduction sent = new Introduction(hello);
        Introduction answerer = new Introduction(reply.getHello());
        boolean isWelcome = reply.getVerdict() == Verdict.WELCOME;
        Set<String> speaking = sent.groups();
        if (isWelcome || speaksForAGroup(reply.getVerdict())) {
            Refusal stranger = refusalOfStranger(
                    answerer.hello(), hello.getAddressee(), answerer.member().getId());
            if (stranger != null) {
                throw new RefusedException(address, new Objection(false, stranger), speaking);
            }
        }
        Map<String, Refusal> theirs = theirs(reply, speaking);
        Map<String, Objection> objections = new TreeMap<>();
        for (String groupId : speaking) {
            Refusal their = theirs.get(groupId);
            // Ignore a rejection by a peer that was left out when an operator forced a new cluster.
            Refusal our = groups.find(groupId) == null
                    ? null
                    : their == null ? refusalOf(groupId, answerer) : refusalOfEarlier(groupId, answerer);
            if (our != null) {
                objections.put(groupId, new Objection(false, our));
            } else if (their != null) {
                objections.put(groupId, new Objection(true, their));
            }
        }
        if (isEstablished
                && objections.values().stream().anyMatch(each -> each.refusal().isNotYet())) {
            return new Result(sent, answerer, objections);
        }
        if (!speaking.isEmpty() && objections.size() == speaking.size()) {
            throw new RefusedException(address, objections);
        }
        if (!isWelcome) {
            Refusal refusal = new Refusal(reply.getVerdict(), reply.getReason(), reply.getKnownIndex());
            throw new RefusedException(address, new Objection(true, refusal), speaking);
        }
        return new Result(sent, answerer, objections);
    }

    /** Checks the peer again, and returns the current rejections by either side, keyed by group. */
    Map<String, Objection> judgeAgain(OutboundSession session) {
        Map<String, Objection> now = new TreeMap<>();
        for (String groupId : groups.joined()) {
            Objection before = session.objections().get(groupId);
            Refusal our = refusalOfAnswerer(groupId, session);
            if (our != null) {
                now.put(groupId, new Objection(false, our));
            } else if (before != null && before.byPeer()) {
                now.put(groupId, before);
            }
        }
        return now;
    }

    private static Map<String, Refusal> theirs(HelloReply reply, Set<String> speaking) {
        Map<String, Refusal> theirs = new TreeMap<>();
        if (reply.getRefusalsCount() == 0 && reply.getVerdict() != Verdict.WELCOME) {
            Refusal common = new Refusal(reply.getVerdict(), reply.getReason(), reply.getKnownIndex());
            speaking.forEach(groupId -> theirs.put(groupId, common));
            return theirs;
        }
        reply.getRefusalsList().stream()
                .filter(each -> each.getVerdict() != Verdict.WELCOME)
                .forEach(each -> theirs.put(
                        each.getGroupId(), new Refusal(each.getVerdict(), each.getReason(), each.getKnownIndex())));
        return theirs;
    }

    /** Whether this handshake result can stop a node or keep it out of elections. It is accepted only from the expected member. */
    private static boolean speaksForAGroup(Verdict verdict) {
        return switch (verdict) {
            case REMOVED, WIPED, WRONG_GENERATION, NOT_YET -> true;
            default -> false;
        };
    }

    /**
     * Rejects a peer with a different protocol version or cluster id or too old a release, or a call that reached the wrong member.
     * Otherwise returns null.
     *
     * @param called the id of the expected member, or empty to accept any member
     */
    private @Nullable Refusal refusalOfStranger(Hello other, String called, String answers) {
        String self = "'" + identity.self().getId() + "'";
        String stranger = "'" + other.getSelf().getId() + "'";
        if (other.getProtocolVersion() != PROTOCOL_VERSION) {
            return new Refusal(
                    Verdict.VERSION,
                    self + " speaks protocol version " + PROTOCOL_VERSION + ", " + stranger + " speaks "
                            + other.getProtocolVersion());
        }
        if (!other.getClusterId().equals(identity.clusterId())) {
            return new Refusal(
                    Verdict.WRONG_CLUSTER,
                    self + " belongs to cluster '" + identity.clusterId() + "', " + stranger + " to '"
                            + other.getClusterId() + "'");
        }
        if (!called.isEmpty() && !called.equals(answers)) {
            return new Refusal(Verdict.NOT_ADDRESSEE, "'" + called + "' was called, '" + answers + "' answers");
        }
        return isTooOld(other)
                ? new Refusal(
                        Verdict.VERSION,
                        stranger + " runs release 0.7 or earlier, which cannot share a group with the release of "
                                + self
                                + ". Upgrade all members to 0.8 first, one at a time. Or, if the members have disks or a database,"
                                + " stop all of them before you start the new release")
                : null;
    }

    /**
     * Releases 0.7 and 0.8 differ only in the status of their groups. A node registers with the transport only once it can tell that
     * status, so only the search for a group passes unchecked, and the join that follows is refused.
     */
    private static boolean isTooOld(Hello other) {
        return !other.getKnowsRejoin()
                || other.getSelf().getStandingsList().stream()
                        .anyMatch(group -> group.getRuntimeVersion() > 0 && group.getStoreFormat() == 0);
    }

    /**
     * The result of a handshake after which the connection stays open.
     *
     * @param sent the handshake request that this member sent
     * @param objections the rejections by either side, keyed by group
     * @param ownDataIds the ids of its groups' stored data that this member announced
     * @param peerDataIds the peer's data ids that the local groups have accepted
     */
    record Result(
            Introduction sent,
            Introduction answerer,
            Map<String, Objection> objections,
            DataIds ownDataIds,
            DataIds peerDataIds) {

        Result(Introduction sent, Introduction answerer, Map<String, Objection> objections) {
            this(
                    sent,
                    answerer,
                    objections,
                    DataIds.of(sent.hello()),
                    DataIds.accepted(sent, answerer, objections.keySet()));
        }
    }

    /** The peer responded, but every group was rejected by one of the two sides. An immediate retry rarely helps. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient Map<String, Objection> objections;
        private final transient Objection first;
        private final String address;

        private RefusedException(String address, Objection first, Map<String, Objection> objections) {
            super(describe(first, address), null, false, false);
            this.first = first;
            this.address = address;
            this.objections = objections;
        }

        RefusedException(String address, Map<String, Objection> objections) {
            this(address, objections.values().iterator().next(), objections);
        }

        RefusedException(String address, Objection common, Set<String> groups) {
            this(address, common, new TreeMap<>());
            groups.forEach(groupId -> objections.put(groupId, common));
        }

        static String describe(Objection objection, String address) {
            return "refused at " + address + " as " + objection.refusal().verdict() + ": "
                    + objection.refusal().reason();
        }

        String address() {
            return address;
        }

        Map<String, Objection> objections() {
            return objections;
        }

        Objection first() {
            return first;
        }
    }
}
