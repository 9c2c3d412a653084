package io.reactorraft.wal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.GroupStart;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SegmentStart;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Truncation;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.wal.internal.groups.EntryIndex;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays all records of all segments in order, without changing any file. It rejects a damaged log, naming the file and offset.
 *
 * <p>Only unacknowledged data at the end may be missing, which is called a torn tail. So the last segment may end anywhere, unless the file
 * {@code wal.mark} or a later record proves that more data was durable.
 */
final class Recovery {
    private static final Logger log = LoggerFactory.getLogger(Recovery.class);

    private static final long NANOS_BETWEEN_WORDS = TimeUnit.SECONDS.toNanos(3);

    private final LogDirectory directory;
    private final LogStore.@Nullable Owner expected;
    private final GroupLogs groups;
    private final RecordReader reader = new RecordReader();
    private final EntryHead entry = new EntryHead();
    private final List<Segment> live = new ArrayList<>();
    private final List<Segment> obsolete = new ArrayList<>();
    private @Nullable SegmentHead owner;

    /** The files without a complete header, each with the error to report if that file turns out to be needed. */
    private final Map<Segment, StartRefusedException> halfMade = new LinkedHashMap<>();

    private @Nullable String tear;
    private @Nullable Repair repair;
    private long lastRecord;
    private long lastValidRecord;
    private long nextWord = System.nanoTime() + NANOS_BETWEEN_WORDS;

    /** Prepares the recovery. {@code expected} is the cluster and node that the log must belong to, or null to accept any owner. */
    Recovery(LogDirectory directory, LogStore.@Nullable Owner expected, GroupLogs groups) {
        this.directory = directory;
        this.expected = expected;
        this.groups = groups;
    }

    /**
     * The result of the recovery. The recovered groups are in the {@link GroupLogs} that the caller passed.
     *
     * @param owner the header of the oldest segment, or null for a new log
     * @param tear the location of an incomplete, unacknowledged write at the end, or null
     * @param repair the bytes that must be written to repair the last segment, or null
     * @param lastRecord the number of the last valid record that is kept
     * @param live the segments that hold records, oldest first
     * @param obsolete the segments to delete once the next segment is durable
     */
    record Result(
            @Nullable SegmentHead owner,
            @Nullable String tear,
            @Nullable Repair repair,
            long lastRecord,
            List<Segment> live,
            List<Segment> obsolete) {

        List<Segment> segments() {
            return Stream.concat(live.stream(), obsolete.stream()).toList();
        }
    }

    /** The correct bytes for a damaged part of a segment. */
    record Repair(Path segment, RepairNote.Mended mended) {}

    Result run() throws IOException {
        List<Segment> segments = directory.segments();
        List<SegmentHead> heads = heads(segments);
        for (int i = 0; i < heads.size(); i++) {
            boolean isLast = i + 1 == heads.size();
            try {
                replay(heads.get(i), isLast ? Long.MAX_VALUE : heads.get(i + 1).previous());
            } catch (IOException e) {
                throw unreadable(heads.get(i).segment(), e);
            }
            sayHowFar(i + 1, heads.size());
        }
        checkHalfMade();
        long durable = WalMark.read(directory.root(), owner == null ? null : owner.dataId());
        checkNothingDurableIsMissing(durable, segments);
        for (GroupLog group : groups.numbered()) {
            checkNothingIsMissingBefore(group);
            group.recovered();
        }
        return new Result(owner, tear, repair, lastRecord, live, obsolete);
    }

    /** Logs progress periodically, so that the recovery of a large log does not look like a hang. */
    private void sayHowFar(int segments, int of) {
        if (System.nanoTime() >= nextWord) {
            nextWord = System.nanoTime() + NANOS_BETWEEN_WORDS;
            log.info("{}: read back {} of {} segments, up to record {}", directory.root(), segments, of, lastRecord);
        }
    }

    /**
     * Reads the headers of all segments. Each crash or failed start can leave a file without a complete header. Such a file held no data if
     * the record numbers of the segments around it are contiguous.
     */
    private List<SegmentHead> heads(List<Segment> segments) throws IOException {
        List<SegmentHead> heads = new ArrayList<>();
        for (Segment segment : segments) {
            try (FileChannel channel = open(segment)) {
                if (channel.size() > WalConfig.MAX_FILE_BYTES) {
                    throw damaged(segment, WalConfig.MAX_FILE_BYTES, "it is longer than any segment");
                }
                reader.start(channel);
                SegmentHead head = SegmentHead.read(segment, reader);
                if (head != null) {
                    checkOwner(head);
                    heads.add(head);
                } else {
                    halfMade.put(segment, damaged(segment, reader.offset(), reader.stop()));
                }
            } catch (IOException e) {
                throw unreadable(segment, e);
            }
        }
        return heads;
    }

