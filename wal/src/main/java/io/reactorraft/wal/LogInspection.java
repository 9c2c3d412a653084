package io.reactorraft.wal;

import io.reactorraft.proto.GroupStart;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SegmentStart;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.internal.files.DirectoryLock;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A report on a log on disk. The inspection requires that no node is using the log. It changes nothing, and needs no JVM flags.
 *
 * <p>It runs the same recovery as a starting node, so it reports damage exactly if a node would refuse to start with this log.
 *
 * @param owner the cluster and node that the log belongs to, or null if no segment has a readable header
 * @param segments a report on each segment file, oldest first
 * @param groups the state of each group at the end of the log, or where the damage starts
 * @param tornTail the file and offset of an incomplete, unacknowledged write that the next start discards, or null
 * @param repair the file and offset of damage in the last batch that the next start repairs without data loss, or null
 * @param damage a one-line reason why a node would refuse to start, with file and offset if known, or null if it would start
 */
public record LogInspection(
        LogStore.@Nullable Owner owner,
        List<SegmentReport> segments,
        List<GroupReport> groups,
        @Nullable String tornTail,
        @Nullable String repair,
        @Nullable String damage) {

    /**
     * A report on one segment file.
     *
     * @param usedBytes the offset at which the readable records end
     * @param firstRecord the number of the first record, or 0 if there is none
     * @param lastRecord the number of the last record, or 0 if there is none
     * @param records the number of records of each type
     * @param end a human-readable reason why the records end
     */
    public record SegmentReport(
            Path file, long usedBytes, long firstRecord, long lastRecord, Map<String, Long> records, String end) {}

    /**
     * A report on one group.
     *
     * @param firstIndex the index of the first entry in the log, or {@code lastIndex + 1} if there are no entries
     * @param snapshot the latest snapshot that the log has recorded. Its index is 0 if there is none
     */
    public record GroupReport(
            String id,
            long firstIndex,
            long lastIndex,
            long lastTerm,
            HardState hardState,
            SnapshotMetadata snapshot) {}

    /**
     * Inspects the log in a data directory. Blocks until the whole log has been read.
     *
     * @throws StartRefusedException if a running process is using the directory
     * @throws IOException if there is no log, or it cannot be read
     */
    public static LogInspection of(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + " is no directory: give the data directory of a node");
        }
        DirectoryLock.checkFree(directory);
        LogDirectory log = new LogDirectory(directory);
        List<Segment> files = log.segments();
        if (files.isEmpty() && !Files.exists(directory.resolve(WalMark.FILE))) {
            throw new IOException(directory + " holds no log: give the data directory of a node");
        }
        List<SegmentReport> segments = new ArrayList<>();
        LogStore.Owner owner = null;
        for (Segment file : files) {
            try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.READ)) {
                RecordReader reader = new RecordReader();
                reader.start(channel);
                SegmentHead head = SegmentHead.read(file, reader);
                if (owner == null && head != null) {
                    SegmentStart start = head.start();
                    owner = new LogStore.Owner(start.getClusterId(), start.getNodeId(), start.getDataId());
                }
                reader.start(channel);
                segments.add(report(file, reader));
            }
        }
        GroupLogs groups = new GroupLogs(0);
        try {
            Recovery.Result found = new Recovery(log, null, groups).run();
            Recovery.Repair repair = found.repair();
            String mended = repair == null
                    ? null
                    : repair.segment() + ":" + repair.mended().offset();
            return new LogInspection(owner, segments, reports(groups), found.tear(), mended, null);
        } catch (StartRefusedException refused) {
            return new LogInspection(owner, segments, reports(groups), null, null, refused.getMessage());
        }
    }

    private static SegmentReport report(Segment file, RecordReader reader) throws IOException {
        Map<String, Long> records = new TreeMap<>();
        long first = 0;
        long last = 0;
        long end = 0;
        while (reader.next()) {
            if (last != 0 && reader.number() != last + 1) {
                reader.refuse("record " + reader.number() + " stands where " + (last + 1) + " belongs");
                break;
            }
            first = first == 0 ? reader.number() : first;
            last = reader.number();
            end = reader.end();
            records.merge(reader.type().name().toLowerCase(Locale.ROOT), 1L, Long::sum);
        }
        return new SegmentReport(file.path(), end, first, last, records, reader.stop() + " at " + reader.offset());
    }

    private static List<GroupReport> reports(GroupLogs groups) {
        return groups.numbered().stream()
                .map(group -> {
                    GroupStart now = group.start();
                    return new GroupReport(
                            now.getGroupId(),
                            group.view().firstIndex(),
                            now.getLastIndex(),
                            now.getLastTerm(),
                            now.getHardState(),
                            now.getSnapshotMark());
                })
                .toList();
    }
}
