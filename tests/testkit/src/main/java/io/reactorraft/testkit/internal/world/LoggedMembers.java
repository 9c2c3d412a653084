package io.reactorraft.testkit.internal.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Member;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.Roster;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership that results from applying a log's entries in order. Simulations use it as a reference against which
 * to check nodes. Immutable.
 */
public final class LoggedMembers {

    /** The empty membership before the first entry. */
    public static final LoggedMembers NONE = new LoggedMembers(Roster.EMPTY);

    private final Roster roster;

    private LoggedMembers(Roster roster) {
        this.roster = roster;
    }

    /** Returns the membership after the entry is committed, or this object if the entry does not affect it. */
    public LoggedMembers after(Entry entry) {
        if (entry.getType() != EntryType.ENTRY_NORMAL) {
            return new LoggedMembers(roster.after(entry));
        }
        try {
            Payload payload = EntryApplication.read(entry);
            return payload.getKind() == Payload.Kind.TARGET
                    ? new LoggedMembers(roster.aimingAt(MemberList.parseFrom(payload.getBody())))
                    : this;
        } catch (InvalidProtocolBufferException notOurs) {
            return this;
        }
    }

    /** Returns the voters and the learners. */
    public ConfState confState() {
        return roster.confState();
    }

    /** Returns the members by id, including those that are about to leave. */
    public Map<String, Member> members() {
        return named(roster.members());
    }

    /** Returns the target members by id, or the current members if no change is in progress. */
    public Map<String, Member> target() {
        MemberList target = roster.target();
        Map<String, io.reactorraft.proto.Member> wanted = new TreeMap<>();
        if (target == null || !roster.isUnderWay()) {
            return members();
        }
        target.getMembersList().forEach(member -> wanted.put(member.getId(), member));
        return named(wanted);
    }

    private static Map<String, Member> named(Map<String, io.reactorraft.proto.Member> members) {
        Map<String, Member> named = new TreeMap<>();
        members.forEach((id, member) -> named.put(id, MemberProtos.toApi(member)));
        return named;
    }

    /** Returns the id of the member's data directory, or null if the group has not recorded it yet. */
    public @Nullable ByteString dataId(String id) {
        io.reactorraft.proto.Member known = roster.members().get(id);
        return known == null || known.getDataId().isEmpty() ? null : known.getDataId();
    }

    /** Returns whether the data directory belonged to a former member and may not rejoin. */
    public boolean isGone(ByteString dataId) {
        return roster.dataIds().contains(dataId)
                && roster.all().stream().noneMatch(member -> member.getDataId().equals(dataId));
    }

    /** Whether the id was removed, and not added again. */
    public boolean isRemoved(String id) {
        return roster.removed().containsKey(id);
    }

    /** Returns whether the group has not yet reached its target membership. */
    public boolean isUnderWay() {
        return roster.isUnderWay();
    }

    @Override
    public String toString() {
        return "voters " + roster.confState().getVotersList()
                + (roster.isJoint() ? " joint with " + roster.confState().getVotersOutgoingList() : "")
                + " learners " + roster.confState().getLearnersList();
    }
}
