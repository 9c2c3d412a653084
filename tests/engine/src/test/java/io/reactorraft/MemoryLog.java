package io.reactorraft;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The log in memory of the test kit, for one group, with what a test scripts: how long the disk takes, what it refuses, and
 * what becomes of the directory. A test may look at it whether or not a node does.
 */
public final class MemoryLog implements LogStore, LogView {
    private static final String GROUP = "default";

    private final Scheduler scheduler;
    private final String nodeId;
    private String directory = "first disk";
    private @Nullable ByteString dataId;
    private InMemoryDisk disk = new InMemoryDisk();
    private InMemoryLogStore store = openedOn(disk);
    private @Nullable HardState claimed;
    private Duration syncTime = Duration.ofMillis(1);
    private Duration rangeTime = Duration.ofMillis(1);
    private Mono<Void> opening = Mono.empty();
    private int mostRead = 10;
    private Mono<Void> reading = Mono.empty();
    private @Nullable RuntimeException failure;
    private boolean marksRefused;
    private long fullAt = Long.MAX_VALUE;
    private String lacks = "";
    private long held;
    private long due;
    private List<Holder> holders = List.of();
    private Kept kept = new Kept(0, 1L << 30, false);
    private int keptForMembers;
    private long evicted;
    private boolean forgetful;
    private boolean neverCloses;
    private long maxEntryBytes = Long.MAX_VALUE;
    private int limit = Integer.MAX_VALUE;
    private int outstanding;
    private boolean closed;

    public MemoryLog(Scheduler scheduler, String nodeId) {
        this.scheduler = scheduler;
        this.nodeId = nodeId;
    }

    private static InMemoryLogStore openedOn(InMemoryDisk disk) {
        InMemoryLogStore opened = new InMemoryLogStore(disk);
        opened.open(Path.of("log"), "any", "any").subscribe();
        return opened;
    }

    /** The data directory has this id, instead of a readable one. */
    public void dataId(ByteString id) {
        dataId = id;
    }

    /** Where snapshots lie, too. */
    InMemoryDisk disk() {
        return disk;
    }

    /** The disk answers nothing from now on. */
    public void stall() {
        disk.hold();
    }

    /** The disk answers again, what it had not answered first. */
    public void recover() {
        disk.release();
    }

    /** How long a sync takes from now on. */
    public void syncTime(Duration time) {
        syncTime = time;
    }

    /** Every later append fails. */
    public void breakDisk(RuntimeException error) {
        failure = error;
    }

    /** No entries are taken until there is room again; terms and votes are. */
    public void fill(boolean isFull) {
        if (isFull) {
            disk.fill();
        } else {
            disk.makeRoom();
        }
    }

    /** The disk has room until the log reaches this index, and is then full. */
    public void fillAt(long index) {
        fullAt = index;
        fill(false);
    }

    /** No entries are taken for lack of this. */
    public void lacks(String what) {
        lacks = what;
        fill(true);
    }

    /** The group keeps so much of a log that it shares, until all its entries may go. */
    public void holds(long bytes) {
        held = bytes;
    }

    /** The budget of a shared log needs the entries up to this index to go. */
    public void asksToCompact(long upTo) {
        due = upTo;
    }

    /** What the entries cost that the group has not let go of. */
    public void keeps(Kept cost) {
        kept = cost;
    }

    /** Whether the node says that it keeps entries for a member. */
    public boolean isKeptForMember() {
        return keptForMembers > 0;
    }

    @Override
    public Kept kept(String groupId) {
        return kept;
    }

    @Override
    public Disposable keepForMember(String groupId) {
        keptForMembers++;
        return () -> keptForMembers--;
    }

    public void isHeldBy(List<Holder> groups) {
        holders = groups;
    }

    /** Not even a mark finds room. */
    public void refuseMarks(boolean refuse) {
        marksRefused = refuse;
    }

    /** What an opening waits for, or fails with. */
    void opensAfter(Mono<Void> first) {
        opening = first;
    }

    /** What every later read waits for, or fails with. */
    public void readsAfter(Mono<Void> first) {
        reading = first;
    }

    /** How many entries one read answers at most from now on. */
    public void readsAtMost(int entries) {
        mostRead = entries;
    }

    /** How long a read of more than one entry takes from now on. */
    public void rangeTime(Duration time) {
        rangeTime = time;
    }

    /** One that is under way when reads become slower is as slow. */
    private Mono<Long> rangeRead() {
        Duration asked = rangeTime;
        return Mono.delay(asked, scheduler)
                .flatMap(late -> rangeTime.compareTo(asked) > 0 ? Mono.delay(rangeTime, scheduler) : Mono.just(late));
    }

    /** Whether entries must be read from "disk": the view answers "not now". */
    public void forgetEntries(boolean forget) {
        forgetful = forget;
    }

    /** No entry may be larger. */
    public void holdAtMost(long bytes) {
        maxEntryBytes = bytes;
    }

    /** More appends at a time are a fault of the caller, as with the real log. */
    void limitAppends(int atATime) {
        limit = atATime;
    }

    /** Closing hangs. */
    void neverClose() {
        neverCloses = true;
    }

    /** The process dies: syncs under way never complete, and their entries are lost. What was written stays, synced or not. */
    public void crash() {
        store.close().subscribe();
        disk.losePower();
        store = openedOn(disk);
    }