    private void checkOwner(SegmentHead head) {
        SegmentStart start = head.start();
        Segment segment = head.segment();
        if (start.getFormatVersion() > RecordLayout.FORMAT_VERSION) {
            throw new StartRefusedException(
                    Kind.NEWER,
                    segment.path() + ":0 has format " + start.getFormatVersion() + ", and this version knows "
                            + RecordLayout.FORMAT_VERSION
                            + " at most; run the version that wrote it, or a later one");
        }
        if (!start.getKeyId().isEmpty()) {
            throw new StartRefusedException(
                    Kind.NEWER,
                    segment.path() + ":0 is encrypted with key " + start.getKeyId()
                            + ", and this version knows no encryption; run the version that wrote it, or a later one");
        }
        if (expected != null
                && !(start.getClusterId().equals(expected.clusterId())
                        && start.getNodeId().equals(expected.nodeId()))) {
            throw new StartRefusedException(
                    Kind.FOREIGN,
                    segment.path() + ":0 belongs to node " + start.getNodeId() + " of cluster " + start.getClusterId()
                            + ", not to node " + expected.nodeId() + " of cluster " + expected.clusterId()
                            + "; use this node's own directory");
        }
        if (start.getSegment() != segment.cycle()) {
            throw damaged(
                    segment, 0, "it is segment " + start.getSegment() + ", and its name is that of " + segment.cycle());
        }
        if (owner == null) {
            owner = head;
        } else if (!owner.dataId().equals(head.dataId())) {
            throw new StartRefusedException(
                    Kind.FOREIGN,
                    segment.path() + ":0 was made with another data directory than "
                            + owner.segment().path() + "; put back the files that belong together");
        }
    }

    /** Replays a segment up to record {@code limit}, which the header of the next segment names as its predecessor. */
    private void replay(SegmentHead head, long limit) throws IOException {
        Segment segment = head.segment();
        if (limit == head.previous()) {
            obsolete.add(segment); // the next segment continues from the same record, and so replaces this one
            return;
        }
        boolean first = live.isEmpty();
        if (!first && head.previous() != lastRecord) {
            blameTheHeadless(live.get(live.size() - 1));
            throw damaged(
                    segment,
                    0,
                    "it follows record " + head.previous() + ", and the log before it ends with record " + lastRecord
                            + ": a segment is missing");
        }
        if (first) {
            lastRecord = head.previous();
        }
        try (FileChannel channel = open(segment)) {
            reader.seed(head.seed());
            reader.start(channel);
            long end = replayUpTo(limit, head, 0);
            if (limit == Long.MAX_VALUE) {
                RepairNote.Mended mended = reader.mend(channel, head.seed(), lastRecord);
                if (mended != null) {
                    repair = new Repair(segment.path(), mended);
                    end = replayUpTo(limit, head, end);
                }
                checkTail(segment, end);
            } else if (lastRecord < limit) {
                String why = reader.endsClean()
                        ? "it ends with record " + lastRecord + ", and the next segment there is follows record "
                                + limit + ": a segment is missing"
                        : reader.stop();
                blameTheHeadless(segment);
                throw damaged(segment, reader.offset(), why);
            }
            segment = segment.endingAt(end);
        }
        lastValidRecord = lastRecord;
        boolean idle = limit == Long.MAX_VALUE && lastRecord == head.lastRecord();
        if (idle) {
            lastRecord = head.previous();
        }
        (idle ? obsolete : live).add(segment);
    }

    /** Replays records until the reader stops. Returns the end offset of the last record, or {@code end} if there was none. */
    private long replayUpTo(long limit, SegmentHead head, long end) throws IOException {
        long lastEnd = end;
        while (lastRecord < limit && reader.next()) {
            if (repair != null && reader.number() <= lastRecord) {
                continue; // already replayed before its batch of records was repaired
            }
            if (reader.number() != lastRecord + 1) {
                reader.refuse("record " + reader.number() + " stands where " + (lastRecord + 1) + " belongs");
                break;
            }
            replay(head);
            lastEnd = reader.end();
        }
        return lastEnd;
    }

    /**
     * Checks the end of the last segment. Invalid data there is an incomplete write, unless a later record proves that it was durable.
     *
     * @param lastEnd the end of the last valid record. The search starts there, because a corrupt length may have skipped valid records
     */
    private void checkTail(Segment segment, long lastEnd) throws IOException {
        checkNothingProvesMore(segment, lastEnd);
        if (!reader.endsClean()) {
            tear = segment.path() + ":" + reader.offset() + ": " + reader.stop();
        }
    }

    /** Throws if a record after {@code from} proves that the next record, which is missing, was once durable. */
    private void checkNothingProvesMore(Segment segment, long from) throws IOException {
        long proof = reader.findProof(from, lastRecord + 1);
        if (proof >= 0) {
            String why = reader.stop() + ", though it was durable before the record at " + proof;
            throw damaged(segment, reader.offset(), why);
        }
    }

    /** Called if records are missing after this segment. If a later file has no valid header, reports that file as the damaged one. */
    private void blameTheHeadless(Segment segment) {
        halfMade.forEach((headless, refusal) -> {
            if (headless.cycle() > segment.cycle()) {
                throw refusal;
            }
        });
    }

