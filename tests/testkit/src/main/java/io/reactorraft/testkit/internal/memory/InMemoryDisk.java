package io.reactorraft.testkit.internal.memory;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A simulated disk that outlives its {@link InMemoryLogStore}s. A test can stall its fsyncs and cut its power.
 *
 * <p>Thread-safe. While fsyncs are stalled, new writes do not become durable or visible, and do not complete.
 */
public final class InMemoryDisk {
    private static final AtomicLong DATA_IDS = new AtomicLong();

    private final Map<Path, Directory> directories = new HashMap<>();
    private final Map<Path, Map<String, InMemorySnapshot>> snapshots = new HashMap<>();
    private final Map<FirstStates, Map<String, List<ByteString>>> firstStates = new HashMap<>();
    private final List<Pending> pending = new ArrayList<>();
    private final LongSupplier dataIds;
    private boolean held;
    private boolean full;

    /** Creates an empty disk. */
    public InMemoryDisk() {
        this(DATA_IDS::incrementAndGet);
    }

    public InMemoryDisk(LongSupplier dataIds) {
        this.dataIds = dataIds;
    }

    /** Simulates a full disk, which rejects all entries except configuration changes. */
    public synchronized void fill() {
        full = true;
    }

    /** Undoes {@link #fill}. */
    public synchronized void makeRoom() {
        full = false;
    }

    synchronized boolean isFull() {
        return full;
    }

    /** Stalls all writes until {@link #release}, as if an fsync were hanging. */
    public synchronized void hold() {
        held = true;
    }

    /** Ends the stall. Waiting writes become durable in order and complete on the calling thread. */
    public void release() {
        List<Pending> released;
        synchronized (this) {
            held = false;
            released = List.copyOf(pending);
            pending.clear();
        }
        released.forEach(Pending::carryOut);
    }

    /**
     * Simulates a power loss. Stalled writes are lost and never complete, and unsynced commit indices are lost too.
     * Open stores lose access to their directories, which can then be opened again.
     */
    public synchronized void losePower() {
        held = false;
        pending.clear();
        for (Directory directory : directories.values()) {
            directory.holder = null;
            directory.logs.values().forEach(InMemoryLog::losePower);
        }
    }

