package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupStart;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SegmentStart;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.wal.HeldEntries.Held;
import io.reactorraft.wal.internal.groups.CacheBudget;
import io.reactorraft.wal.internal.groups.DeletedGroups;
import io.reactorraft.wal.internal.groups.EntryIndex;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns writes into numbered records, documents (batches of records) and segment files, and tracks which records are durable.
 *
 * <p>Invariant: {@code durable <= last}, and neither ever decreases. Used only on the log's thread.
 */
final class WalWriter implements AutoCloseable {

    /** An allowance for Chronicle's indexes, and for the header that Chronicle adds to each batch of records. */
    private static final int SLACK = 16 << 10;

    private final WalConfig config;
    private final SegmentSpace room;
    private final GroupLogs groups;
    private final SegmentWriter writer;
    private final WalMark mark;
    private final SyncTimer timer;
    private final LogReader reader;
    private final SegmentStart owner;
    private final BatchEncoder encoder;
    private final List<Segment> segments;
    private final Retention retention;
    private final HeldEntries held;
    private final CacheBudget caches;

    /** The updates to the groups' readable state ({@code GroupView}) that the next {@link #commit} applies, in order. */
    private final List<Runnable> unshown = new ArrayList<>();

    private long last;
    private long durable;
    private boolean mustSync;

    /** The disk position of the document (a batch of records) that is being encoded. It is set when the document is written. */
    private AtomicLong position = new AtomicLong();

    private int headBytes;
    private long sealedBytes;
    private long writingNanos;
    private boolean hasRolled;

    WalWriter(LogOpening.Wiring wiring, SegmentWriter writer, WalMark mark, SegmentStart owner, Recovery.Result found) {
        this.config = wiring.config();
        this.room = wiring.space();
        this.groups = wiring.groups();
        this.timer = wiring.timer();
        this.reader = wiring.reader();
        this.writer = writer;
        this.mark = mark;
        this.owner = owner;
        this.encoder = new BatchEncoder(config.maxDocumentBytes(), new RecordChecksum(owner.getChecksumSeed()));
        this.segments = new ArrayList<>(found.live());
        this.retention = new Retention(groups, wiring.sizes().budget().diskBytes());
        this.held = new HeldEntries(
                groups,
                reader,
                wiring.keepsForMember(),
                config,
                wiring.sizes().budget().diskBytes());
        this.caches = new CacheBudget(groups, wiring.sizes().budget().cacheBytes(), this::measureCache);
        this.last = found.lastRecord();
        this.durable = found.lastRecord();
    }

    /** Starts the first segment after the log is opened, and makes its header durable. */
    void begin() throws IOException {
        reader.begin(owner.getChecksumSeed());
        head();
        commitDurably();
        mark.sync();
    }

    /** Returns the id of the data directory: 16 random bytes that were generated when the log was created. */
    ByteString dataId() {
        return owner.getDataId();
    }

    /** Rejects a new group or snapshot record, before it is written, if it would make the segment header too large. */
    void check(GroupLog group, SnapshotMetadata snapshot) {
        GroupStart start = group.start(snapshot);
        checkSize(start, group);
        checkHead(start);
    }

    private void checkHead(GroupStart start) {
        int bytes = sizeOf(start);
        for (GroupLog other : groups.numbered()) {
            bytes += other.number() == start.getNumber() ? 0 : other.startBytes();
        }
        if (bytes > config.maxHeadBytes()) {
            throw new IllegalArgumentException(
                    "group " + start.getGroupId() + ": the states and marks of all groups would take " + bytes
                            + " bytes at the head of each segment, and " + config.maxHeadBytes() + " are the limit");
        }
    }

    /** Rejects an entry, or a group state with its snapshot record, that exceeds the maximum record size. */
    void checkSize(MessageLite payload, GroupLog group) {
        if (payload.getSerializedSize() > config.maxPayloadBytes()) {
            String what = payload instanceof Entry entry ? "entry " + entry.getIndex() : "the snapshot mark";
            throw new IllegalArgumentException(what + " of group " + group.groupId() + " has "
                    + payload.getSerializedSize() + " bytes, and a record of a segment of " + config.segmentBytes()
                    + " bytes takes " + config.maxDocumentBytes() + " at most");
        }
    }

