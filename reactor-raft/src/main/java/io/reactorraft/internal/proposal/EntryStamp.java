package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.proto.Payload;
import java.io.IOException;

/**
 * Turns a draft into the data of an entry: adds the leader's time, and the version of the rules in force. So state
 * machines need neither of their own.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class EntryStamp {

    private EntryStamp() {}

    static ByteString on(Payload draft, int rulesVersion, GroupClock clock) {
        boolean isPlain = Proposer.isCommand(draft) && draft.getTimeMillis() == 0 && draft.getRulesVersion() == 0;
        return isPlain ? ahead(draft, rulesVersion, clock.stamp()) : rebuilt(draft, rulesVersion, clock);
    }

    /** Writes the stamp, and then the draft as it is, which has neither of its fields. */
    private static ByteString ahead(Payload command, int rulesVersion, long timeMillis) {
        int stamp = CodedOutputStream.computeUInt64Size(Payload.TIME_MILLIS_FIELD_NUMBER, timeMillis)
                + (rulesVersion == 0
                        ? 0
                        : CodedOutputStream.computeUInt32Size(Payload.RULES_VERSION_FIELD_NUMBER, rulesVersion));
        byte[] data = new byte[stamp + command.getSerializedSize()];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(data);
            out.writeUInt64(Payload.TIME_MILLIS_FIELD_NUMBER, timeMillis);
            if (rulesVersion != 0) {
                out.writeUInt32(Payload.RULES_VERSION_FIELD_NUMBER, rulesVersion);
            }
            command.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new AssertionError("writing to memory does not fail", impossible);
        }
        return UnsafeByteOperations.unsafeWrap(data);
    }

    /** Only a {@code SETTING} may raise the version of the rules. */
    private static ByteString rebuilt(Payload draft, int rulesVersion, GroupClock clock) {
        int raisedTo = draft.getKind() == Payload.Kind.SETTING ? draft.getRulesVersion() : 0;
        return draft.toBuilder()
                .setTimeMillis(draft.getKind() == Payload.Kind.TIME ? clock.corrected() : clock.stamp())
                .setRulesVersion(Math.max(raisedTo, rulesVersion))
                .build()
                .toByteString();
    }
}
