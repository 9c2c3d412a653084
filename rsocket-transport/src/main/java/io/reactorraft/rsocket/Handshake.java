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
 * Establishes the identities of both ends of a connection before anything else is sent. The caller identifies itself in
 * the SETUP frame, and asks for a verdict. The accepting side checks the caller and identifies itself, and the caller
 * checks that answer in turn.
 *
 * <p>Protocol, cluster and id are settled for the connection. All else is settled for each group that the caller speaks for, and the
 * connection stays while one of them is welcome. See {@link OlderPeers} for members that know one verdict alone.
 *
 * <p>The verdict is asked for because RSocket reports a connection as established before the other side has seen its
 * SETUP frame.
 */
final class Handshake {

    /** What this version speaks. A later one raises it only where an older peer would misunderstand. */
    static final int PROTOCOL_VERSION = 1;

    private final Identity identity;
    private final Groups groups;

    Handshake(Identity identity, Groups groups) {
        this.identity = identity;
        this.groups = groups;
    }

    /**
     * Our introduction.
     *
     * @param addressee the member that is meant; empty: whoever answers
     * @param groupId the group that speaks; null: all that have joined
     * @param answerer what the other side said of itself, if that is known; groups that refuse it say so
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
                .setByGroup(true)
                .setKnowsRejoin(true)
                .setTellsChanges(true);
        if (answerer != null) {
            hello.addAllRefusing(
                    refusing(standings.stream().map(Standing::getGroupId).toList(), answerer));
        }
        return hello.build();
    }

    /** Our groups among these that refuse the other side. */
    private Set<String> refusing(Collection<String> speaking, Introduction other) {
        return speaking.stream()
                .filter(groupId -> objectionOf(groupId, other) != null)
                .collect(Collectors.toSet());
    }

    /** Whether the other side has yet to hear which of our groups refuse it. Members up to release 0.2 are never told. */
    boolean isToBeGreetedAgain(Result last) {
        return last.answerer().hello().getByGroup()
                && !refusing(last.sent().groups(), last.answerer())
                        .equals(last.sent().refusing());
    }

    /** Whether one of our groups has joined or rejoined since this greeting was sent. */
    boolean isOutdated(Result last) {
        Set<String> told = last.sent().groups();
        return groups.joined().stream()
                .anyMatch(groupId -> !told.contains(groupId)
                        || !last.ownDataIds().get(groupId).equals(groups.dataId(groupId)));
    }

    /**
     * Whether this greeting has introduced the very start of the group that runs here now. A node that was still searching has
     * no role, and has not shown to which group it belongs, so the peer has to judge it again.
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

    /** Judges who dialled us. */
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
            Set<String> concerned = concerned(introduction, purpose);
            Map<String, Refusal> refusals = new TreeMap<>();
            for (String groupId : concerned) {
                Refusal one = refusalOf(groupId, introduction);
                if (one != null) {
                    refusals.put(groupId, one);
                }
            }
            if (caller.getByGroup()) {
                refusals.forEach((groupId, one) -> reply.addRefusals(GroupRefusal.newBuilder()
                        .setGroupId(groupId)
                        .setVerdict(one.verdict())
                        .setReason(one.reason())
                        .setKnownIndex(one.knownIndex())));
            }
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

    /** The groups that introduce themselves to the caller. A connection for one group's request or snapshot needs no other group. */
    private Set<String> answering(Introduction caller, Purpose purpose) {
        Set<String> named = caller.groups();
        boolean needsNoOthers = purpose != Purpose.MESSAGES
                && caller.hello().getByGroup()
                && !named.isEmpty()
                && groups.joined().containsAll(named);
        return needsNoOthers ? named : groups.joined();
    }

    /** The groups whose verdicts decide whether the caller's connection stays. */
    Set<String> concerned(Introduction caller, Purpose purpose) {
        Set<String> named = caller.groups();
        return caller.hello().getByGroup() && !named.isEmpty()
                ? named
                : OlderPeers.concerned(named, groups.joined(), purpose == Purpose.MESSAGES);
    }

    /**
     * One verdict for several groups that all refuse: the one that does least harm, as a member that does not know of single verdicts
     * takes it for that of each. Whose log it rests on is not said, so neither is how far that is known.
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

    /** What the group has against the other side; null: nothing. */
    @Nullable
    Refusal refusalOf(String groupId, Introduction other) {
        Refusal earlier = refusalOfEarlier(groupId, other);
        return earlier != null ? earlier : groups.judge(groupId, other.shownTo(groupId));
    }