    /** Marks files without a header as obsolete. Throws if a record in such a file proves that its header was once durable. */
    private void checkHalfMade() throws IOException {
        for (Segment segment : halfMade.keySet()) {
            try (FileChannel channel = open(segment)) {
                reader.start(channel);
                SegmentHead.read(segment, reader);
                if (owner != null) {
                    reader.seed(owner.seed());
                }
                checkNothingProvesMore(segment, 0);
            }
            obsolete.add(segment);
        }
    }

    private void checkNothingDurableIsMissing(long durable, List<Segment> segments) {
        if (durable > lastValidRecord) {
            String place = segments.isEmpty()
                    ? directory.root() + " has no segment"
                    : segments.get(segments.size() - 1).path() + ":" + reader.offset()
                            + " is damaged: the log ends with" + " record " + lastValidRecord;
            throw new StartRefusedException(
                    Kind.DAMAGED,
                    place + ", though record " + durable + " was durable; replace this member, or restore its files");
        }
    }

    private void checkNothingIsMissingBefore(GroupLog group) {
        if (group.lacksEntries() && owner != null) {
            throw damaged(
                    owner.segment(),
                    0,
                    "group " + group.groupId() + " begins after entry "
                            + (group.view().firstIndex() - 1) + ", and no snapshot stands in for it: a segment before "
                            + "this one is missing");
        }
    }

    private void replay(SegmentHead head) throws IOException {
        Segment segment = head.segment();
        try {
            switch (reader.type()) {
                case SEGMENT_START -> {
                    connects(segment, lastRecord == head.previous(), "the start of a segment in its midst");
                    groups.deleted().clear(); // the header lists the deleted ids that are still remembered
                }
                case GROUP_START -> groupStart(head, GroupStart.parseFrom(reader.payload()));
                case ENTRY -> entry(segment);
                case TRUNCATE -> {
                    Truncation truncation = Truncation.parseFrom(reader.payload());
                    connects(segment, group(segment).replay(truncation), "truncation after " + truncation.getAfter());
                }
                case HARD_STATE -> group(segment).hardState(HardState.parseFrom(reader.payload()));
                case SNAPSHOT_MARK ->
                    group(segment).replay(SnapshotMetadata.parseFrom(reader.payload()), reader.logBegins());
                case GROUP_DELETED -> groups.delete(group(segment));
                case GROUP_REJOINED -> {
                    GroupStart start = GroupStart.parseFrom(reader.payload());
                    connects(segment, groups.recover(start, false), "the rejoin of group " + start.getGroupId());
                }
                case ID_REUSED ->
                    groups.deleted()
                            .remove(GroupStart.parseFrom(reader.payload()).getGroupId());
            }
        } catch (InvalidProtocolBufferException e) {
            throw damaged(segment, reader.offset(), "a record cannot be decoded (" + e.getMessage() + ")");
        }
        lastRecord++;
    }

    private void entry(Segment segment) {
        reader.entry(entry);
        long document = EntryIndex.position(segment.cycle(), (int) reader.documentStart());
        long position = groups.isShared()
                ? EntryIndex.ofRecord(document, (int) (reader.offset() - reader.documentStart()))
                : document;
        if (!group(segment).replay(entry.index(), entry.term(), position, (int) (reader.end() - reader.offset()))) {
            connects(segment, false, "entry " + entry.index());
        }
    }

    private void groupStart(SegmentHead head, GroupStart start) {
        if (start.getNumber() == 0 && head.knowsDeletions()) {
            groups.deleted().add(start.getGroupId());
            return;
        }
        GroupLog known = groups.byNumber(start.getNumber());
        boolean connects = known == null ? groups.recover(start, head.knowsDeletions()) : known.endsAt(start);
        connects(head.segment(), connects, "the start of group " + start.getGroupId());
        if (known != null) {
            known.continueFrom(start);
        }
    }

    private GroupLog group(Segment segment) {
        GroupLog group = groups.byNumber(reader.group());
        if (group == null) {
            throw damaged(segment, reader.offset(), "group " + reader.group() + " was never introduced");
        }
        return group;
    }

    private void connects(Segment segment, boolean connects, String what) {
        if (!connects) {
            throw damaged(segment, reader.offset(), what + " does not connect to the log before it");
        }
    }

    private static FileChannel open(Segment segment) throws IOException {
        return FileChannel.open(segment.path(), StandardOpenOption.READ);
    }

    /** Adds the file and offset to a read error. The JDK names the file only if opening it fails. */
    private IOException unreadable(Segment segment, IOException e) {
        return e instanceof FileSystemException
                ? e
                : new IOException(segment.path() + ", read up to byte " + reader.end() + ": " + e.getMessage(), e);
    }

    private static StartRefusedException damaged(Segment segment, long offset, String what) {
        return new StartRefusedException(
                Kind.DAMAGED,
                segment.path() + ":" + offset + " is damaged: " + what + "; replace this member, or restore its files");
    }
}
