package io.reactorraft.testkit.internal.memory;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.LogStoreContract;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * A log store that passes {@link LogStoreContract} but does not survive the process.
 *
 * <p>The data is stored on an {@link InMemoryDisk}, from which another store can reopen it. A test can make that disk
 * stall, fill up or lose power.
 *
 * <p>Thread-safe. Operations run and signal on the calling thread, or on the thread that calls
 * {@link InMemoryDisk#release}.
 */
public final class InMemoryLogStore implements LogStore {
    private final InMemoryDisk disk;
    private final Map<Object, String> groupsByNode = new ConcurrentHashMap<>();
    private @Nullable Owner owner;
    private @Nullable Path directory;
    private boolean closed;

    /** Creates a store with its own disk. */
    public InMemoryLogStore() {
        this(new InMemoryDisk());
    }

    /** Creates a store on the given disk. */
    public InMemoryLogStore(InMemoryDisk disk) {
        this.disk = disk;
    }

    @Override
    public Mono<Owner> open(Path directory, String clusterId, String nodeId) {
        return Mono.defer(() -> begin(directory, clusterId, nodeId));
    }

    private synchronized Mono<Owner> begin(Path directory, String clusterId, String nodeId) {
        if (closed) {
            return Mono.error(new IllegalStateException("this store is closed; make another for " + directory));
        }
        Owner current = owner;
        if (current != null) {
            boolean same = directory.equals(this.directory)
                    && current.clusterId().equals(clusterId)
                    && current.nodeId().equals(nodeId);
            return same
                    ? Mono.just(current)
                    : Mono.error(new IllegalStateException("this store is open for another node in " + this.directory
                            + "; make another for " + directory));
        }
        try {
            current = disk.take(directory, this, clusterId, nodeId);
        } catch (StartRefusedException refused) {
            return Mono.error(refused);
        }
        this.directory = directory;
        owner = current;
        return Mono.just(current);
    }

    @Override
    public HardState hardState(String groupId) {
        return log(groupId).hardState();
    }

    @Override
    public SnapshotMetadata snapshotMark(String groupId) {
        return log(groupId).mark();
    }

    @Override
    public LogView view(String groupId) {
        if (disk.isDeleted(directory(), this, groupId)) {
            throw new StartRefusedException(StartRefusedException.Kind.WIPED, deleted(groupId));
        }
        return log(groupId);
    }

    @Override
    public Set<String> groups() {
        return disk.groups(directory(), this);
    }

    @Override
    public Disposable attach(String groupId) {
        Object node = new Object();
        groupsByNode.put(node, groupId);
        return () -> groupsByNode.remove(node);
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return withoutNode(groupId, open -> disk.delete(open, this, groupId));
    }

    @Override
    public Mono<Void> rejoin(String groupId) {
        return withoutNode(groupId, open -> disk.rejoin(open, this, groupId));
    }

    @Override
    public ByteString rejoinedAs(String groupId) {
        return disk.rejoinedAs(directory(), this, groupId);
    }

    private Mono<Void> withoutNode(String groupId, Consumer<Path> change) {
        return Mono.defer(() -> {
                    Path open = directory();
                    if (groupsByNode.containsValue(groupId)) {
                        throw new IllegalStateException(
                                "group " + groupId + " has a running node: stop the node first");
                    }
                    return disk.write(() -> change.accept(open));
                })
                .cache();
    }

    @Override
    public Mono<Void> reuse(String groupId) {
        return Mono.defer(() -> {
                    Path open = directory();
                    return disk.write(() -> disk.reuse(open, this, groupId));
                })
                .cache();
    }

    private static String deleted(String groupId) {
        return "group " + groupId
                + " was deleted from this log; call LogStore.rejoin to come back as a new member, or LogStore.reuse once every"
                + " member has deleted the group";
    }

    @Override
    public boolean isFull() {
        return disk.isFull();
    }

    @Override
    public Mono<Void> append(String groupId, HardState hardState, List<Entry> entries) {
        return write(groupId, log -> {
            if (disk.isFull() && entries.stream().anyMatch(entry -> entry.getType() == EntryType.ENTRY_NORMAL)) {
                throw new DiskFullException("the disk in memory was filled: make room, and it goes on by itself");
            }
            log.append(hardState, entries);
        });
    }

    @Override
    public Mono<Void> mark(String groupId, SnapshotMetadata snapshot) {
        return write(groupId, log -> log.mark(snapshot));
    }

    @Override
    public Mono<Void> compact(String groupId, long upTo) {
        return write(groupId, log -> log.compact(upTo));
    }

    @Override
    public Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes) {
        return Mono.fromCallable(() -> log(groupId).read(from, to, maxBytes));
    }

    @Override
    public Mono<Void> close() {
        return Mono.fromRunnable(this::end);
    }

    private synchronized void end() {
        Path held = directory;
        if (!closed && held != null) {
            disk.giveUp(held, this);
        }
        closed = true;
    }

    private Mono<Void> write(String groupId, Consumer<InMemoryLog> change) {
        return Mono.defer(() -> {
                    if (disk.isDeleted(directory(), this, groupId)) {
                        throw new IllegalArgumentException(deleted(groupId));
                    }
                    InMemoryLog log = log(groupId);
                    return disk.write(() -> change.accept(log));
                })
                .cache();
    }

    private InMemoryLog log(String groupId) {
        return disk.log(directory(), this, groupId);
    }

    private synchronized Path directory() {
        Path open = directory;
        if (closed || open == null) {
            throw new IllegalStateException(closed ? "the log is closed" : "the log is not open: call open() first");
        }
        return open;
    }
}