    /**
     * Rejects a write, before any of it is written, if the disk has no space for it.
     *
     * @param bytes the total size of its records
     * @param largest the size of its largest payload
     * @param mayUseSpare whether it may use the space that is reserved for when the disk is full
     */
    void checkRoom(long bytes, int largest, boolean mayUseSpare) {
        long needed = bytes + encoder.size() + SLACK + (mayUseSpare ? 0 : room.spareBytes());
        int usable = room.bytes() - 2 * SLACK - headBytes - RecordLayout.sizeOf(largest);
        if (!writer.ensureSpace(needed, usable)) {
            throw diskFull();
        }
    }

    private DiskFullException diskFull() {
        String why = Objects.requireNonNullElse(writer.diskFullReason(), "there may be room by now");
        return new DiskFullException("the log takes no entries, as it cannot go on after " + file() + " (" + why
                + "); it goes on by itself once it can");
    }

    /** Returns why entries are, or soon will be, rejected, or null if there is space. Any thread may call it. */
    @Nullable
    String full() {
        String why = writer.diskFullReason();
        return why == null || writer.acceptsSmallerAppends() ? null : why;
    }

    /** Writes a HardState. Like snapshot records and entries, it becomes visible in the group's view at the next {@link #commit}. */
    void hardState(GroupLog group, HardState hardState) throws IOException {
        introduce(group);
        add(RecordType.HARD_STATE, group.number(), hardState);
        mustSync |= group.mustSync(hardState);
        group.hardState(hardState);
        unshown.add(() -> group.view().hardState(hardState));
    }

    void mark(GroupLog group, SnapshotMetadata snapshot) throws IOException {
        boolean logBegins = group.lacks(snapshot);
        introduce(group);
        makeRoom(snapshot.getSerializedSize());
        encode(RecordType.SNAPSHOT_MARK, logBegins ? RecordLayout.LOG_BEGINS : 0, group.number(), snapshot);
        mustSync = true;
        group.mark(snapshot, logBegins);
        group.startBytes(sizeOf(group.start()));
        unshown.add(() -> group.view().mark(snapshot, logBegins));
    }

    /** Writes entries, after truncating any existing entries from their first index onwards. */
    void entries(GroupLog group, List<Entry> entries) throws IOException {
        introduce(group);
        long before = entries.get(0).getIndex() - 1;
        if (before < group.last()) {
            add(RecordType.TRUNCATE, group.number(), group.truncation(before));
            group.truncate(before);
        }
        for (int done = 0; done < entries.size(); ) {
            done += fillDocument(group, entries.subList(done, entries.size()));
        }
        mustSync |= config.syncEntries();
        unshown.add(() -> measureCache(group));
    }

    /** Encodes as many entries as fit into one document (a batch of records), and returns their number. */
    private int fillDocument(GroupLog group, List<Entry> entries) throws IOException {
        makeRoom(entries.get(0).getSerializedSize());
        int begin = encoder.size();
        int count = 0;
        do {
            encode(RecordType.ENTRY, (byte) 0, group.number(), entries.get(count));
            group.append(entries.get(count++));
        } while (count < entries.size() && fits(entries.get(count).getSerializedSize()));
        List<Entry> written = entries.subList(0, count);
        int bytes = encoder.size() - begin;
        group.wrote(bytes);
        held.wrote(bytes);
        AtomicLong document = position;
        boolean isShared = groups.isShared();
        unshown.add(() -> {
            long at = isShared ? EntryIndex.ofRecord(document.get(), SegmentWriter.HEADER + begin) : document.get();
            group.view().append(written, at, bytes);
            caches.added(written.size(), bytes);
        });
        return count;
    }

    /** Durably deletes a group, and then deletes the segments that only this group needed. */
    void delete(GroupLog group) throws IOException {

        add(RecordType.GROUP_DELETED, group.number(), DeletedGroups.record(group.groupId()));
        commitDurably();
        groups.delete(group);
        measureCache(group);
        removeUnneeded();
    }

    /** Rejects a rejoin if there is no space. */
    void checkRejoin(GroupStart start) {
        checkHead(start);
        checkRoom(sizeOf(start), start.getSerializedSize(), false);
    }

