package io.reactorraft.internal.members;

import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * Requests to join or to leave a self-managing group. Each waits at the leader until the members are as it asks. If the leader is
 * lost, the instance asks the next one.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class JoinAndLeaveRequests {

    /** Members of a self-managing group: 50 replicas, their surge, and pods that terminate. */
    static final int MAX_MEMBERS = 128;

    /** Requests that wait; more are told to come back. Each member may ask to leave, and then to stop. */
    static final int MAX_WAITING = 2 * MAX_MEMBERS;

    private final NodeSettings settings;
    private final List<Waiting> waiting = new ArrayList<>();

    private record Waiting(MemberRequest request, long deadlineNanos, MonoSink<Void> answer) {

        Member member() {
            return request.getMembers(0);
        }

        boolean joins() {
            return request.getKind() == MemberRequest.Kind.JOIN;
        }
    }

    JoinAndLeaveRequests(NodeSettings settings) {
        this.settings = settings;
    }

    /** The answer to any request but those to join and to leave. */
    static RaftException byHand() {
        return RaftException.Rejected.membership(
                MembershipRefusal.REFUSED,
                "this group finds its members by discovery, and chooses its voters itself: start or stop instances instead");
    }

    /** Another member with the newcomer's address; null: there is none. */
    static @Nullable Member ownerOfAddress(Roster roster, Member newcomer) {
        return roster.all().stream()
                .filter(member -> member.getAddressesList().contains(newcomer.getAddresses(0)))
                .filter(member -> !member.getId().equals(newcomer.getId()))
                .findFirst()
                .orElse(null);
    }

    void add(MemberRequest request, long deadlineNanos, MonoSink<Void> answer) {
        if (request.getKind() != MemberRequest.Kind.JOIN && request.getKind() != MemberRequest.Kind.LEAVE) {
            answer.error(byHand());
        } else if (waiting.size() >= MAX_WAITING) {
            answer.error(notNow(MAX_WAITING + " requests to join or to leave wait already"));
        } else {
            waiting.add(new Waiting(request, deadlineNanos, answer));
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Answers the requests that are fulfilled, refused or late. */
    void answer(Roster roster, long nowNanos) {
        for (Waiting each : List.copyOf(waiting)) {
            RaftException objection = each.joins() ? objectionToJoin(each, roster) : null;
            if (objection != null) {
                each.answer.error(objection);
            } else if (isFulfilled(each, roster)) {
                each.answer.success();
            } else if (nowNanos - each.deadlineNanos >= 0) {
                each.answer.error(notNow(whyLate(each, roster)));
            } else {
                continue;
            }
            waiting.remove(each);
        }
    }

    private @Nullable RaftException objectionToJoin(Waiting join, Roster roster) {
        Member asking = join.member();
        Member known = roster.members().get(asking.getId());
        boolean isUsed = known != null
                ? !known.getDataId().equals(asking.getDataId())
                : roster.removed().containsKey(asking.getId())
                        || roster.hasSeen(asking.getDataId())
                        || join.request.getLost(); // it takes itself for a member
        if (isUsed) {
            return RaftException.Rejected.membership(
                    MembershipRefusal.ID_USED,
                    "the id '" + asking.getId()
                            + "' or its data directory was used in this group before, and cannot join again");
        }
        return known == null && roster.members().size() >= MAX_MEMBERS && ownerOfAddress(roster, asking) == null
                ? notNow("the group has " + MAX_MEMBERS + " members, and can take no more: run fewer instances")
                : null;
    }

    private static boolean isFulfilled(Waiting each, Roster roster) {
        Member known = roster.members().get(each.member().getId());
        if (each.joins()) {
            return known != null;
        }
        return known == null || (each.member().getStage() != Stage.STOPS && known.getStage() != Stage.STAYS);
    }

    private static String whyLate(Waiting each, Roster roster) {
        Member owner = each.joins() ? ownerOfAddress(roster, each.member()) : null;
        return owner == null
                ? "the members could not be changed in time"
                : "the member '" + owner.getId() + "' still has the address "
                        + each.member().getAddresses(0) + ": each instance needs an address of its own";
    }

    /** The newcomers that can be added to these members, as learners. The former owner of an address goes first. */
    List<Member> newcomers(Roster roster) {
        Map<String, Member> byAddress = new LinkedHashMap<>();
        Map<String, Member> byId = new LinkedHashMap<>();
        for (Waiting each : waiting) {
            Member asking = each.member();
            if (each.joins() && ownerOfAddress(roster, asking) == null) {
                byAddress.put(asking.getAddresses(0), asking); // the later request is that of the present owner
            }
        }
        byAddress.values().forEach(asking -> byId.putIfAbsent(asking.getId(), asking));
        return byId.values().stream()
                .limit(Math.max(0, MAX_MEMBERS - roster.members().size()))
                .map(asking -> asking.toBuilder()
                        .clearStage()
                        .clearStandings()
                        .setLearner(true)
                        .build())
                .toList();
    }

    /** The stage that this member has come to, by the log or by its requests. */
    Stage stageOf(Member member) {
        Stage stage = member.getStage();
        for (Waiting each : waiting) {
            if (!each.joins() && stage != Stage.STOPS && each.member().getId().equals(member.getId())) {
                stage = each.member().getStage() == Stage.STOPS ? Stage.STOPS : Stage.LEAVES;
            }
        }
        return stage;
    }

    /** All instances are to ask the next leader. Asking twice does no harm. */
    void leadershipLost() {
        waiting.forEach(each ->
                each.answer.error(new RaftException.NotLeader(settings.id() + " does not lead any more", null)));
        waiting.clear();
    }

    private RaftException notNow(String why) {
        return new RaftException.Overloaded(why, settings.config().electionTimeout());
    }
}
