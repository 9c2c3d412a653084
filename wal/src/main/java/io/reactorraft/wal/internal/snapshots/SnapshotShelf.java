package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.proto.SnapshotFileHead;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.FileRights;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the snapshot files of a directory. A snapshot takes effect once a record in the log, its <em>mark</em>, references it. The marks
 * decide which files are kept. Used only on the snapshot store's thread.
 */
public final class SnapshotShelf {
    public static final String DIRECTORY = "snapshots";
    private static final Logger log = LoggerFactory.getLogger(SnapshotShelf.class);

    /**
     * Counts the snapshot stores in this process that have each directory open. Groups that share a log may each have their own store, and
     * a store that opens later must not delete another store's unfinished files. Each counter is also the lock for that cleanup.
     */
    private static final Map<Path, AtomicInteger> OPEN = new ConcurrentHashMap<>();

    private final Path root;
    private final Path directory;
    private final Owner owner;
    private final LogStore marks;
    private final int chunkBytes;
    private final SnapshotRoom room;

    /** The snapshots that this snapshot store has found or written, keyed by group. */
    private final Map<String, List<SnapshotMetadata>> held = new HashMap<>();

    private final Set<String> verified = new HashSet<>();

    /** The ids of snapshots that this snapshot store has saved, but that the log does not reference yet. */
    private final Set<String> unmarked = new HashSet<>();

    private final AtomicBoolean isOpen = new AtomicBoolean();

    /** The data directory's file key, which reveals a replacement at the same path. Null if the file system has no file keys. */
    private @Nullable Object rootKey;

    /** The ids of snapshots that were found damaged or missing. They are deleted when the next snapshot is recorded in the log. */
    private final Set<String> damaged = new HashSet<>();

    public SnapshotShelf(Path root, Owner owner, LogStore marks, int chunkBytes, long reserveBytes, Disk disk) {
        this.root = root;
        this.directory = root.resolve(DIRECTORY);
        this.owner = owner;
        this.marks = marks;
        this.chunkBytes = chunkBytes;
        this.room = new SnapshotRoom(directory, reserveBytes, disk, marks);
    }

    /** Reads all file headers, rejects files from another data directory, and then deletes the files that are no longer needed. */
    public void open() throws IOException {
        AtomicInteger stores = OPEN.computeIfAbsent(directory, first -> new AtomicInteger());
        synchronized (stores) {
            isOpen.set(true);
            read(stores.getAndIncrement() > 0);
        }
    }

    private void read(boolean isShared) throws IOException {
        FileRights.createDirectories(directory);
        FileRights.restrict(directory);
        Directories.sync(root);
        rootKey = key(root);
        for (Path file : Directories.list(directory, SnapshotName::isSnapshot)) {
            hold(file);
        }
        if (isShared) {
            return;
        }
        for (Path file : Directories.list(directory, SnapshotName::isTemporary)) {
            Files.deleteIfExists(file);
        }
        for (SnapshotMetadata each : allHeld()) {
            SnapshotMetadata mark = marks.snapshotMark(each.getGroupId());
            boolean marked = each.getSnapshotId().equals(mark.getSnapshotId());
            if (!marked && each.getIndex() >= mark.getIndex()) {
                log.info("{} is deleted, because the log does not depend on that snapshot", file(each));
                remove(each);
            } else if (marked) {
                keepTwo(mark);
            }
        }
    }

    /**
     * Starts a snapshot file if the disk has space. {@code isAlone} means that no other snapshot file is open. Only then may an old
     * snapshot be deleted to make space, because deleting an open file frees nothing.
     */
    public SnapshotWriter begin(SnapshotMetadata metadata, boolean isAlone) throws IOException {
        ensureDirectory();
        if (!isThin(metadata)) { // a thin snapshot contains no state, and allows the log to free space
            requireRoom(metadata, isAlone);
        }
        String id = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        return new SnapshotWriter(
                room, owner, metadata.toBuilder().setSnapshotId(id).build(), chunkBytes);
    }

    private void requireRoom(SnapshotMetadata metadata, boolean isAlone) throws IOException {
        SnapshotMetadata mark = marks.snapshotMark(metadata.getGroupId());
        long told = metadata.getSizeBytes(); // known if another member sends the snapshot
        long expected = told > 0 ? told : mark.getSizeBytes();
        long missing = room.missing(expected);
        if (missing > 0 && isAlone) {
            giveUpOlder(mark, missing);
        }
        room.check(expected);
    }