    synchronized Owner take(Path path, Object holder, String clusterId, String nodeId) {
        Directory directory = directories.computeIfAbsent(path, none -> new Directory(clusterId, nodeId, dataId()));
        Owner owner = directory.owner;
        if (!owner.clusterId().equals(clusterId) || !owner.nodeId().equals(nodeId)) {
            throw new StartRefusedException(
                    Kind.FOREIGN,
                    path + " belongs to node " + owner.nodeId() + " of cluster " + owner.clusterId() + ", not to node "
                            + nodeId + " of cluster " + clusterId + "; use this node's own directory");
        }
        if (directory.holder != null) {
            throw new StartRefusedException(
                    Kind.LOCKED, path + " is in use by another log in this process; give each node its own");
        }
        directory.holder = holder;
        return owner;
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    synchronized void giveUp(Path path, Object holder) {
        Directory directory = directories.get(path);
        if (directory != null && directory.holder == holder) {
            directory.holder = null;
            directory.logs.values().forEach(InMemoryLog::sync);
        }
    }

    /** The log of a group, for the store that holds the directory. That of a deleted group is empty. */
    synchronized InMemoryLog log(Path path, Object holder, String groupId) {
        return held(path, holder).logs.computeIfAbsent(groupId, none -> new InMemoryLog());
    }

    synchronized Set<String> groups(Path path, Object holder) {
        Directory directory = held(path, holder);
        return directory.logs.entrySet().stream()
                .filter(group -> !group.getValue().isEmpty() || directory.rejoined.containsKey(group.getKey()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    synchronized void delete(Path path, Object holder, String groupId) {
        Directory directory = held(path, holder);
        InMemoryLog log = directory.logs.remove(groupId);
        boolean hadRejoined = directory.rejoined.remove(groupId) != null;
        if (hadRejoined || (log != null && !log.isEmpty())) {
            directory.deleted.add(groupId);
        }
    }

    synchronized boolean isDeleted(Path path, Object holder, String groupId) {
        return held(path, holder).deleted.contains(groupId);
    }

    synchronized void reuse(Path path, Object holder, String groupId) {
        held(path, holder).deleted.remove(groupId);
    }

    synchronized void rejoin(Path path, Object holder, String groupId) {
        if (!log(path, holder, groupId).isEmpty()) {
            throw new IllegalStateException(
                    "group " + groupId + " has data in this log: delete the group before it rejoins");
        }
        Directory directory = held(path, holder);
        directory.deleted.remove(groupId);
        directory.rejoined.computeIfAbsent(groupId, none -> dataId());
    }

    synchronized ByteString rejoinedAs(Path path, Object holder, String groupId) {
        return held(path, holder).rejoined.getOrDefault(groupId, ByteString.EMPTY);
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private Directory held(Path path, Object holder) {
        Directory directory = directories.get(path);
        if (directory == null || directory.holder != holder) {
            throw new IllegalStateException("the log in " + path + " lost its power; open it anew");
        }
        return directory;
    }

    /** The first states of a group, by part; its user guards them by this disk. */
    synchronized Map<String, List<ByteString>> firstStates(Path path, ByteString dataId, String groupId) {
        return firstStates.computeIfAbsent(new FirstStates(path, dataId, groupId), none -> new HashMap<>());
    }

    private record FirstStates(Path directory, ByteString dataId, String groupId) {}

    /** The snapshots in a directory, by id; its user guards them by this disk. */
    synchronized Map<String, InMemorySnapshot> snapshots(Path path) {
        return snapshots.computeIfAbsent(path, none -> new HashMap<>());
    }

    /** Returns a new disk with the same snapshots and no logs. */
    public synchronized InMemoryDisk copyOfSnapshots() {
        InMemoryDisk copy = new InMemoryDisk();
        snapshots.forEach((path, each) -> copy.snapshots.put(path, new HashMap<>(each)));
        firstStates.forEach((whose, each) -> copy.firstStates.put(whose, new HashMap<>(each)));
        return copy;
    }

    /** Returns a clone with the same logs, snapshots and data ids. None of its directories is open. */
    public synchronized InMemoryDisk copy() {
        InMemoryDisk copy = copyOfSnapshots();
        directories.forEach((path, each) -> copy.directories.put(path, each.copy()));
        return copy;
    }

    /** Carries out the write, at once or when syncs are released. */
    Mono<Void> write(Runnable write) {
        Pending next = new Pending(write);
        synchronized (this) {
            if (held) {
                pending.add(next);
                return next.promise.asMono();
            }
        }
        next.carryOut();
        return next.promise.asMono();
    }

    /** No two directories have the same id, on whichever disks they lie. */
    private ByteString dataId() {
        return ByteString.copyFrom(ByteBuffer.allocate(16).putLong(8, dataIds.getAsLong()));
    }

    /** A write and its promise. */
    private static final class Pending {
        private final Runnable write;
        private final Sinks.One<Void> promise = Sinks.unsafe().one();

        Pending(Runnable write) {
            this.write = write;
        }

        void carryOut() {
            try {
                write.run();
            } catch (IllegalArgumentException | IllegalStateException | DiskFullException refused) {
                promise.tryEmitError(refused);
                return;
            }
            promise.tryEmitEmpty();
        }
    }

    /** What lies in a directory, and who has it. */
    private static final class Directory {
        private final Owner owner;
        private final Map<String, InMemoryLog> logs = new HashMap<>();
        private final Set<String> deleted = new HashSet<>();
        private final Map<String, ByteString> rejoined = new HashMap<>();
        private @Nullable Object holder;

        Directory(String clusterId, String nodeId, ByteString dataId) {
            this.owner = new Owner(clusterId, nodeId, dataId);
        }

        Directory copy() {
            Directory copy = new Directory(owner.clusterId(), owner.nodeId(), owner.dataId());
            logs.forEach((groupId, log) -> copy.logs.put(groupId, log.copy()));
            copy.deleted.addAll(deleted);
            copy.rejoined.putAll(rejoined);
            return copy;
        }
    }
}
