package io.reactorraft.simulation;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.Ready;
import io.reactorraft.core.SoftState;
import io.reactorraft.core.Status;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.core.Write;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a node says of itself, in the form of the scripts. */
final class StatePrinter {
    private static final Map<RaftRole, String> ROLES = Map.of(
            RaftRole.FOLLOWER, "StateFollower",
            RaftRole.PRE_CANDIDATE, "StatePreCandidate",
            RaftRole.CANDIDATE, "StateCandidate",
            RaftRole.LEADER, "StateLeader");
    private static final Map<ProgressState, String> FLOWS = Map.of(
            ProgressState.PROBE, "StateProbe",
            ProgressState.REPLICATE, "StateReplicate",
            ProgressState.SNAPSHOT, "StateSnapshot");

    private StatePrinter() {}

    /** The batch's own messages are left out. {@code messages} are those that the script shows with it. */
    static String print(Ready ready, List<Message> messages) {
        Optional<Write> write = Optional.ofNullable(ready.write());
        String parts = Stream.of(
                        Optional.ofNullable(ready.softState()).map(StatePrinter::print),
                        write.map(Write::hardState).map(StatePrinter::print),
                        write.flatMap(each -> section("Entries", each.entries(), MessagePrinter::print)),
                        write.map(Write::snapshot).map(snapshot -> "Snapshot " + MessagePrinter.print(snapshot)),
                        Optional.ofNullable(ready.committed())
                                .flatMap(each -> section("CommittedEntries", each.entries(), MessagePrinter::print)),
                        section("Messages", messages, MessagePrinter::print))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("\n"));
        boolean needsSync = write.filter(Write::needsSync).isPresent();
        return parts.isEmpty() ? "<empty Ready>" : "Ready MustSync=" + needsSync + ":\n" + parts;
    }

    private static <T> Optional<String> section(String title, List<T> items, Function<T, String> printer) {
        return items.stream()
                .map(printer)
                .reduce((above, below) -> above + "\n" + below)
                .map(lines -> title + ":\n" + lines);
    }

    private static String print(SoftState state) {
        return "Lead:" + Ids.print(state.leaderId()) + " State:" + ROLES.get(state.role());
    }

    private static String print(HardState state) {
        String vote = state.getVote().isEmpty() ? "" : " Vote:" + state.getVote();
        return "HardState Term:" + state.getTerm() + vote + " Commit:" + state.getCommit();
    }

    /** As in {@code 1: StateLeader (Voter) Term:1 Lead:1}. */
    static String printRole(Status status) {
        ConfState members = status.confState();
        boolean votes = members.getVotersList().contains(status.id())
                || members.getVotersOutgoingList().contains(status.id());
        return "%s: %s (%s) Term:%d Lead:%s"
                .formatted(
                        status.id(),
                        ROLES.get(status.softState().role()),
                        votes ? "Voter" : "Non-Voter",
                        status.hardState().getTerm(),
                        Ids.print(status.softState().leaderId()));
    }

    /** As in {@code voters=(1 2)&&(1) learners=(3)}. */
    static String printMembers(ConfState members) {
        return new Words("voters=" + group(members.getVotersList()))
                .attach(members.getVotersOutgoingCount() > 0, "&&" + group(members.getVotersOutgoingList()))
                .add(members.getLearnersCount() > 0, "learners=" + group(members.getLearnersList()))
                .add(members.getLearnersNextCount() > 0, "learners_next=" + group(members.getLearnersNextList()))
                .add(members.getAutoLeave(), "autoleave")
                .toString();
    }

    private static String group(List<String> ids) {
        return "(" + String.join(" ", ids) + ")";
    }

    /** As in {@code 1: StateReplicate match=4 next=5}, one line each. */
    static String print(Map<String, PeerProgress> progress) {
        return progress.entrySet().stream()
                .map(member -> member.getKey() + ": " + print(member.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private static Words print(PeerProgress member) {
        return new Words(FLOWS.get(member.state()) + " match=" + member.match() + " next=" + member.next())
                .add(member.learner(), "learner")
                .add(member.paused(), "paused")
                .add(member.pendingSnapshot() > 0, "pendingSnap=" + member.pendingSnapshot())
                .add(!member.recentActive(), "inactive")
                .add(member.inflight() > 0, "inflight=" + member.inflight() + (member.inflightFull() ? "[full]" : ""));
    }
}
