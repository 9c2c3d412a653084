package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableCommand;
import io.reactorraft.coordination.proto.TableResult;
import io.reactorraft.coordination.proto.TableResult.Verdict;
import io.reactorraft.coordination.proto.TableTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables, and the commands that change them. It knows keys and bytes, but no table, class or timer. The rows have a
 * {@link KeyTable} of their own, so that full tables leave the shared maps their room. On the apply thread.
 */
public final class RowTable implements KeyTable.Journal {

    /** What {@link RowWrite#getAppends} adds to a key. */
    public static final int APPENDED_BYTES = 2 * Long.BYTES;

    private final KeyTable keys = new KeyTable(this);
    private final LongSupplier nextNumber;
    private final List<StateListener> listeners;
    private List<Change> untold = new ArrayList<>();
    private long epoch;
    private long revision;

    RowTable(LongSupplier nextNumber, List<StateListener> listeners) {
        this.nextNumber = nextNumber;
        this.listeners = listeners;
    }

    public KeyTable keys() {
        return keys;
    }

    public RowSnapshot snapshot() {
        return new RowSnapshot(keys.tree(), epoch, revision);
    }

    /** Whether a command of the tables was ever applied. Until then, the hash is that of version 5. */
    boolean isUsed() {
        return epoch != 0 || revision != 0;
    }

    TableResult apply(TableCommand command, long nowMillis) {
        TableResult.Builder builder = TableResult.newBuilder();
        List<RowRead> lost = new ArrayList<>();
        switch (command.getActionCase()) {
            case BATCH -> apply(command.getBatch(), nowMillis, builder, lost);
            case EXPIRE -> builder.setExpired(keys.expire(nowMillis));
            case ACTION_NOT_SET ->
                throw new IllegalStateException(
                        "the tables have a command that this version does not know: run that of the other members");
        }
        TableResult result = builder.build();
        RowUpdate update = new RowUpdate(snapshot(), untold, command.getBatch(), result, lost);
        untold = new ArrayList<>();
        listeners.forEach(each -> each.rowsChanged(update));
        return result;
    }

    private void apply(TableBatch batch, long nowMillis, TableResult.Builder result, List<RowRead> lost) {
        if (epoch == 0) {
            epoch = nextNumber.getAsLong(); // like a fencing token, it never repeats after a restore
        }
        List<@Nullable RowRead> changedReads = snapshot().changedReads(batch.getTransactionsList());
        for (TableTransaction transaction : batch.getTransactionsList()) {
            boolean mayHold = batch.getEpoch() == epoch;
            for (int i = 0; i < transaction.getAfterCount(); i++) {
                mayHold &= result.getVerdicts(transaction.getAfter(i)) == Verdict.COMMITTED;
            }
            RowRead changed = mayHold ? changedReads.get(result.getVerdictsCount()) : null;
            if (changed != null && transaction.getWritesCount() > 0) {
                lost.add(changed);
            }
            result.addVerdicts(
                    mayHold && changed == null
                            ? commit(transaction, batch.getQuotaBytes(), nowMillis)
                            : Verdict.CONFLICT);
        }
    }

    private Verdict commit(TableTransaction transaction, long quotaBytes, long nowMillis) {
        if (!transaction.getIgnoresQuota() && !fits(transaction, Math.max(0, quotaBytes - keys.bytes()))) {
            return Verdict.FULL;
        }
        for (RowWrite write : transaction.getWritesList()) {
            ByteString key = write.getAppends() ? write.getKey().concat(appended()) : write.getKey();
            if (write.getTtlMillis() != 0) {
                keys.setFor(key, write.getValue(), write.getTtlMillis(), nowMillis);
            } else if (write.hasValue()) {
                keys.set(key, write.getValue());
            } else if (keys.tree().get(key.toByteArray()) != null) {
                keys.set(key, null);
            }
        }
        return Verdict.COMMITTED;
    }

    private ByteString appended() {
        return ByteString.copyFrom(ByteBuffer.allocate(APPENDED_BYTES)
                .putLong(revision + 1)
                .putLong(epoch)
                .flip());
    }

    /** The rows that are replaced are looked up only near the quota. */
    private boolean fits(TableTransaction transaction, long roomBytes) {
        long growth = 0;
        for (RowWrite write : transaction.getWritesList()) {
            int keyBytes = write.getKey().size() + (write.getAppends() ? APPENDED_BYTES : 0);
            growth += write.hasValue() ? Versioned.weight(keyBytes, write.getValue(), write.getTtlMillis() != 0) : 0;
        }
        for (int i = 0; growth > roomBytes && i < transaction.getWritesCount(); i++) {
            ByteString key = transaction.getWrites(i).getKey();
            Versioned replaced = keys.tree().get(key.toByteArray());
            growth -=
                    replaced == null ? 0 : Versioned.weight(key.size(), replaced.value(), replaced.lifetime() != null);
        }
        return growth <= roomBytes;
    }

    @Override
    public long nextRevision(boolean isDelete) {
        return ++revision;
    }

    @Override
    public void add(Change change, SortedTree after) {
        untold.add(change);
    }

    /** The revisions continue, so that the outbox keeps its order. */
    void beginAnew() {
        epoch = 0;
        listeners.forEach(each -> each.rowsReplaced(snapshot()));
    }

    /** Forgets all rows, for those of a snapshot. */
    void restore(long storedEpoch, long storedRevision) {
        keys.clear();
        epoch = storedEpoch;
        revision = storedRevision;
    }
}
