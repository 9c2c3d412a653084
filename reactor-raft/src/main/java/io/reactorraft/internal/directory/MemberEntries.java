package io.reactorraft.internal.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.MembershipChange;
import java.util.List;

/** Writes and reads the details of members in an entry that changes the configuration. */
public final class MemberEntries {
    private MemberEntries() {}

    /** A change of the configuration, with what it tells of the members. */
    public static ConfChangeV2 change(List<ConfChangeSingle> changes, MembershipChange told) {
        return ConfChangeV2.newBuilder()
                .addAllChanges(changes)
                .setContext(told.toByteString())
                .build();
    }

    /** What a change of the configuration tells of the members; nothing, if it cannot be read. */
    public static MembershipChange toldBy(Entry entry) {
        try {
            return MembershipChange.parseFrom(
                    ConfChangeV2.parseFrom(entry.getData()).getContext());
        } catch (InvalidProtocolBufferException garbled) {
            return MembershipChange.getDefaultInstance(); // as whoever applies it sees it
        }
    }
}