    /**
     * Recreates the snapshot directory if it was deleted while the node was running. Fails if the data directory itself has changed,
     * because its disk may have been unmounted, and the snapshot would be missing after a remount.
     */
    private void ensureDirectory() throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (!Files.isDirectory(root) || !Objects.equals(key(root), rootKey)) {
            throw new NoSuchFileException(
                    root.toString(), null, "it was deleted or unmounted below the running node; see what does that");
        }
        log.warn("{} was deleted below the running node, and is made again: see what deletes files there", directory);
        FileRights.createDirectories(directory);
        Directories.sync(root);
    }

    private static @Nullable Object key(Path directory) throws IOException {
        return Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    }

    /** Unregisters this snapshot store from its directory. Any thread may call this method. */
    public void close() {
        AtomicInteger stores = OPEN.get(directory);
        if (stores != null && isOpen.compareAndSet(true, false)) {
            stores.decrementAndGet();
        }
    }

    /**
     * Makes space for a new snapshot by deleting those before the current one, if that frees enough and the current one is verified.
     * Without a new snapshot, the log could not be compacted and would fill the disk.
     */
    private void giveUpOlder(SnapshotMetadata mark, long missingBytes) throws IOException {
        List<SnapshotMetadata> older = older(mark);
        long freed = older.stream().mapToLong(SnapshotMetadata::getSizeBytes).sum();
        if (freed < missingBytes || !verified.contains(mark.getSnapshotId())) {
            return;
        }
        for (SnapshotMetadata each : older) {
            log.info("{} makes room for the next snapshot", file(each));
            remove(each);
        }
    }

    /** Finishes a snapshot, and makes it durable. */
    public SnapshotMetadata finish(SnapshotWriter writer) throws IOException {
        SnapshotMetadata metadata = writer.finish();
        hold(metadata);
        verified.add(metadata.getSnapshotId());
        unmarked.add(metadata.getSnapshotId());
        return metadata;
    }

    /** Deletes all files of an aborted snapshot. */
    public void discard(SnapshotWriter writer) throws IOException {
        writer.close();
        remove(writer.metadata());
    }

    private void forget(SnapshotMetadata metadata) {
        held.computeIfPresent(metadata.getGroupId(), (group, snapshots) -> {
            snapshots.removeIf(each -> each.getSnapshotId().equals(metadata.getSnapshotId()));
            return snapshots.isEmpty() ? null : snapshots;
        });
        verified.remove(metadata.getSnapshotId());
        unmarked.remove(metadata.getSnapshotId());
        damaged.remove(metadata.getSnapshotId());
    }

    /** Deletes a snapshot that this snapshot store has saved, unless the log already references it. */
    public void discard(SnapshotMetadata metadata) throws IOException {
        String id = metadata.getSnapshotId();
        boolean marked =
                marks.snapshotMark(metadata.getGroupId()).getSnapshotId().equals(id);
        if (!marked && unmarked.contains(id)) {
            remove(metadata);
        }
    }

    /** Deletes the snapshots of a group that was deleted from the log, including those that another snapshot store has written since. */
    public void delete(String groupId) throws IOException {
        if (marks.snapshotMark(groupId).getIndex() > 0) {
            throw new IllegalStateException(
                    "the log needs a snapshot of group " + groupId + ": delete the group from the log first");
        }
        Set<Path> known = allHeld().stream().map(this::file).collect(Collectors.toSet());
        for (Path file : Directories.list(directory, each -> SnapshotName.isSnapshot(each) && !known.contains(each))) {
            hold(file);
        }
        for (SnapshotMetadata each : held(groupId)) {
            remove(each);
        }
        if (Files.isDirectory(directory)) {
            Directories.sync(directory); // otherwise a new group with this id could find them after a power failure
        }
    }

    public void markDamaged(SnapshotMetadata metadata) {
        verified.remove(metadata.getSnapshotId());
        damaged.add(metadata.getSnapshotId());
    }

    /**
     * Keeps the snapshot that the log references ({@code mark}), and its predecessor. Deletes older snapshots, damaged ones, and those that
     * were superseded before the log referenced them. Returns the predecessor's index, or 0. Fails if the file of the referenced snapshot
     * is missing.
     */
    public long keepTwo(SnapshotMetadata mark) throws IOException {
        unmarked.remove(mark.getSnapshotId());
        List<SnapshotMetadata> gone = held(mark.getGroupId()).stream()
                .filter(each -> !Files.exists(file(each)))
                .toList();
        gone.forEach(this::forget);
        if (gone.stream().anyMatch(each -> each.getSnapshotId().equals(mark.getSnapshotId()))) {
            throw new NoSuchFileException(file(mark).toString());
        }
        for (SnapshotMetadata each : held(mark.getGroupId())) {
            if (isOvertaken(each, mark)) {
                remove(each);
            }
        }
        List<SnapshotMetadata> older = older(mark);
        for (int i = 0; i < older.size(); i++) {
            if (i > 0 || (isThin(mark) && !isThin(older.get(i)))) { // on-disk state needs no full snapshot
                remove(older.get(i));
            }
        }
        return older.isEmpty() ? 0 : older.get(0).getIndex();
    }

    private static boolean isThin(SnapshotMetadata snapshot) {
        return snapshot.getThinFormat() > 0;
    }

    private boolean isOvertaken(SnapshotMetadata each, SnapshotMetadata mark) {
        String id = each.getSnapshotId();
        if (id.equals(mark.getSnapshotId())) {
            return false;
        }
        return each.getIndex() == mark.getIndex()
                || (each.getIndex() < mark.getIndex() && (unmarked.contains(id) || damaged.contains(id)));
    }

    /** Returns the verified snapshot to start from, or null if there is none. See {@link io.reactorraft.spi.SnapshotStore#latest}. */
    public @Nullable SnapshotMetadata latest(String groupId) throws IOException {
        SnapshotMetadata mark = marks.snapshotMark(groupId);
        if (mark.getIndex() == 0) {
            return null;
        }
        long first = marks.view(groupId).firstIndex();
        if (verified.contains(mark.getSnapshotId())) {
            return mark;
        }
        CheckedFile marked = CheckedFile.of(file(mark), chunkBytes);
        String fault = marked.fault() == null && !isAsMarked(mark, marked.metadata())
                ? marked.file() + ":0 is damaged: it is whole, and yet not what was marked"
                : marked.fault();
        if (fault == null) {
            verified.add(mark.getSnapshotId());
            return mark;
        }
        damaged.add(mark.getSnapshotId());
        for (SnapshotMetadata each : older(mark)) {
            CheckedFile older = CheckedFile.of(file(each), chunkBytes);
            String olderFault = each.getIndex() + 1 < first
                    ? older.file() + " ends before the log begins, with entry " + first
                    : older.fault();
            if (olderFault == null) {
                log.warn("{}; going on from the snapshot before it, {}", fault, older.file());
                return older.metadata();
            }
            damaged.add(each.getSnapshotId());
            fault += "; " + olderFault;
        }
        if (first == 1) {
            log.warn("{}; going on from the log, which holds all entries", fault);
            return null;
        }
        throw new StartRefusedException(
                Kind.DAMAGED,
                fault + "; nothing stands in for the entries of group " + groupId + " before " + first
                        + ": replace this member, or restore its files");
    }

    public Path file(SnapshotMetadata metadata) {
        return directory.resolve(SnapshotName.of(metadata));
    }

    private static boolean isAsMarked(SnapshotMetadata mark, @Nullable SnapshotMetadata found) {
        return found != null
                && found.getSizeBytes() == mark.getSizeBytes()
                && found.getCrc32C() == mark.getCrc32C()
                && found.getGroupId().equals(mark.getGroupId())
                && found.getIndex() == mark.getIndex()
                && found.getSnapshotId().equals(mark.getSnapshotId());
    }

    private void hold(Path file) throws IOException {
        SnapshotFileHead head;
        try (SnapshotReader reader = new SnapshotReader(file, Disk.PAGE)) {
            head = reader.head();
        } catch (SnapshotDamagedException damaged) {
            log.warn("{}; it is passed over", damaged.getMessage());
            return;
        } catch (NoSuchFileException gone) { // another snapshot store of this process has removed it
            return;
        }
        if (head.getFormatVersion() > SnapshotLayout.FORMAT_VERSION) {
            throw new StartRefusedException(
                    Kind.NEWER,
                    file + " has format " + head.getFormatVersion() + ", and this version knows "
                            + SnapshotLayout.FORMAT_VERSION
                            + " at most; run the version that wrote it, or a later one");
        }
        if (!head.getClusterId().equals(owner.clusterId()) || !head.getDataId().equals(owner.dataId())) {
            throw new StartRefusedException(
                    Kind.FOREIGN,
                    file + " was made with another data directory, of cluster " + head.getClusterId()
                            + "; put back the files that belong together, or move it away");
        }
        if (file.equals(file(head.getMetadata()))) {
            hold(head.getMetadata());
        } else {
            log.warn("{} is not the snapshot that its name says, and is passed over", file);
        }
    }

    private void hold(SnapshotMetadata snapshot) {
        held.computeIfAbsent(snapshot.getGroupId(), group -> new ArrayList<>()).add(snapshot);
    }

    private List<SnapshotMetadata> held(String groupId) {
        return List.copyOf(held.getOrDefault(groupId, List.of()));
    }

    private List<SnapshotMetadata> allHeld() {
        return held.values().stream().flatMap(List::stream).toList();
    }

    /** The snapshots before the one that the log references, newest first. */
    private List<SnapshotMetadata> older(SnapshotMetadata mark) {
        return held(mark.getGroupId()).stream()
                .filter(each -> each.getIndex() < mark.getIndex())
                .sorted(Comparator.comparingLong(SnapshotMetadata::getIndex).reversed())
                .toList();
    }

    private void remove(SnapshotMetadata each) throws IOException {
        Files.deleteIfExists(file(each));
        forget(each);
    }
}