    /**
     * Lets a group rejoin as a new member. One record assigns a new id to the group's data, and clears the group's deletion. Neither is
     * visible until that record is durable.
     */
    void rejoin(GroupStart start) throws IOException {

        GroupStart numbered = start.toBuilder().setNumber(groups.freeNumber()).build();
        add(RecordType.GROUP_REJOINED, numbered.getNumber(), numbered);
        commitDurably();
        groups.rejoin(numbered).startBytes(sizeOf(numbered));
    }

    void reuse(String groupId) throws IOException {
        add(RecordType.ID_REUSED, 0, DeletedGroups.record(groupId));
        mustSync = true;
        groups.deleted().remove(groupId);
    }

    /** Writes the encoded records to the segment, fsyncs if any of them requires it, and makes them visible to readers. */
    void commit() throws IOException {
        flush();
        if (mustSync && durable < last) {
            sync();
        }
        mustSync = false;
        writingNanos = 0; // so that writes without an fsync do not inflate the next fsync's duration
        unshown.forEach(Runnable::run);
        unshown.clear();
        if (hasRolled) { // at the time of the roll, the full segment's last entries were not visible yet
            hasRolled = false;
            retention.review(segments);
        }
        writer.prepareNext();
        measure();
    }

    private void commitDurably() throws IOException {
        mustSync = true;
        commit();
    }

    /** Triggers the next write's page fault early, so that it does not delay that write. See {@link SegmentWriter#touchNext}. */
    void touchNext() {
        writer.touchNext();
    }

    Path file() {
        return writer.path(writer.cycle());
    }

    /** Whether {@code wal.mark}, which names the last durable record, has been fsynced since it changed. Any thread may call it. */
    boolean isSettled() {
        return mark.isSynced();
    }

    /** Fsyncs {@code wal.mark}, which names the last durable record. Call it when the log is idle, as it costs as much as a batch. */
    void settle() throws IOException {
        mark.sync();
    }

    /** Releases a prefix of the group's log, and deletes the segments that no group needs any more, oldest first. */
    void compact(GroupLog releasing, long upTo) throws IOException {
        releasing.release(upTo);
        removeUnneeded();
    }

    /**
     * Moves the {@link HeldEntries} of one group if a shared log is over its budget or has filled its disk, and returns whether it did.
     * Call it only between two batches.
     */
    boolean moveHeldEntries() throws IOException {
        if (!groups.isShared() || segments.size() < 2 || (!retention.exceedsBudget() && full() == null)) {
            return false;
        }
        long free = full() == null ? Long.MAX_VALUE : writer.freeBytes() - SLACK;
        Held next = held.next(segments.getFirst().cycle(), writer.cycle(), free);
        if (next == null || !writer.ensureSpace(SLACK + next.bytes(), SLACK + config.maxDocumentBytes())) {
            return false;
        }
        flush();
        if (!writer.fits(Math.toIntExact(SLACK + next.bytes()))) {
            roll();
        }
        move(next.group(), next.entries());
        held.moved(next);
        removeUnneeded();
        return true;
    }

    private void move(GroupLog group, List<Entry> entries) throws IOException {
        long first = entries.getFirst().getIndex();
        AtomicLong document = position;
        encode(RecordType.TRUNCATE, (byte) 0, group.number(), group.truncation(first - 1));
        List<LongSupplier> places = new ArrayList<>();
        for (Entry entry : entries) {
            int offset = SegmentWriter.HEADER + encoder.size();
            places.add(() -> EntryIndex.ofRecord(document.get(), offset));
            encode(RecordType.ENTRY, (byte) 0, group.number(), entry);
        }
        flush(true);
        unshown.add(() -> group.view().move(first, places));
        commitDurably();
        mark.sync(); // otherwise recovery would take later damage inside the move for a torn tail
    }

    private void removeUnneeded() throws IOException {
        int removable = retention.removable(segments);
        if (removable == 0) {
            retention.review(segments);
            return;
        }
        commitDurably(); // the header that replaces the deleted segments must be durable first
        for (int i = 0; i < removable; i++) {
            writer.delete(segments.get(0).path());
            segments.remove(0);
        }
        for (GroupLog group : groups.numbered()) {
            group.compact(segments.get(0).cycle());
            measureCache(group);
        }
        segmentsChanged();
    }

    /** Makes all writes durable, and closes the files. */
    @Override
    public void close() throws IOException {
        try (mark;
                writer) {
            commitDurably();
            mark.sync();
        }
    }

