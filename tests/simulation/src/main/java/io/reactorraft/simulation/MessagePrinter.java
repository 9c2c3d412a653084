package io.reactorraft.simulation;

import io.reactorraft.core.ScriptedCore;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import java.util.stream.Collectors;

/** Messages and entries in the form of the scripts. */
final class MessagePrinter {

    private MessagePrinter() {}

    /** As in {@code 1->2 MsgApp Term:1 Log:1/3 Commit:4 Entries:[1/4 EntryNormal "x"]}. A message with nested parts takes several lines. */
    static String print(Message message) {
        List<String> entries =
                message.getEntriesList().stream().map(MessagePrinter::print).toList();
        List<String> responses =
                message.getResponsesList().stream().map(MessagePrinter::print).toList();
        String head = "%s->%s %s Term:%d Log:%d/%d"
                .formatted(
                        Ids.printAddress(message.getFrom()),
                        Ids.printAddress(message.getTo()),
                        MessageTypes.print(message.getType()),
                        message.getTerm(),
                        message.getLogTerm(),
                        message.getIndex());
        return new Words(head)
                .add(message.getReject(), "Rejected (Hint: " + message.getRejectHint() + ")")
                .add(message.getCommit() > 0, "Commit:" + message.getCommit())
                .add(!message.getVote().isEmpty(), "Vote:" + message.getVote())
                .add(!entries.isEmpty(), "Entries:" + (entries.size() == 1 ? entries : Words.block(entries)))
                .attach(message.getSnapshot().getIndex() > 0, "\n  Snapshot: " + print(message.getSnapshot()))
                .add(!responses.isEmpty(), "Responses:" + Words.block(responses))
                .toString();
    }

    /** One entry a line. */
    static String print(List<Entry> entries) {
        return entries.stream().map(entry -> print(entry) + "\n").collect(Collectors.joining());
    }

    /** As in {@code 1/4 EntryNormal "x"} or {@code 1/4 EntryConfChangeV2 v2 l3}. */
    static String print(Entry entry) {
        String place = entry.getTerm() + "/" + entry.getIndex();
        if (entry.getType() == EntryType.ENTRY_NORMAL) {
            return place + " EntryNormal " + Quoted.of(entry.getData());
        }
        Words line =
                new Words(place + " EntryConfChange").attach(entry.getType() == EntryType.ENTRY_CONF_CHANGE_V2, "V2");
        ScriptedCore.changeIn(entry)
                .map(change -> ConfChanges.print(change.getChangesList()))
                .orElse(List.of("(unreadable)"))
                .forEach(step -> line.add(true, step));
        return line.toString();
    }

    static String print(SnapshotMetadata snapshot) {
        ConfState members = snapshot.getConfState();
        return "Index:%d Term:%d ConfState:Voters:%s VotersOutgoing:%s Learners:%s LearnersNext:%s AutoLeave:%b"
                .formatted(
                        snapshot.getIndex(),
                        snapshot.getTerm(),
                        Ids.print(members.getVotersList()),
                        Ids.print(members.getVotersOutgoingList()),
                        Ids.print(members.getLearnersList()),
                        Ids.print(members.getLearnersNextList()),
                        members.getAutoLeave());
    }
}
