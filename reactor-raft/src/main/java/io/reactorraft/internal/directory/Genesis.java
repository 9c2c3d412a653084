package io.reactorraft.internal.directory;

import com.google.protobuf.ByteString;
import io.reactorraft.core.ConfStates;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MembershipChange;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The first entry of a group. It has term 1, and index 1 or the one after the state that a backup gave the group. It is committed, and
 * has the same bytes on every one of the first members. It names them and their disks. So the membership is a function of the log from
 * the beginning, and members that join later learn it like any other entry.
 */
public final class Genesis {

    /** The term of the first entry; the first election is for the next one. */
    public static final long TERM = 1;

    /** The index of the first entry, unless the group begins with a state. */
    public static final long INDEX = 1;

    private Genesis() {}

    /** Without disks, for a group that begins with a state. Release 0.1 founded every group so. */
    public static Entry entry(List<io.reactorraft.Member> members) {
        return entry(members.stream().map(MemberProtos::toProto).toList(), INDEX, List.of(), 0);
    }

    /**
     * With the disk of each member.
     *
     * @param lost members of the state that the group begins with, which go before the group exists
     * @param stateMachines the version that the state machines of all members know; 0: not all have one, or say so
     */
    public static Entry entry(Collection<Member> members, long index, List<String> lost, int stateMachines) {
        List<Member> sorted = new ArrayList<>(
                members.stream().sorted(Comparator.comparing(Member::getId)).toList());
        sorted.stream().filter(member -> !member.getLearner()).findFirst().ifPresent(voter -> {
            sorted.remove(voter);
            sorted.add(0, voter); // the changes apply one after another, and each has to leave a voter
        });
        List<ConfChangeSingle> changes = new ArrayList<>();
        MembershipChange.Builder told =
                MembershipChange.newBuilder().setGenesis(fingerprint(sorted)).setStateMachines(stateMachines);
        sorted.forEach(member -> {
            changes.add(ConfStates.single(
                    member.getLearner() ? ConfChangeType.ADD_LEARNER : ConfChangeType.ADD_VOTER, member.getId()));
            told.addMembers(member.toBuilder().clearTags()); // each member tells its own
        });
        lost.forEach(id -> changes.add(ConfStates.single(ConfChangeType.REMOVE_NODE, id)));
        return entry(index, TERM, changes, told.build());
    }

    /** An entry that is written before the node takes part, and so without a leader. */
    public static Entry entry(long index, long term, List<ConfChangeSingle> changes, MembershipChange told) {
        return Entry.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                .setData(MemberEntries.change(changes, told).toByteString())
                .build();
    }

    /** What a member holds with the first entry; it may have heard of later terms before. */
    public static HardState after(HardState before, Entry first) {
        return before.toBuilder()
                .setTerm(Math.max(TERM, before.getTerm()))
                .setCommit(first.getIndex())
                .build();
    }

    /** Tells two groups apart that run under one name. */
    private static ByteString fingerprint(List<Member> members) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            members.forEach(member -> {
                digest.update((member.getId() + "=" + member.getAddresses(0) + (member.getLearner() ? "~" : "") + "\n")
                        .getBytes(StandardCharsets.UTF_8));
                digest.update(member.getDataId().asReadOnlyByteBuffer());
            });
            return ByteString.copyFrom(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }
}
