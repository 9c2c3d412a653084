package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupStart;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SegmentStart;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Truncation;
import io.reactorraft.spi.DiskFullException;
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
import org.jspecify.annotations.Nullable;

/**
 * Turns what is to be written into numbered records, documents and segments, and knows how far they are durable.
 *
 * <p>Invariant: {@code durable <= last}, and both only grow. Used on the log's thread alone.
 */
final class WalWriter implements AutoCloseable {

    /** What records take beside themselves: the heads of documents, and the indexes that Chronicle adds. */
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
    private final CacheBudget caches;

    /** What the views are to show once it is committed, in order. */
    private final List<Runnable> unshown = new ArrayList<>();

    private long last;
    private long durable;
    private boolean mustSync;

    /** Where the document that is being encoded lies, once the appender has told it. */
    private AtomicLong position = new AtomicLong();

    /** The version in the heads of segments. It rises when a feature is first used, so that a rollback works until then. */
    private int format;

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
        this.caches = new CacheBudget(groups, wiring.sizes().budget().cacheBytes(), this::measureCache);
        this.format = found.format();
        this.last = found.lastRecord();
        this.durable = found.lastRecord();
    }

    /** Begins this opening's first segment, and makes it and everything before it durable. */
    void begin() throws IOException {
        reader.begin(owner.getChecksumSeed());
        head();
        commitDurably();
        mark.sync();
    }

    /** The 16 random bytes that were made with the directory. */
    ByteString dataId() {
        return owner.getDataId();
    }

    /** Refuses a group, before anything of it is written, that would leave no room in a segment for entries. */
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

    /** Refuses an entry, or the start of a group with its mark, that no segment could hold. */
    void checkSize(MessageLite payload, GroupLog group) {
        if (payload.getSerializedSize() > config.maxPayloadBytes()) {
            String what = payload instanceof Entry entry ? "entry " + entry.getIndex() : "the snapshot mark";
            throw new IllegalArgumentException(what + " of group " + group.groupId() + " has "
                    + payload.getSerializedSize() + " bytes, and a record of a segment of " + config.segmentBytes()
                    + " bytes takes " + config.maxDocumentBytes() + " at most");
        }
    }

    /**
     * Refuses, before anything of it is written, what the disk has no room for.
     *
     * @param bytes of all its records
     * @param largest payload of any of them
     * @param mayUseSpare whether it may use what is kept for the time when the disk is full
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

    /** Why entries are, or soon will be, refused; null: they are not. From any thread. */
    @Nullable
    String full() {
        String why = writer.diskFullReason();
        return why == null || writer.acceptsSmallerAppends() ? null : why;
    }

    /** The view shows it after the next {@link #commit}. The same holds for marks and entries. */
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

    /** Entries replace those from their first index on. */
    void entries(GroupLog group, List<Entry> entries) throws IOException {
        introduce(group);
        long before = entries.get(0).getIndex() - 1;
        if (before < group.last()) {
            Truncation truncation = Truncation.newBuilder()
                    .setAfter(before)
                    .setTerm(group.term(before))
                    .build();
            add(RecordType.TRUNCATE, group.number(), truncation);
            group.truncate(before);
        }
        for (int done = 0; done < entries.size(); ) {
            done += fillDocument(group, entries.subList(done, entries.size()));
        }
        mustSync |= config.syncEntries();
        unshown.add(() -> measureCache(group));
    }

    /** Writes as many of the entries as go into one document, and says how many. */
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
        AtomicLong document = position;
        boolean isShared = groups.isShared();
        unshown.add(() -> {
            long at = isShared ? EntryIndex.ofRecord(document.get(), SegmentWriter.HEADER + begin) : document.get();
            group.view().append(written, at, bytes);
            caches.added(written.size(), bytes);
        });
        return count;
    }

    /** Takes a group out of the log, durably, and removes the segments that stayed for it. */
    void delete(GroupLog group) throws IOException {
        if (format < RecordLayout.FORMAT_WITH_DELETIONS) {
            format = RecordLayout.FORMAT_WITH_DELETIONS;
            if (writer.mayRoll()) {
                roll(); // an older release then says that the format is newer, and not that the log is damaged
            }
        }
        add(RecordType.GROUP_DELETED, group.number(), DeletedGroups.record(group.groupId()));
        commitDurably();
        mark.sync(); // or an older release might take the record for a torn tail
        groups.delete(group);
        measureCache(group);
        removeUnneeded();
    }

    /** Refuses a rejoin for which there is no room. The first one needs a new segment. */
    void checkRejoin(GroupStart start) {
        checkHead(start);
        checkRoom(sizeOf(start), start.getSerializedSize(), false);
        if (format < RecordLayout.FORMAT_WITH_REJOINS && !writer.mayRoll()) {
            throw diskFull();
        }
    }

    /** Gives a group its data id and lifts its ban, in one record. Nobody sees either before that record is durable. */
    void rejoin(GroupStart start) throws IOException {
        if (format < RecordLayout.FORMAT_WITH_REJOINS) {
            format = RecordLayout.FORMAT_WITH_REJOINS;
            roll(); // the head that older releases refuse is durable before the record
        }
        GroupStart numbered = start.toBuilder().setNumber(groups.freeNumber()).build();
        add(RecordType.GROUP_REJOINED, numbered.getNumber(), numbered);
        commitDurably();
        groups.rejoin(numbered).startBytes(sizeOf(numbered));
    }

    /** Forgets that a group of this id was deleted. */
    void reuse(String groupId) throws IOException {
        add(RecordType.ID_REUSED, 0, DeletedGroups.record(groupId));
        mustSync = true;
        groups.deleted().remove(groupId);
    }

    /** Hands what was written to the segment, makes it durable if any of it must be, and shows it. */
    void commit() throws IOException {
        flush();
        if (mustSync && durable < last) {
            sync();
        }
        mustSync = false;
        writingNanos = 0; // or writes that nobody waits for would count for the next sync
        unshown.forEach(Runnable::run);
        unshown.clear();
        if (hasRolled) { // the last entries of the full segment were not shown when it ended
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

    /** Prepares the next write, while nobody waits for it. */
    void touchNext() {
        writer.touchNext();
    }

    /** The segment that is written. */
    Path file() {
        return writer.path(writer.cycle());
    }

    /** Whether a power cut now would leave a {@code wal.mark} that names the last durable record. From any thread. */
    boolean isSettled() {
        return mark.isSynced();
    }

    /** Makes {@code wal.mark} durable. For a log that has fallen quiet, as this takes as long as the sync of a batch. */
    void settle() throws IOException {
        mark.sync();
    }

    /** A group lets go of a prefix of its log. Segments that every group has let go of are removed, oldest first. */
    void compact(GroupLog releasing, long upTo) throws IOException {
        releasing.release(upTo);
        removeUnneeded();
    }

    private void removeUnneeded() throws IOException {
        int removable = retention.removable(segments);
        if (removable == 0) {
            retention.review(segments);
            return;
        }
        commitDurably(); // the head that stands in for what goes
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

    /** Everything that is written is made durable; nothing can be written any more. */
    @Override
    public void close() throws IOException {
        try (mark;
                writer) {
            commitDurably();
            mark.sync();
        }
    }

    /** Gives up files without another word to the disk, after a failure, which stays the one that is told. */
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

    /** Begins another document or another segment where the next record does not fit. */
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
        if (encoder.isEmpty()) {
            return;
        }
        long started = System.nanoTime();
        long at = writer.write(encoder.bytes(), last);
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
        sync(); // the records after it then prove that it was durable, as it has no repair note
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

    /** Reports what the newest entries of a group take in memory now. */
    private void measureCache(GroupLog group) {
        timer.cached(group.groupId(), group.view().cachedBytes());
    }

    private void measure() {
        timer.size(sealedBytes + writer.allocatedBytes());
    }

    /** The first records of a segment, from which alone a log can go on. */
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
                .setFormatVersion(format)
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
