package io.reactorraft.peers.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The form of MicroRaft's messages on the wire. */
final class Messages {
    private Messages() {}

    static void write(DataOutputStream out, RaftMessage message) throws IOException {
        Codec.endpoint(out, message.getSender());
        out.writeInt(message.getTerm());
        switch (message) {
            case AppendEntriesRequest m -> {
                out.writeByte(1);
                out.writeInt(m.getPreviousLogTerm());
                out.writeLong(m.getPreviousLogIndex());
                out.writeLong(m.getCommitIndex());
                out.writeInt(m.getLogEntries().size());
                for (LogEntry e : m.getLogEntries()) {
                    Codec.entry(out, e);
                }
                out.writeLong(m.getQuerySequenceNumber());
                out.writeLong(m.getFlowControlSequenceNumber());
            }
            case AppendEntriesSuccessResponse m -> {
                out.writeByte(2);
                out.writeLong(m.getLastLogIndex());
                out.writeLong(m.getQuerySequenceNumber());
                out.writeLong(m.getFlowControlSequenceNumber());
            }
            case AppendEntriesFailureResponse m -> {
                out.writeByte(3);
                out.writeLong(m.getExpectedNextIndex());
                out.writeLong(m.getQuerySequenceNumber());
                out.writeLong(m.getFlowControlSequenceNumber());
            }
            case InstallSnapshotRequest m -> {
                out.writeByte(4);
                out.writeBoolean(m.isSenderLeader());
                out.writeInt(m.getSnapshotTerm());
                out.writeLong(m.getSnapshotIndex());
                out.writeInt(m.getTotalSnapshotChunkCount());
                out.writeBoolean(m.getSnapshotChunk() != null);
                if (m.getSnapshotChunk() != null) {
                    Codec.chunk(out, m.getSnapshotChunk());
                }
                Codec.endpoints(out, m.getSnapshottedMembers());
                Codec.view(out, m.getGroupMembersView());
                out.writeLong(m.getQuerySequenceNumber());
                out.writeLong(m.getFlowControlSequenceNumber());
            }
            case InstallSnapshotResponse m -> {
                out.writeByte(5);
                out.writeLong(m.getSnapshotIndex());
                out.writeInt(m.getRequestedSnapshotChunkIndex());
                out.writeLong(m.getQuerySequenceNumber());
                out.writeLong(m.getFlowControlSequenceNumber());
            }
            default -> writeOfElection(out, message);
        }
    }

    private static void writeOfElection(DataOutputStream out, RaftMessage message) throws IOException {
        switch (message) {
            case PreVoteRequest m -> {
                out.writeByte(6);
                out.writeInt(m.getLastLogTerm());
                out.writeLong(m.getLastLogIndex());
            }
            case PreVoteResponse m -> {
                out.writeByte(7);
                out.writeBoolean(m.isGranted());
            }
            case VoteRequest m -> {
                out.writeByte(8);
                out.writeInt(m.getLastLogTerm());
                out.writeLong(m.getLastLogIndex());
                out.writeBoolean(m.isSticky());
            }
            case VoteResponse m -> {
                out.writeByte(9);
                out.writeBoolean(m.isGranted());
            }
            case TriggerLeaderElectionRequest m -> {
                out.writeByte(10);
                out.writeInt(m.getLastLogTerm());
                out.writeLong(m.getLastLogIndex());
            }
            default -> {}
        }
    }

    static RaftMessage read(DataInputStream in) throws IOException {
        RaftEndpoint sender = Codec.endpoint(in);
        int term = in.readInt();
        int tag = in.readByte();
        return switch (tag) {
            case 1 -> readAppend(in, sender, term);
            case 2 ->
                Codec.MODEL
                        .createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogIndex(in.readLong())
                        .setQuerySequenceNumber(in.readLong())
                        .setFlowControlSequenceNumber(in.readLong())
                        .build();
            case 3 ->
                Codec.MODEL
                        .createAppendEntriesFailureResponseBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setExpectedNextIndex(in.readLong())
                        .setQuerySequenceNumber(in.readLong())
                        .setFlowControlSequenceNumber(in.readLong())
                        .build();
            case 4 -> readSnapshot(in, sender, term);
            case 5 ->
                Codec.MODEL
                        .createInstallSnapshotResponseBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setSnapshotIndex(in.readLong())
                        .setRequestedSnapshotChunkIndex(in.readInt())
                        .setQuerySequenceNumber(in.readLong())
                        .setFlowControlSequenceNumber(in.readLong())
                        .build();
            default -> readOfElection(tag, in, sender, term);
        };
    }

    private static RaftMessage readAppend(DataInputStream in, RaftEndpoint sender, int term) throws IOException {
        var b = Codec.MODEL
                .createAppendEntriesRequestBuilder()
                .setGroupId(Codec.GROUP)
                .setSender(sender)
                .setTerm(term)
                .setPreviousLogTerm(in.readInt())
                .setPreviousLogIndex(in.readLong())
                .setCommitIndex(in.readLong());
        int n = in.readInt();
        List<LogEntry> entries = new ArrayList<>(n);
        for (int i = 0; i < n; i++) {
            entries.add(Codec.entry(in));
        }
        return b.setLogEntries(entries)
                .setQuerySequenceNumber(in.readLong())
                .setFlowControlSequenceNumber(in.readLong())
                .build();
    }

    private static RaftMessage readSnapshot(DataInputStream in, RaftEndpoint sender, int term) throws IOException {
        var b = Codec.MODEL
                .createInstallSnapshotRequestBuilder()
                .setGroupId(Codec.GROUP)
                .setSender(sender)
                .setTerm(term)
                .setSenderLeader(in.readBoolean())
                .setSnapshotTerm(in.readInt())
                .setSnapshotIndex(in.readLong())
                .setTotalSnapshotChunkCount(in.readInt());
        b.setSnapshotChunk(in.readBoolean() ? Codec.chunk(in) : null);
        return b.setSnapshottedMembers(Codec.endpoints(in))
                .setGroupMembersView(Codec.view(in))
                .setQuerySequenceNumber(in.readLong())
                .setFlowControlSequenceNumber(in.readLong())
                .build();
    }

    private static RaftMessage readOfElection(int tag, DataInputStream in, RaftEndpoint sender, int term)
            throws IOException {
        return switch (tag) {
            case 6 ->
                Codec.MODEL
                        .createPreVoteRequestBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.readInt())
                        .setLastLogIndex(in.readLong())
                        .build();
            case 7 ->
                Codec.MODEL
                        .createPreVoteResponseBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setGranted(in.readBoolean())
                        .build();
            case 8 ->
                Codec.MODEL
                        .createVoteRequestBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.readInt())
                        .setLastLogIndex(in.readLong())
                        .setSticky(in.readBoolean())
                        .build();
            case 9 ->
                Codec.MODEL
                        .createVoteResponseBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setGranted(in.readBoolean())
                        .build();
            case 10 ->
                Codec.MODEL
                        .createTriggerLeaderElectionRequestBuilder()
                        .setGroupId(Codec.GROUP)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.readInt())
                        .setLastLogIndex(in.readLong())
                        .build();
            default -> throw new IOException("message type " + tag);
        };
    }
}
