package io.reactorraft.simulation.replicas;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.StoreNote;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A ledger in a store of two real files, the lines and the note. It keeps the contract of {@link DiskStateMachine} and no more: a crash
 * loses all that was not committed, a restore writes through, and a store that is half deleted opens with what is left. It reports each
 * call that the contract forbids, and passes the {@link StoreTraps} in each step.
 */
final class DiskLedger extends Ledger implements DiskStateMachine<Long, Long> {
    static final String NOTE_FILE = "note";
    static final String LINES_FILE = "lines";

    /** An entry counts for at least so many bytes towards the next commit. */
    private static final int LEAST_ENTRY_BYTES = 32;

    /** Skipped entries count for nothing. */
    private static final int UNCOUNTED_ENTRIES = 12;

    private static final int MOST_COMMIT_BYTES = 1 << 20;

    private final Replica replica;
    private final Group group;
    private final SimulatedWorld world;
    private @Nullable Path directory; // null: the store is closed
    private FileImage filesWhenClosed;
    private boolean wasOpened;
    private boolean isNew; // nothing has happened since an empty directory was opened
    private boolean hasNote;
    private boolean isRestoring;
    private boolean hasChanges;
    private boolean hasFailed; // the open transaction may have half an effect
    private boolean hasDroppedChanges;
    private int readers;
    private long notedIndex;
    private long dueEntries;
    private long firstAppliedIndex = Long.MAX_VALUE;

    DiskLedger(Replica replica, Group group) {
        super(replica, group.oracle(), group.whenEmpty());
        this.replica = replica;
        this.group = group;
        this.world = group.world();
        this.filesWhenClosed = FileImage.of(replica.host().dataDir());
    }

    /** Where the state of a note ends. The table of stored formats has the layout. */
    static SnapshotMetadata endOf(ByteString note) {
        try {
            return StoreNote.parseFrom(note.substring(2 * Integer.BYTES, note.size() - Integer.BYTES))
                    .getSnapshot();
        } catch (InvalidProtocolBufferException garbled) {
            throw new IllegalStateException("the note has another format", garbled);
        }
    }

    boolean isOpen() {
        return directory != null;
    }

    /** Whether a snapshot of it is being read. */
    boolean isRead() {
        return readers > 0;
    }

    /** Whether the open transaction has changed anything. */
    boolean hasChanges() {
        return hasChanges;
    }

    /** Whether the last close has dropped changes. */
    boolean hasDroppedChanges() {
        return hasDroppedChanges;
    }

    /** The lowest index that this process has applied. */
    long firstAppliedIndex() {
        return firstAppliedIndex;
    }

    @Override
    public Optional<ByteBuffer> open(Path in) throws IOException {
        forbid(isOpen(), "opens its store twice");
        Path noteFile = in.resolve(NOTE_FILE);
        Path linesFile = in.resolve(LINES_FILE);
        isNew = Files.notExists(noteFile) && Files.notExists(linesFile);
        CrashPoint after = passBeforeOpen();
        wasOpened = true;
        mayFail(StoreReached.IO_ERROR_IN_OPEN, 1);
        ByteBuffer lines =
                ByteBuffer.wrap(Files.exists(linesFile) ? Files.readAllBytes(linesFile) : new byte[Integer.BYTES]);
        if (!isWhole(lines)) {
            throw new IOException("the lines of the store are torn");
        }
        read(lines);
        directory = in;
        hasNote = Files.exists(noteFile);
        hasFailed = false;
        dueEntries = Long.MAX_VALUE;
        ByteString note = hasNote ? ByteString.copyFrom(Files.readAllBytes(noteFile)) : null;
        if (note != null && !replica.isToBeRefused()) {
            goOnFrom(note);
            countOpen(after);
        }
        pass(after);
        return Optional.ofNullable(note).map(ByteString::asReadOnlyByteBuffer);
    }

