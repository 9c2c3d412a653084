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
 * Manages the snapshots of a directory. The log's marks decide which snapshots count, and which are deleted.
 *
 * <p>Used on the store's thread alone.
 */
public final class SnapshotShelf {
    public static final String DIRECTORY = "snapshots";
    private static final Logger log = LoggerFactory.getLogger(SnapshotShelf.class);

    /**
     * How many stores of this process have a directory open. Groups that share a log may each have a store of their own, and one that comes
     * later must not take what another one writes for leftovers. Each number is the lock of its directory while leftovers are removed.
     */
    private static final Map<Path, AtomicInteger> OPEN = new ConcurrentHashMap<>();

    private final Path root;
    private final Path directory;
    private final Owner owner;
    private final LogStore marks;
    private final int chunkBytes;
    private final SnapshotRoom room;

    /** By group, those whose heads were read, or that were written here. */
    private final Map<String, List<SnapshotMetadata>> held = new HashMap<>();

    private final Set<String> verified = new HashSet<>();

    /** Saved since opening, and not marked so far. */
    private final Set<String> unmarked = new HashSet<>();

    private final AtomicBoolean isOpen = new AtomicBoolean();

    /** Tells the opened directory from another one under its name; null if the file system has no such keys. */
    private @Nullable Object rootKey;

    /** Found damaged or missing since opening: they go with the next mark. */
    private final Set<String> damaged = new HashSet<>();

    public SnapshotShelf(Path root, Owner owner, LogStore marks, int chunkBytes, long reserveBytes, Disk disk) {
        this.root = root;
        this.directory = root.resolve(DIRECTORY);
        this.owner = owner;
        this.marks = marks;
        this.chunkBytes = chunkBytes;
        this.room = new SnapshotRoom(directory, reserveBytes, disk, marks);
    }

    /** Reads all heads, refuses what is not ours, and then removes what no mark names. */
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

    /** Begins a file, if the disk has room for it. {@code isAlone}: no other is open. Deleting an open file frees no room. */
    public SnapshotWriter begin(SnapshotMetadata metadata, boolean isAlone) throws IOException {
        ensureDirectory();
        if (!isThin(metadata)) { // a thin snapshot takes no room, and is the way to free some
            requireRoom(metadata, isAlone);
        }
        String id = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        return new SnapshotWriter(
                room, owner, metadata.toBuilder().setSnapshotId(id).build(), chunkBytes);
    }

    private void requireRoom(SnapshotMetadata metadata, boolean isAlone) throws IOException {
        SnapshotMetadata mark = marks.snapshotMark(metadata.getGroupId());
        long told = metadata.getSizeBytes(); // by another member
        long expected = told > 0 ? told : mark.getSizeBytes();
        long missing = room.missing(expected);
        if (missing > 0 && isAlone) {
            giveUpOlder(mark, missing);
        }
        room.check(expected);
    }

    /**
     * Makes the folder again if somebody has deleted it below a running node. But not if the directory around it is another one: its disk
     * may have been unmounted, and would lack the snapshot when it is back.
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

    /** Any thread. */
    public void close() {
        AtomicInteger stores = OPEN.get(directory);
        if (stores != null && isOpen.compareAndSet(true, false)) {
            stores.decrementAndGet();
        }
    }

    /**
     * The disk has no room for another snapshot beside two. The one before the marked one goes if that is enough, and if the marked one is
     * known to be whole. Else the log could not be compacted any more, and would fill the disk.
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

    /** Ends a snapshot, and makes it durable. */
    public SnapshotMetadata finish(SnapshotWriter writer) throws IOException {
        SnapshotMetadata metadata = writer.finish();
        hold(metadata);
        verified.add(metadata.getSnapshotId());
        unmarked.add(metadata.getSnapshotId());
        return metadata;
    }

    /** Leaves nothing of a snapshot that was begun. */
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

    /** A snapshot that was saved is not going to be marked. */
    public void discard(SnapshotMetadata metadata) throws IOException {
        String id = metadata.getSnapshotId();
        boolean marked =
                marks.snapshotMark(metadata.getGroupId()).getSnapshotId().equals(id);
        if (!marked && unmarked.contains(id)) {
            remove(metadata);
        }
    }

    /** Removes the snapshots of a group that the log no longer has, also those that another store has written since this one opened. */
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
            Directories.sync(directory); // or a later group of this id might find them after a loss of power
        }
    }

    /** This one cannot be read any more. */
    public void markDamaged(SnapshotMetadata metadata) {
        verified.remove(metadata.getSnapshotId());
        damaged.add(metadata.getSnapshotId());
    }

    /**
     * Removes all before the one before the marked one, those that are damaged, and those that were overtaken before they
     * were marked: a mark never goes back. Answers the index of the one before, or 0. Fails if the file of the marked one is gone.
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
            if (i > 0 || (isThin(mark) && !isThin(older.get(i)))) { // a store has the state, and a copy may be large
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

    /** See {@link io.reactorraft.spi.SnapshotStore#latest}; null where there is none. */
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
        } catch (NoSuchFileException gone) { // another store of this process has removed it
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

    /** The snapshots before the marked one, newest first. */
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
