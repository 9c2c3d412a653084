package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Compact;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.Delete;
import io.reactorraft.coordination.internal.store.proto.Expire;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Numbered;
import io.reactorraft.coordination.internal.store.proto.Put;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import java.util.Collection;

/**
 * Builds the commands of the server's store. Limits are checked here, before a command is proposed, because a
 * command that is in the log will be applied.
 */
public final class Commands {

    /** The largest value, in bytes; with the longest key it stays below the 1.5 MiB that a proposal may have. */
    public static final int MAX_VALUE_BYTES = 1 << 20;

    /** How far the number of a change may be beyond the numbers that its writer has settled. Replicas must agree on it. */
    public static final int WRITER_WINDOW = 16_384;

    private static final Condition NONE = Condition.getDefaultInstance();

    private Commands() {}

    public static Command put(Key key, ByteString value, Condition condition) {
        if (value.size() > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "a value has at most " + MAX_VALUE_BYTES + " bytes, this one " + value.size());
        }
        Put put = Put.newBuilder().setKey(key.bytes()).setValue(value).build();
        return with(Command.newBuilder().setPut(put), condition);
    }

    public static Command delete(Key key, Condition condition) {
        Delete delete = Delete.newBuilder().setKey(key.bytes()).build();
        return with(Command.newBuilder().setDelete(delete), condition);
    }

    private static Command with(Command.Builder command, Condition condition) {
        return condition.equals(NONE)
                ? command.build()
                : command.setCondition(condition).build();
    }

    /** Check the transaction with {@link Transactions} first. Needs version 5 of the rules. */
    public static Command transaction(KeyTransaction transaction) {
        return Command.newBuilder().setTransaction(transaction).build();
    }

    /** Deletes keys that are due. Needs version 5 of the rules. */
    public static Command expire() {
        return Command.newBuilder().setExpire(Expire.getDefaultInstance()).build();
    }

    /** Forgets the changes up to this revision. Needs version 5 of the rules. */
    public static Command compact(long revision) {
        return Command.newBuilder()
                .setCompact(Compact.newBuilder().setRevision(revision))
                .build();
    }

    /** Adds an idempotency key to the change, so that it is applied once however often it is proposed. */
    public static Command once(ByteString idempotencyKey, Command change) {
        return change.toBuilder().setIdempotencyKey(idempotencyKey).build();
    }

    /** Begins a writer, whose id was never used. Needs version 2 of the rules. */
    public static Command openWriter(long writer, long opener) {
        return Command.newBuilder().setOpenWriter(writer).setOpener(opener).build();
    }

    /** Ends a writer. Needs version 2 of the rules. */
    public static Command closeWriter(long writer) {
        return Command.newBuilder().setCloseWriter(writer).build();
    }

    /**
     * The same put, delete or transaction, to be made once however often it is proposed. Needs version 2 of the rules.
     *
     * @param settled the writer will not ask again for this number, or a lower one
     */
    public static Command numbered(long writer, long number, long settled, Command change) {
        return Command.newBuilder()
                .setNumbered(Numbered.newBuilder()
                        .setWriter(writer)
                        .setNumber(number)
                        .setSettled(settled)
                        .setChange(change))
                .build();
    }

    /** Changes the store's settings. */
    public static Command set(SettingsChange change) {
        return Command.newBuilder().setSettings(change).build();
    }

    public static Condition always() {
        return NONE;
    }

    public static Condition absent() {
        return Condition.newBuilder().setKind(Condition.Kind.ABSENT).build();
    }

    public static Condition present() {
        return Condition.newBuilder().setKind(Condition.Kind.PRESENT).build();
    }

    /** Holds where the key's last change is one of these revisions. */
    public static Condition revision(Collection<Long> revisions) {
        return Condition.newBuilder()
                .setKind(Condition.Kind.REVISION)
                .addAllRevisions(revisions)
                .build();
    }
}