    /** Answers the crash point after the open. */
    private CrashPoint passBeforeOpen() {
        if (isNew) {
            if (filesWhenClosed.files().containsKey(FileImage.NOTE) && isAlive()) {
                group.traps().pass(replica, CrashPoint.WHILE_THE_DIRECTORY_IS_EMPTIED, this::halfEmptied);
            }
            pass(CrashPoint.BEFORE_THE_OPEN_OF_A_NEW_STORE);
            return CrashPoint.AFTER_THE_OPEN_OF_A_NEW_STORE;
        }
        pass(wasOpened ? CrashPoint.BEFORE_THE_OPEN_OF_A_SKIP : CrashPoint.BEFORE_THE_OPEN_OF_A_START);
        return wasOpened ? CrashPoint.AFTER_THE_OPEN_OF_A_SKIP : CrashPoint.AFTER_THE_OPEN_OF_A_START;
    }

    /** The store is not called while its files are deleted. So this crash comes afterwards, and brings some of them back. */
    private FileImage halfEmptied(FileImage emptied) {
        long left = world.between(1, 3);
        return emptied.with(
                        FileImage.NOTE,
                        left == 1 ? null : filesWhenClosed.files().get(FileImage.NOTE))
                .with(
                        FileImage.LINES,
                        left == 2 ? null : filesWhenClosed.files().get(FileImage.LINES));
    }

    private void countOpen(CrashPoint after) {
        if (!isAlive()) {
            return;
        }
        long mark = replica.host().snapshotIndex();
        if (after == CrashPoint.AFTER_THE_OPEN_OF_A_SKIP) {
            group.count(StoreReached.SKIP_FROM_A_NOTE);
        } else if (notedIndex >= mark) {
            group.count(StoreReached.START_FROM_A_NOTE);
            if (notedIndex > mark) {
                group.count(StoreReached.START_FROM_A_NOTE_AFTER_THE_MARK);
            }
        }
    }

    private void goOnFrom(ByteString note) {
        long due = Math.min(MOST_COMMIT_BYTES, group.config().snapshotLogBytes());
        notedIndex = endOf(note).getIndex();
        dueEntries = Math.max(due, note.size()) / LEAST_ENTRY_BYTES + UNCOUNTED_ENTRIES;
    }

    @Override
    public Long apply(Committed<Long> entry) {
        requireUsable("applies index " + entry.index());
        forbid(!hasNote, "applies index " + entry.index() + " before the store's first commit");
        if (isAlive()) {
            long uncommitted = Math.min(replica.node().status().appliedIndex(), entry.index()) - notedIndex;
            forbid(uncommitted > dueEntries, "has applied " + uncommitted + " entries without a commit");
        }
        Line before = state();
        firstAppliedIndex = Math.min(firstAppliedIndex, entry.index());
        try {
            if (entry.command() != FILLER) {
                failHalfWay(entry);
            }
            return super.apply(entry);
        } finally {
            hasChanges |= state().hash() != before.hash();
            hasFailed |= state().command() < 0;
        }
    }