    /** As {@link #refusalOf}, of a group that may only ask something and is not here itself. */
    private @Nullable Refusal objectionOf(String groupId, Introduction answerer) {
        return groups.find(groupId) == null ? null : refusalOf(groupId, answerer);
    }

    /**
     * Refuses a member that would ignore the group's own data id, and so might count this node as the voter that it was before. Null: the
     * group has no such id, or the other side honours it.
     */
    @Nullable
    Refusal refusalOfOlderRelease(String groupId, Hello other) {
        if (other.getKnowsRejoin() || groups.dataId(groupId).isEmpty()) {
            return null;
        }
        String peer = "'" + other.getSelf().getId() + "'";
        return new Refusal(
                Verdict.VERSION,
                "'" + identity.self().getId() + "' has rejoined group '" + groupId + "', and " + peer
                        + " runs release 0.6 or earlier, which could take it for the voter that it was before: upgrade "
                        + peer);
    }

    /**
     * As {@link #refusalOf}, of a member that has answered a greeting. If it has said that the group does not run there, it has not told the
     * group's data id, and that of its directory may be the wrong one.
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

    /** Refuses a member of an earlier release or generation. Its own verdict does not count. */
    private @Nullable Refusal refusalOfEarlier(String groupId, Introduction other) {
        Refusal older = refusalOfOlderRelease(groupId, other.hello());
        if (older != null) {
            return older;
        }
        long ours = standing(groupId).getGeneration();
        if (ours <= 0) {
            return null; // nobody is of an earlier generation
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

    /** With the group's own generation. One that is not here yet has none. */
    private Standing standing(String groupId) {
        Standing standing = groups.standing(groupId);
        long others = groups.hasJoined() && groups.find(groupId) == null ? NO_GENERATION : identity.generation();
        return standing.hasGeneration()
                ? standing
                : standing.toBuilder().setGeneration(others).build();
    }

    /**
     * Judges the answer of whom we dialled.
     *
     * @param hello what we said to it
     * @param isEstablished whether the connection has served a group: it then waits for groups that have no verdict yet
     * @throws RefusedException if nothing is to pass between us, or it is not whom we meant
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
            // A member of an earlier generation has no say.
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

    /** What stands between our groups and the other side by now. */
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
            return reply.getHello().getByGroup() || !speaksForAGroup(reply.getVerdict())
                    ? theirs
                    : OlderPeers.refusals(reply.getHello(), common, speaking);
        }
        reply.getRefusalsList().stream()
                .filter(each -> each.getVerdict() != Verdict.WELCOME)
                .forEach(each -> theirs.put(
                        each.getGroupId(), new Refusal(each.getVerdict(), each.getReason(), each.getKnownIndex())));
        return theirs;
    }

    /** What may end a node, or keep it from elections, counts from nobody but the member that was called. */
    private static boolean speaksForAGroup(Verdict verdict) {
        return switch (verdict) {
            case REMOVED, WIPED, WRONG_GENERATION, NOT_YET -> true;
            default -> false;
        };
    }

    /**
     * Refuses a member of another protocol or cluster, and then a call that reached another member than the one that was meant. Null:
     * neither is so.
     *
     * @param called the member that was meant; empty: whoever answers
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
        return called.isEmpty() || called.equals(answers)
                ? null
                : new Refusal(Verdict.NOT_ADDRESSEE, "'" + called + "' was called, '" + answers + "' answers");
    }

    /**
     * The connection stays.
     *
     * @param sent what we said of ourselves
     * @param objections by group, of those for which nothing passes
     * @param ownDataIds the data ids that we have told
     * @param peerDataIds the data ids of the other side that our groups have accepted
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

    /** The other side answered, and nothing is to pass between us. Dialling again rarely helps. */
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

        /** Each group for a reason of its own. */
        RefusedException(String address, Map<String, Objection> objections) {
            this(address, objections.values().iterator().next(), objections);
        }

        /** All groups for the same reason. */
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

        /** By group. */
        Map<String, Objection> objections() {
            return objections;
        }

        /** That of one group, where each has its own. */
        Objection first() {
            return first;
        }
    }
}
