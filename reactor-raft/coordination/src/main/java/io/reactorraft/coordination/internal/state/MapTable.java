package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.rules.MapLimits;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.Owners;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The entries of all shared maps, and the commands that change them. On the apply thread, unless a method says otherwise. */
final class MapTable implements KeyTable.Journal {
    private final KeyTable keys = new KeyTable(this);
    private final FenceCounter numbers;
    private final LongSupplier nextNumber;
    private final Owners owners;
    private final List<StateListener> listeners;
    private final List<Change> untold = new ArrayList<>();

    MapTable(FenceCounter numbers, LongSupplier nextNumber, Owners owners, List<StateListener> listeners) {
        this.numbers = numbers;
        this.nextNumber = nextNumber;
        this.owners = owners;
        this.listeners = listeners;
    }

    KeyTable keys() {
        return keys;
    }

    /** Takes one number, unless the put is refused. */
    Result put(Put put) {
        MapLimits.requireKey(put.getKey());
        Versioned current = keys.tree().get(put.getKeyBytes().toByteArray());
        long revision = current == null ? 0 : current.revision();
        if (put.hasRevision() && put.getRevision() != revision) {
            return Results.answer(Outcome.CHANGED, revision);
        }
        if (put.hasValue()) {
            requireRoom(put.getKeyBytes(), put.getValue());
            keys.set(put.getKeyBytes(), put.getValue());
            return Results.done(numbers.latest());
        }
        if (current != null) {
            keys.set(put.getKeyBytes(), null);
        }
        return Results.done(nextNumber.getAsLong());
    }

    private void requireRoom(ByteString key, ByteString value) {
        MapLimits.requireValue(value);
        if (keys.bytes() + keys.tree().growth(key.toByteArray(), value) > Limits.MAX_MAP_BYTES) {
            throw full();
        }
    }

    private RaftException full() {
        return new RaftException.Rejected(
                "the shared map is full: it has " + keys.bytes() + " of " + Limits.MAX_MAP_BYTES + " bytes");
    }

    Result apply(KeyCommand command, Rules rules, long nowMillis) {
        if (!rules.include(Rules.FIFTH)) {

            return Results.inForce(rules);
        }
        Result.Builder result = Result.newBuilder();
        var ofKeys = result.getKeysBuilder();
        if (command.hasExpire()) {
            ofKeys.setDeleted(keys.expire(nowMillis));
        } else if (command.hasTransaction()) {
            ofKeys.mergeFrom(keys.transact(command.getTransaction(), owners, Limits.MAX_MAP_BYTES, nowMillis));
            switch (ofKeys.getOutcome()) {
                case DONE -> ofKeys.setRevision(numbers.latest());
                case OVER_QUOTA -> throw full();
                case SESSION_FULL -> throw new RaftException.Rejected(Transactions.SESSION_FULL);
                case TOO_MANY_CHANGES -> throw new RaftException.Rejected(Transactions.TOO_MANY_CHANGES);
                default -> {} // a condition has failed, or the session has ended
            }
        }
        return result.build();
    }

    /** A delete takes no number. Keys also end when a group begins anew, where no entry gives the time that the counter may need. */
    @Override
    public long nextRevision(boolean isDelete) {
        return isDelete ? numbers.latest() : nextNumber.getAsLong();
    }

    @Override
    public void add(Change change, SortedTree after) {
        untold.add(change);
        if (change.endsTransaction()) {
            List<Change> together = List.copyOf(untold);
            untold.clear();
            listeners.forEach(each -> each.entriesChanged(together, after));
        }
    }

    void clear() {
        keys.clear();
    }
}
