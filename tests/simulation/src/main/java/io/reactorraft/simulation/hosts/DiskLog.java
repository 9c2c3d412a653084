package io.reactorraft.simulation.hosts;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** The log of one process. Its writes take time, and room on the {@link Disk}. Those that wait at a crash are lost. */
final class DiskLog implements LogStore {
    private static final long LONGEST_SYNC_NANOS = 2_000_000;

    private final Host host;
    private final Disk disk;
    private final SimulatedProcess process;
    private final InMemoryLogStore log;
    private final Set<String> withFullMark = new HashSet<>();
    private long busyUntilNanos;

    DiskLog(Host host) {
        this.host = host;
        this.disk = host.disk();
        this.process = host.process();
        this.log = new InMemoryLogStore(disk.content);
    }

    /** Runs the work after all earlier work. It tells nobody of its end if the process has died in it. */
    private <T> Mono<T> inTurn(Supplier<Mono<T>> work) {
        SimulatedWorld world = host.scene.world;
        return Mono.<Void>create(sink -> {
                    busyUntilNanos = Math.max(busyUntilNanos, world.now()) + world.between(1, LONGEST_SYNC_NANOS);
                    process.after(busyUntilNanos - world.now(), sink::success);
                })
                .then(Mono.defer(work))
                .switchIfEmpty(Mono.defer(() -> process.isRunning() ? Mono.empty() : Mono.never()))
                .cache();
    }

    @Override
    public Mono<Owner> open(Path directory, String clusterId, String nodeId) {
        return log.open(directory, clusterId, nodeId);
    }

    @Override
    public Set<String> groups() {
        return log.groups();
    }

    @Override
    public HardState hardState(String groupId) {
        return log.hardState(groupId);
    }

    @Override
    public SnapshotMetadata snapshotMark(String groupId) {
        return log.snapshotMark(groupId);
    }

    @Override
    public LogView view(String groupId) {
        return log.view(groupId);
    }

    @Override
    public Disposable attach(String groupId) {
        return log.attach(groupId);
    }

    @Override
    public boolean isFull() {
        return disk.isFull();
    }

    @Override
    public long heldBytes(String groupId) {
        return Math.max(0, disk.keptBytes(groupId) - disk.keptBytes("busy"));
    }

    @Override
    public long indexToCompact(String groupId) {
        return disk.indexToCompact(groupId);
    }

    @Override
    public Kept kept(String groupId) {
        return new Kept(disk.keptBytes(groupId), Disk.LOG_BUDGET_BYTES, false);
    }

    @Override
    public Mono<Void> append(String groupId, HardState hardState, List<Entry> entries) {
        return inTurn(() -> entries.stream().anyMatch(entry -> entry.getType() == EntryType.ENTRY_NORMAL) && isFull()
                ? Mono.error(full())
                : log.append(groupId, hardState, entries).doOnSuccess(done -> disk.appended(groupId, entries)));
    }

    @Override
    public Mono<Void> mark(String groupId, SnapshotMetadata snapshot) {
        Group group = host.scene.group(groupId);
        boolean isThin = snapshot.getThinFormat() > 0;
        return inTurn(() -> {
            boolean isLeaders = log.view(groupId).term(snapshot.getIndex()) != snapshot.getTerm();
            if (isLeaders) {
                host.scene.mishaps.pass(Step.BEFORE_THE_MARK, host, group);
            }
            if (!process.isRunning()) {
                return Mono.empty();
            }
            return log.mark(groupId, snapshot).doOnSuccess(done -> {
                shrunk(groupId);
                if (isLeaders) {
                    withFullMark.add(groupId);
                    host.scene.mishaps.pass(Step.AFTER_THE_MARK, host, group);
                } else if (isThin && withFullMark.remove(groupId)) {
                    host.scene.mishaps.pass(Step.THIN_SNAPSHOT_MARKED, host, group);
                }
            });
        });
    }

    @Override
    public Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes) {
        return inTurn(() -> log.read(groupId, from, to, maxBytes));
    }

    @Override
    public Mono<Void> compact(String groupId, long upTo) {
        return inTurn(() -> log.compact(groupId, upTo).doOnSuccess(done -> shrunk(groupId)));
    }

    private void shrunk(String groupId) {
        LogView view = log.view(groupId);
        disk.holdsOnly(groupId, view.firstIndex(), view.lastIndex());
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return inTurn(() -> log.delete(groupId).doOnSuccess(done -> disk.holdsOnly(groupId, 1, 0)));
    }

    @Override
    public Mono<Void> rejoin(String groupId) {
        return inTurn(() -> isFull() ? Mono.error(full()) : log.rejoin(groupId));
    }

    private DiskFullException full() {
        return new DiskFullException("the disk of " + host.id + " is full");
    }

    @Override
    public ByteString rejoinedAs(String groupId) {
        return log.rejoinedAs(groupId);
    }

    @Override
    public Mono<Void> close() {
        return log.close();
    }
}
