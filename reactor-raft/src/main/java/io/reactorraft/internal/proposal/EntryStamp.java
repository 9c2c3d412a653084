package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.proto.Payload;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Turns a draft into the data of an entry: adds the leader's time, and the version of the rules in force. So state
 * machines need neither of their own. The commands of one batch get the same time, so the clock is read once, and the
 * members parse the stamp once.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class EntryStamp {

    private final int rulesVersion;
    private final GroupClock clock;
    private byte @Nullable [] stamp; // of the latest commands

    /** For one batch. */
    EntryStamp(int rulesVersion, GroupClock clock) {
        this.rulesVersion = rulesVersion;
        this.clock = clock;
    }

    ByteString on(Payload draft) {
        if (!EntryApplication.isCommand(draft) || draft.getTimeMillis() != 0 || draft.getRulesVersion() != 0) {
            stamp = null; // this entry has a time of its own, and may set the time back
            return rebuilt(draft);
        }
        if (stamp == null) {
            stamp = Payload.newBuilder()
                    .setTimeMillis(clock.stamp())
                    .setRulesVersion(rulesVersion)
                    .build()
                    .toByteArray();
        }
        return ahead(draft, stamp);
    }

    /** Writes the stamp, and then the draft as it is, which has neither of its fields. */
    private static ByteString ahead(Payload command, byte[] stamp) {
        int size = command.getSerializedSize();
        byte[] data = Arrays.copyOf(stamp, stamp.length + size);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(data, stamp.length, size);
            command.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new AssertionError("writing to memory does not fail", impossible);
        }
        return UnsafeByteOperations.unsafeWrap(data);
    }

    /** Only a {@code SETTING} may raise the version of the rules. */
    private ByteString rebuilt(Payload draft) {
        int raisedTo = draft.getKind() == Payload.Kind.SETTING ? draft.getRulesVersion() : 0;
        return draft.toBuilder()
                .setTimeMillis(draft.getKind() == Payload.Kind.TIME ? clock.corrected() : clock.stamp())
                .setRulesVersion(Math.max(raisedTo, rulesVersion))
                .build()
                .toByteString();
    }
}
