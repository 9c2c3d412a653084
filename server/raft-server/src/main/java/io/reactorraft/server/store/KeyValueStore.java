package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.Leaps;
import io.reactorraft.coordination.internal.store.Owners;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.TransactionPlan;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.HashReports;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Leap;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import io.reactorraft.coordination.internal.store.proto.SnapshotHeader;
import io.reactorraft.coordination.internal.store.proto.StoredWriter;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The state machine of the server's key-value store: keys with values, and a revision that counts the changes. A failed
 * condition or a full store is an ordinary result, because the outcome must be the same on every replica.
 *
 * <p>Like every {@link StateMachine}, the store belongs to the node's apply thread, unless a method says "Any thread".
 * So call {@link #view} through {@link io.reactorraft.RaftNode#read}. The view is immutable, and may be passed to other
 * threads.
 */
public final class KeyValueStore implements StateMachine<Command, Result>, BuiltInMachine, HashedState {

    private static final Codec<Command> COMMANDS = codec(Command.parser());
    private static final Codec<Result> RESULTS = codec(Result.parser());

    private final History history = new History();
    private final KeyTable keys = new KeyTable(history);
    private final IdempotencyTable idempotency = new IdempotencyTable();
    private final Writers writers = new Writers();
    private final OldHashReports hashes = new OldHashReports();
    private final AtomicLong expiredKeys = new AtomicLong();
    private final AtomicLong keysEndedWithSession = new AtomicLong();
    private volatile Settings settings = StoreSettings.AT_FIRST;
    private volatile Runnable listener = () -> {};
    private volatile Owners owners = Owners.NONE;
    private volatile boolean awaitsLeap;

    /**
     * Sets the listener that is called on the apply thread when the {@link #history} has advanced. The listener must be
     * quick. Set it before the node starts.
     */
    void onChange(Runnable told) {
        listener = told;
    }

    /** Lets transactions depend on these locks, and ends keys with these sessions. Call it before the node starts. */
    public void dependOn(ServedState locks) {
        consult(locks.owners());
        locks.onSessionEnd(this::endSession);
    }

    void consult(Owners beside) {
        owners = beside;
    }

    /** Deletes the keys of the session, in the entry that ends the session. */
    void endSession(long session) {
        int before = keyCount();
        keys.endSession(session);
        keysEndedWithSession.addAndGet(before - keyCount());
        changed();
    }

    /** Returns the earliest deadline of a key, in the time of the log, or {@link KeyTable#NO_DEADLINE}. Any thread. */
    public long firstDeadlineMillis() {
        return keys.firstDeadlineMillis();
    }

    /** The changes that are kept, to be followed on any thread. */
    History history() {
        return history;
    }

    /** Returns the store at its latest revision. */
    public StoreView view() {
        return new StoreView(history.last(), keys.tree());
    }

    /**
     * Returns the store at this revision. A revision inside a transaction means the end of the transaction. Throws a
     * {@link RevisionException} if the revision is compacted or does not exist yet.
     */
    public StoreView view(long revision) {
        long end = history.endOfTransaction(revision);
        return new StoreView(end, history.treeAt(end));
    }

    /** Returns the replicated settings. Any thread. */
    public Settings settings() {
        return settings;
    }

    /** How many changes the store has seen. Any thread. */
    public long revision() {
        return history.last();
    }

    /** The oldest revision that can be read; watches resume behind it. Any thread. */
    public long compactedRevision() {
        return history.compacted();
    }

    /** Returns the bytes that count against the quota. Any thread. */
    public long bytes() {
        return keys.bytes();
    }

    /** How many keys have a value. Any thread. */
    public int keyCount() {
        return keys.tree().size();
    }

    /** How many keys have a time to live or a session. Any thread. */
    public int expiringKeyCount() {
        return keys.lifetimeCount();
    }

    /** How many keys this replica has deleted after their time to live. It is no part of the replicated state. Any thread. */
    public long expiredKeys() {
        return expiredKeys.get();
    }

    /** As {@link #expiredKeys}, for keys that were deleted at the end of their session. Any thread. */
    public long keysEndedWithSession() {
        return keysEndedWithSession.get();
    }

    /** How many results are remembered for retries. Any thread; a moment old. */
    public int remembered() {
        return idempotency.size();
    }

    /** How many results can be remembered; beyond it new idempotency keys are refused. Any thread. */
    public long mostRemembered() {
        return StoreSettings.maxRemembered(settings);
    }

    /** How many clients number their changes. Any thread. */
    public int writers() {
        return writers.size();
    }

    /** The id of the caller that has opened the writer, 0 if that is not known, or null if this replica has no such writer. Any thread. */
    public @Nullable Long openerOf(long writer) {
        return writers.openerOf(writer);
    }

    /** Whether this caller has more writers or unsettled results than a caller with prefixes may keep. Any thread. */
    public boolean exceedsShareOfWriters(long caller) {
        return writers.exceedsShare(caller);
    }

    /** The writer to close if the caller exceeds that share, or else 0. */
    public long surplusWriterOf(long caller) {
        return writers.surplusOf(caller);
    }

    @Override
    public long stateHash(int version) {
        return hash();
    }

    /** The hash of all that a snapshot holds. Each change updates it, so no key is read. */
    public long hash() {
        return hashWithoutWriters() + writers.hash();
    }

    private long hashWithoutWriters() {
        return history.hash()
                + keys.lifetimeHash()
                + idempotency.hash()
                + hashes.hash()
                + Snapshots.hash(history.last(), history.compacted(), settings);
    }

    @Override
    public Codec<Command> commandCodec() {
        return COMMANDS;
    }

    @Override
    public Codec<Result> resultCodec() {
        return RESULTS;
    }

    @Override
    public Result apply(Committed<Command> entry) {
        long now = entry.time().toEpochMilli();
        idempotency.forget(now, settings.getIdempotencyWindowMillis());
        if (awaitsLeap) {
            leap(entry.time());
            changed();
        }
        Command command = entry.command();
        return switch (command.getChangeCase()) {
            case PUT, DELETE, TRANSACTION ->
                command.getIdempotencyKey().isEmpty() ? change(entry, command) : once(entry, now);
            case NUMBERED -> writers.once(command.getNumbered(), change -> change(entry, change));
            case OPEN_WRITER -> {
                writers.open(command.getOpenWriter(), command.getOpener());
                yield done(entry).build();
            }
            case CLOSE_WRITER -> {
                writers.close(command.getCloseWriter());
                yield done(entry).build();
            }
            case EXPIRE -> {
                int deleted = keys.expire(now);
                expiredKeys.addAndGet(deleted);
                changed();
                yield done(entry).setDeleted(deleted).build();
            }
            case COMPACT -> {
                history.compact(command.getCompact().getRevision());
                yield done(entry).setRevision(history.compacted()).build();
            }
            case LEAP -> leapAfterForce(entry);
            case SETTINGS -> set(entry, command.getSettings());
            case HASH_REQUEST -> {
                hashes.requested(entry.index());
                yield done(entry).build();
            }
            case HASH_REPORT -> {
                hashes.reported(command.getHashReport());
                yield done(entry).build();
            }
            // Halt instead of rejecting: a replica that knows the command would apply it, and the two would differ.
            default ->
                throw new IllegalStateException("the entry at index " + entry.index()
                        + " is a command that this version does not know: run the version of the other members");
        };
    }

    @Override
    public void timeSetBack(Instant time) {
        keys.timeSetBack(time.toEpochMilli());
        setBackIdempotencyKeys(time);
    }

    /** No result is remembered for longer than the window from this time on, and idempotency keys that are made later are taken. */
    public void setBackIdempotencyKeys(Instant time) {
        idempotency.setBack(time.toEpochMilli(), settings.getIdempotencyWindowMillis());
    }

    /**
     * Applies a change that has an idempotency key. A retry gets its first result, and its conditions are not checked
     * again.
     */
    private Result once(Committed<Command> entry, long now) {
        Result answer = idempotency.answer(
                entry.command(), now, settings.getIdempotencyWindowMillis(), StoreSettings.maxRemembered(settings));
        if (answer != null) {
            return answer;
        }
        Result result = change(entry, entry.command());
        if (result.getOutcome() != Outcome.OVER_QUOTA) { // a full store changed nothing, and a retry may succeed
            idempotency.remember(entry.command(), result, now);
        }
        return result;
    }

    private Result change(Committed<Command> entry, Command command) {
        if (command.hasTransaction()) {
            return transact(entry, command.getTransaction());
        }
        ByteString key = command.hasPut()
                ? command.getPut().getKey()
                : command.getDelete().getKey();
        Versioned current = keys.tree().get(key.toByteArray());
        if (!TransactionPlan.holds(command.getCondition(), current)) {
            return TransactionPlan.conditionFailed(current).build();
        }
        if (command.hasPut()) {
            ByteString value = command.getPut().getValue();
            long growth = keys.tree().growth(key.toByteArray(), value);
            if (growth > 0 && bytes() + growth > settings.getQuotaBytes()) {
                return Result.newBuilder().setOutcome(Outcome.OVER_QUOTA).build();
            }
            keys.set(key, value);
            changed();
            return done(entry).build();
        }
        if (current != null) {
            keys.set(key, null);
            changed();
        }
        return done(entry).setDeleted(current == null ? 0 : 1).build();
    }

    private Result transact(Committed<Command> entry, KeyTransaction transaction) {
        Result result = keys.transact(
                transaction, owners, settings.getQuotaBytes(), entry.time().toEpochMilli());
        if (result.getOutcome() != Outcome.DONE) {
            return result;
        }
        changed();
        return done(entry).setDeleted(result.getDeleted()).build();
    }

    private void changed() {
        trim();
        listener.run();
    }

    private void trim() {
        history.trim(settings.getHistory(), StoreSettings.maxHistoryBytes(settings));
    }

    private Result set(Committed<Command> entry, SettingsChange change) {
        if (change.getVersion() > StoreSettings.HIGHEST_VERSION) {
            throw new IllegalStateException("the entry at index " + entry.index() + " has the store follow version "
                    + change.getVersion() + ", which this one does not know: run the version of the other members");
        }
        StoreSettings.Refusal refusal = StoreSettings.refusal(settings, change);
        if (refusal != null) {
            return Result.newBuilder()
                    .setOutcome(Outcome.SETTING_REFUSED)
                    .setField(refusal.field())
                    .setDetail(refusal.detail())
                    .build();
        }
        settings = StoreSettings.changed(settings, change);
        trim();
        return done(entry).build();
    }

    private Result.Builder done(Committed<Command> entry) {
        return Result.newBuilder()
                .setRevision(history.last())
                .setTerm(entry.term())
                .setIndex(entry.index());
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return snapshot(writers.capture(), hash());
    }

    /** A snapshot without the writers. They end with their cluster. */
    public Flux<ByteBuffer> backup() {
        return snapshot(List.of(), hashWithoutWriters());
    }

    private Flux<ByteBuffer> snapshot(List<StoredWriter> stored, long hash) {

        SnapshotHeader header = SnapshotHeader.newBuilder()
                .setFormat(awaitsLeap ? Snapshots.RESTORED_FORMAT : Snapshots.FORMAT)
                .setRevision(history.last())
                .setCompacted(history.compacted())
                .setEntries(history.oldest().size())
                .setChanges(history.size())
                .setRemembered(idempotency.size())
                .setForgottenUntilMillis(idempotency.forgottenUntilMillis())
                .setSettings(settings)
                .setHashReports(hashes.reports())
                .setWriters(stored.size())
                .setLifetimes(keys.lifetimeCount())
                .setHash(hash)
                .build();
        return Snapshots.write(
                history.oldest(), history.capture(), idempotency.remembered(), stored, keys.captureLifetimes(), header);
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }

    /**
     * Replaces the state. The old state is discarded first, so that two states are never in memory. After a damaged
     * snapshot, the store must not be used.
     */
    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return Mono.defer(() -> {
            history().loadBegins();
            keys.clear();
            history.reset(0, SortedTree.empty(), 0);
            idempotency.reset(-1);
            writers.clear();
            Snapshots.Loader loader = new Snapshots.Loader(keys, history, idempotency, writers);
            return snapshot.doOnNext(loader::add).then(Mono.fromRunnable(() -> {
                settings = loader.whole().getSettings();
                awaitsLeap = loader.whole().getFormat() == Snapshots.RESTORED_FORMAT;
                hashes.restore(loader.whole().getHashReports());
                loader.requireHash(hash());
                history().loadEnded();
                listener.run();
            }));
        });
    }

    /**
     * Prepares a restored backup for a new cluster, before a node uses the store. Clients may have seen revisions that the backup lacks, so
     * the revision must leap. All members must begin with the same bytes, so the leap waits for the time of the first command.
     */
    public void prepareNewCluster() {
        keys.endAllSessions(); // a backup has no sessions, so nothing else would ever end their keys
        history.compact(history.last());
        hashes.restore(HashReports.getDefaultInstance());
        awaitsLeap = true;
    }

    /** Whether the store was restored from a backup, and has had no command since. Any thread. */
    public boolean awaitsLeap() {
        return awaitsLeap;
    }

    private void leap(Instant time) {
        history.leapTo(Leaps.after(history.last(), time));
        awaitsLeap = false;
    }

    @Override
    public ByteString commandAfterForce() {
        return Command.newBuilder().setLeap(Leap.getDefaultInstance()).build().toByteString();
    }

    /**
     * The survivor's last entries may never have been committed. The lost cluster has then given their revisions to other values, so no key
     * may keep its revision.
     */
    private Result leapAfterForce(Committed<Command> entry) {
        leap(entry.time());
        keys.renumber(() -> history.compact(history.last()));
        changed();
        return done(entry).build();
    }

    private static <M extends MessageLite> Codec<M> codec(Parser<M> parser) {
        return Codec.of(message -> ByteBuffer.wrap(message.toByteArray()), bytes -> {
            try {
                return parser.parseFrom(bytes);
            } catch (InvalidProtocolBufferException damaged) {
                throw new UncheckedIOException(
                        "a command or result that cannot be read: " + damaged.getMessage(), damaged);
            }
        });
    }
}