    /** Closes the files after a failure, without an fsync. Further errors are added to that failure as suppressed. */
    void abandon(Throwable failure) {
        try (mark;
                writer) {
            encoder.clear();
        } catch (Throwable alsoBroken) {
            failure.addSuppressed(alsoBroken);
        }
    }

    private void introduce(GroupLog group) throws IOException {
        if (group.number() == 0) {
            groups.number(group);
            GroupStart start = group.start();
            group.startBytes(sizeOf(start));
            add(RecordType.GROUP_START, group.number(), start);
        }
    }

    private static int sizeOf(GroupStart start) {
        return RecordLayout.sizeOf(start.getSerializedSize());
    }

    private void add(RecordType type, int group, MessageLite payload) throws IOException {
        makeRoom(payload.getSerializedSize());
        encode(type, (byte) 0, group, payload);
    }

    private boolean fits(int payloadBytes) {
        return encoder.fits(payloadBytes) && writer.fits(encoder.size() + RecordLayout.sizeOf(payloadBytes));
    }

    /** Starts a new document (a batch of records) or segment if the next record does not fit. */
    private void makeRoom(int payloadBytes) throws IOException {
        if (!encoder.fits(payloadBytes)) {
            flush();
        }
        if (!fits(payloadBytes)) {
            roll();
        }
    }

    private void encode(RecordType type, byte flags, int group, MessageLite payload) {
        byte withUnsynced = RecordLayout.withUnsynced(flags, last - durable);
        last++;
        encoder.add(type, withUnsynced, group, last, payload);
    }

    private void flush() throws IOException {
        flush(false);
    }

    private void flush(boolean isAtomic) throws IOException {
        if (encoder.isEmpty()) {
            return;
        }
        long started = System.nanoTime();
        long at = writer.write(encoder.bytes(), last, isAtomic);
        writingNanos += System.nanoTime() - started;
        encoder.clear();
        position.set(EntryIndex.position(writer.cycle(), Math.toIntExact(at)));
        position = new AtomicLong();
    }

    private void sync() throws IOException {
        long started = System.nanoTime();
        writer.sync();
        durable = last;
        mark.note(durable);
        timer.synced(System.nanoTime() - started + writingNanos, writer.cycle());
        writingNanos = 0;
    }

    private void roll() throws IOException {
        flush();
        sync();
        writer.roll();
        hasRolled = true;
        head();
        sync(); // a damaged header cannot be repaired, so later records must be able to prove that it was durable
    }

    private void segmentsChanged() {
        reader.segments(segments);
        sealedBytes = 0;
        for (Segment sealed : segments.subList(0, segments.size() - 1)) {
            sealedBytes += sealed.bytes();
        }
        retention.review(segments);
        measure();
    }

    private void measureCache(GroupLog group) {
        timer.cached(group.groupId(), group.view().cachedBytes());
    }

    private void measure() {
        timer.size(sealedBytes + writer.allocatedBytes());
    }

    /** Writes the segment header. It repeats the state of all groups, so that earlier segments can be deleted. */
    private void head() throws IOException {
        List<GroupStart> starts = new ArrayList<>();
        for (GroupLog group : groups.numbered()) {
            GroupStart start = group.start();
            starts.add(start);
            group.startBytes(sizeOf(start));
            group.segmentBegins();
        }
        starts.addAll(groups.deleted().records(config.maxDeletedBytes(), WalWriter::sizeOf));
        SegmentStart start = owner.toBuilder()
                .setFormatVersion(RecordLayout.FORMAT_VERSION)
                .setPreviousRecord(last)
                .setGroups(starts.size())
                .setSegment(writer.cycle())
                .build();
        encode(RecordType.SEGMENT_START, (byte) 0, 0, start);
        headBytes = RecordLayout.sizeOf(start.getSerializedSize());
        for (GroupStart group : starts) {
            headBytes += sizeOf(group);
            if (!encoder.fits(group.getSerializedSize())) {
                flush();
            }
            encode(RecordType.GROUP_START, (byte) 0, group.getNumber(), group);
        }
        flush();
        segments.add(new Segment(writer.cycle(), file()).endingAt(room.bytes()));
        segmentsChanged();
    }
}
