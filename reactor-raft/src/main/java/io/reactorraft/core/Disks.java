package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Member;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The data directories that a configuration means by its ids. Raft counts on a member to remember its votes and entries, so a node with
 * another directory is a stranger, whatever its id.
 *
 * @param members from the same entry or snapshot as the configuration
 * @param used the data ids of present and former members
 */
public record Disks(Map<String, Member> members, Set<ByteString> used) {
    /** Every node counts by its id alone. */
    public static final Disks UNRECORDED = new Disks(Map.of(), Set.of());

    /** As a snapshot has them. */
    public static Disks of(GroupState group) {
        return new Disks(
                group.getMembersList().stream()
                        .collect(Collectors.toUnmodifiableMap(Member::getId, member -> member, (first, last) -> last)),
                Set.copyOf(group.getDataIdsList()));
    }

    /** Whether the member has this directory. Until the log has recorded one, it may have any that no member has had. */
    public boolean isOf(String id, ByteString dataId) {
        ByteString recorded = recorded(id);
        return recorded.isEmpty() ? !used.contains(dataId) : recorded.equals(dataId);
    }

    /** Empty if there is none. */
    ByteString recorded(String id) {
        return members.getOrDefault(id, Member.getDefaultInstance()).getDataId();
    }
}