    /** Somebody deletes the directory. */
    public void wipe() {
        directory = "another disk";
        claimed = null;
        disk = new InMemoryDisk();
        store = openedOn(disk);
    }

    /** Copies the directory; what is returned puts the copy in its place. */
    public Runnable copied() {
        List<Entry> entries =
                Objects.requireNonNull(store.view(GROUP).entries(firstIndex(), lastIndex() + 1, Long.MAX_VALUE));
        HardState state = store.hardState(GROUP);
        return () -> {
            crash();
            store.append(GROUP, state, entries).subscribe();
        };
    }

    /** Damage: the log claims this, whatever it holds. */
    public void pretend(HardState state) {
        claimed = state;
    }

    public boolean isClosed() {
        return closed;
    }

    /** As one process sees it: once that is dead nothing of it reaches the disk any more, nor does it hear of it. */
    public LogStore until(BooleanSupplier dead) {
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (self, method, arguments) -> {
                    if (dead.getAsBoolean() && method.getReturnType() == Mono.class) {
                        return Mono.never();
                    }
                    try {
                        return method.invoke(this, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                });
    }

    @Override
    public boolean isFull() {
        return store.isFull();
    }

    @Override
    public long heldBytes(String groupId) {
        return firstIndex() > lastIndex() ? 0 : held;
    }

    @Override
    public long indexToCompact(String groupId) {
        return firstIndex() > due ? 0 : due;
    }

    @Override
    public List<Holder> holders() {
        return holders;
    }

    @Override
    public String whyFull() {
        return lacks;
    }

    @Override
    public long maxEntryBytes() {
        return maxEntryBytes;
    }

    @Override
    public Mono<Owner> open(Path anywhere, String clusterId, String node) {
        closed = false;
        outstanding = 0;
        return opening.then(Mono.just(new Owner(
                clusterId, nodeId, dataId != null ? dataId : ByteString.copyFromUtf8(directory + " of " + nodeId))));
    }

    @Override
    public HardState hardState(String groupId) {
        return claimed == null ? store.hardState(groupId) : claimed;
    }

    @Override
    public SnapshotMetadata snapshotMark(String groupId) {
        return store.snapshotMark(groupId);
    }

    @Override
    public LogView view(String groupId) {
        requireOpen();
        return this;
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the log is closed");
        }
    }

    @Override
    public Mono<Void> append(String groupId, HardState state, List<Entry> appended) {
        return Mono.defer(() -> {
                    requireOpen();
                    if (++outstanding > limit) {
                        return Mono.error(new IllegalStateException("more than " + limit + " appends at a time"));
                    }
                    RuntimeException broken = failure;
                    return inOrder(() -> {
                        claimed = state.equals(HardState.getDefaultInstance()) ? claimed : null;
                        if (lastIndex() >= fullAt) {
                            fill(true);
                        }
                        return (broken == null ? store.append(groupId, state, appended) : Mono.<Void>error(broken))
                                .doOnTerminate(() -> outstanding--);
                    });
                })
                .cache();
    }

    private Mono<Void> inOrder(Supplier<Mono<Void>> write) {
        return Mono.defer(() -> {
                    requireOpen();
                    InMemoryLogStore begun = store;
                    return Mono.delay(syncTime, scheduler).flatMap(late -> begun == store ? write.get() : Mono.never());
                })
                .cache();
    }

    @Override
    public Mono<Void> mark(String groupId, SnapshotMetadata snapshot) {
        return inOrder(() -> marksRefused
                ? Mono.error(new DiskFullException("no room for the mark of " + snapshot.getIndex()))
                : store.mark(groupId, snapshot));
    }

    @Override
    public Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes) {
        requireOpen();
        return reading.then(to - from > 1 ? rangeRead() : Mono.delay(Duration.ofMillis(1), scheduler))
                .flatMap(late -> store.read(groupId, from, Math.min(to, from + mostRead), maxBytes));
    }

    @Override
    public void evict(String groupId, long upTo) {
        evicted = upTo;
    }

    /** What it was last told that it need not keep in memory. */
    public long evicted() {
        return evicted;
    }

    @Override
    public Mono<Void> compact(String groupId, long upTo) {
        return inOrder(() -> store.compact(groupId, upTo));
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return Mono.error(new UnsupportedOperationException("this log cannot delete a group"));
    }

    @Override
    public Mono<Void> rejoin(String groupId) {
        return Mono.error(new UnsupportedOperationException("this log cannot let a group rejoin"));
    }

    @Override
    public Mono<Void> close() {
        return Mono.defer(() -> {
            closed = true;
            return neverCloses ? Mono.never() : Mono.empty();
        });
    }

    @Override
    public long firstIndex() {
        return store.view(GROUP).firstIndex();
    }

    @Override
    public long lastIndex() {
        return store.view(GROUP).lastIndex();
    }

    @Override
    public long term(long index) {
        return store.view(GROUP).term(index);
    }

    @Override
    public @Nullable List<Entry> entries(long from, long to, long maxBytes) {
        return forgetful ? null : store.view(GROUP).entries(from, to, maxBytes);
    }

    @Override
    public @Nullable SnapshotMetadata snapshot() {
        return store.view(GROUP).snapshot();
    }
}