    private void failHalfWay(Committed<Long> entry) {
        try {
            mayFail(StoreReached.IO_ERROR_IN_APPLY, world.percent(25) ? 1 : 0);
        } catch (IOException failed) {
            applyHalf(entry);
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    Line query() {
        requireUsable("runs a query");
        return state();
    }

    @Override
    public long stateHash(int inForce) {
        group.count(StoreReached.HASH_OF_A_STORE);
        return super.stateHash(inForce);
    }

    @Override
    public void begunAnew(int version) {
        requireUsable("calls begunAnew");
        hasChanges = true;
        group.count(StoreReached.BEGUN_ANEW_IN_A_STORE);
    }

    @Override
    public void timeSetBack(Instant time) {
        requireUsable("calls timeSetBack");
        hasChanges = true;
    }

    @Override
    public void commit(ByteBuffer given) throws IOException {
        requireUsable("commits");
        forbid(hasFailed, "commits after a failure in the same transaction");
        ByteString note = ByteString.copyFrom(given);
        boolean isFirst = !hasNote;
        pass(isFirst ? CrashPoint.BEFORE_THE_FIRST_COMMIT : CrashPoint.BEFORE_A_COMMIT);
        hasFailed = true; // unless this call returns
        mayFail(StoreReached.IO_ERROR_IN_COMMIT, 1);
        if (isAlive()) {
            write(LINES_FILE, bytesOf(state()).array());
            write(NOTE_FILE, note.toByteArray());
            goOnFrom(note);
            tellOfCommit(endOf(note));
        }
        isNew = false;
        hasNote = true;
        hasChanges = false;
        mayFail(StoreReached.IO_ERROR_AFTER_COMMIT, 1);
        hasFailed = false;
        pass(isFirst ? CrashPoint.AFTER_THE_FIRST_COMMIT : CrashPoint.AFTER_A_COMMIT);
    }

    private void tellOfCommit(SnapshotMetadata end) {
        world.tell(replica.id(), () -> "commits " + state() + " with a note of index " + notedIndex);
        forbid(state().index() > notedIndex, "commits " + state() + " with a note that ends at index " + notedIndex);
        group.oracle().shown(replica.id(), "commits", Machine.APPLICATION, notedIndex, state());
        group.count(StoreReached.COMMIT);
        if (readers > 0) {
            group.count(StoreReached.SNAPSHOT_READ_ACROSS_A_COMMIT);
        }
        if (group.hasSlowLedgers() && !end.getGroup().getPartsList().isEmpty()) {
            group.count(StoreReached.COMMIT_THAT_WAITS_FOR_A_PART);
        }
    }

    @Override
    public void close() throws IOException {
        if (!isOpen() || !isAlive()) {
            directory = null;
            return;
        }
        forbid(readers > 0, "closes its store while a snapshot of it is read");
        pass(CrashPoint.BEFORE_A_CLOSE);
        world.tell(replica.id(), () -> "closes its store");
        directory = null;
        hasDroppedChanges = hasChanges;
        hasChanges = false;
        filesWhenClosed = FileImage.of(replica.host().dataDir());
        mayFail(StoreReached.IO_ERROR_IN_CLOSE, 2);
        pass(CrashPoint.AFTER_A_CLOSE);
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        requireUsable("takes a snapshot");
        forbid(hasChanges || !hasNote, "takes a snapshot of changes that are not committed");
        readers++;
        Mono<ByteBuffer> lastRead = Mono.fromCallable(() -> {
            mayFail(StoreReached.IO_ERROR_IN_SNAPSHOT, 3);
            return null;
        });
        boolean[] hasEnded = {false};
        Runnable end = () -> {
            readers -= hasEnded[0] ? 0 : 1;
            hasEnded[0] = true;
        };
        return super.snapshot()
                .concatWith(aWhile(40).then(lastRead))
                .doOnTerminate(end)
                .doOnCancel(() -> {
                    if (!hasEnded[0] && isAlive()) {
                        group.count(StoreReached.SNAPSHOT_CANCELLED);
                    }
                    end.run();
                });
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        requireUsable("restores a snapshot");
        forbid(!isNew, "restores a snapshot into a store that is not new");
        isNew = false;
        isRestoring = true;
        return snapshot.concatMap(buffer -> Mono.fromCallable(() -> writeThrough(buffer)))
                .then(aWhile(10))
                .doOnTerminate(() -> isRestoring = false)
                .doOnCancel(() -> isRestoring = false);
    }

    private boolean writeThrough(ByteBuffer buffer) throws IOException {
        forbid(!isOpen(), "goes on with a restore after it has closed the store");
        read(buffer);
        byte[] lines = bytesOf(state()).array();
        write(LINES_FILE, Arrays.copyOf(lines, lines.length / 2));
        pass(CrashPoint.IN_A_RESTORE);
        hasFailed = true; // unless this call returns
        mayFail(StoreReached.IO_ERROR_IN_RESTORE, 8);
        write(LINES_FILE, lines);
        hasFailed = false;
        return true;
    }

    private void write(String file, byte[] content) throws IOException {
        if (isAlive() && directory != null) {
            Files.write(directory.resolve(file), content);
        }
    }

    /** A process that has died runs on to the end of its task. Nothing that it does then counts. */
    private boolean isAlive() {
        return replica.runs(this);
    }

    private void pass(CrashPoint point) {
        if (isAlive()) {
            group.traps().pass(replica, point);
        }
    }

    private void mayFail(StoreReached where, int percent) throws IOException {
        if (isAlive()) {
            group.traps().mayFail(replica, where, percent);
        }
    }

    private void requireUsable(String what) {
        forbid(!isOpen(), what + " while its store is closed");
        forbid(isRestoring, what + " during a restore");
    }

    private void forbid(boolean happens, String what) {
        if (happens && isAlive()) {
            world.violation(replica.id() + " " + what);
        }
    }
}
