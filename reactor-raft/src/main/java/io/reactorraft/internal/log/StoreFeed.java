package io.reactorraft.internal.log;

import io.reactorraft.core.LogView;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.StoreGate;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Entry;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.LogStore;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Hands a leader's entries to the writer of its group's store, and tells the core's {@link StoreGate} what is stored. Each call names
 * the writer's term. It has no effect, and gets no answer, once that term is over.
 *
 * <p><b>Threads.</b> Any thread may call, one question at a time. The answers are found on the loop.
 */
public final class StoreFeed implements RunLoop.Turn {

    /**
     * Entries that nobody waits for are stored with the next write, or once they are so many. Otherwise the log would be compacted
     * beyond them, and the next write would have to wait for a snapshot.
     */
    static final int MAX_BACKLOG = 256;

    /** A check follows the last write after a second. It is stored too, so that a replay notices if it decides otherwise. */
    static final Duration CHECK_DELAY = Duration.ofMillis(1_500);

    private final NodeContext node;
    private final MemberDirectory members;

    /** Returns true once it has its answer. */
    private @Nullable Predicate<RawNode> question;

    /** The members when entries were last handed out. */
    private @Nullable Roster fedRoster;

    /** When entries were last handed out, if a write was among them. */
    private @Nullable Long writeNanos;

    public StoreFeed(NodeContext node, MemberDirectory members) {
        this.node = node;
        this.members = members;
    }

    @Override
    public boolean take(RawNode core) {
        Predicate<RawNode> open = question;
        if (open != null && open.test(core)) {
            question = null;
        }
        return false;
    }

    /** Completes once a commit waits for the store. */
    public Mono<Void> awaited(long term) {
        return ask(term, gate -> {}, (core, gate) -> gate.isAwaited() ? gate : null)
                .then();
    }

    /** Says up to where the store has the entries. Emits the commit index after that. */
    public Mono<Long> stored(long term, long index) {
        return ask(term, gate -> gate.stored(index), (core, gate) -> core.commitIndex());
    }

    /** The same, but emits the following entries as soon as they are due. The list is empty if they are compacted. */
    public Mono<List<Entry>> next(long term, long storedIndex, long maxBytes) {
        return ask(
                        term,
                        gate -> gate.stored(storedIndex),
                        (core, gate) -> isDue(gate, storedIndex)
                                ? read(gate, storedIndex + 1, gate.storableIndex(), maxBytes)
                                : null)
                .flatMap(entries -> entries);
    }

    /** A new member begins with a snapshot. If it became the leader, it would lack the entries before that. */
    private boolean isDue(StoreGate gate, long storedIndex) {
        long backlog = gate.storableIndex() - storedIndex;
        if (backlog <= 0) {
            return false;
        }
        boolean isDue = gate.isAwaited()
                || backlog >= MAX_BACKLOG
                || !members.roster().equals(fedRoster)
                || (writeNanos != null && node.nanoTime() - writeNanos >= CHECK_DELAY.toNanos());
        if (isDue) {
            fedRoster = members.roster();
            writeNanos = gate.isAwaited() ? (Long) node.nanoTime() : null;
        }
        return isDue;
    }

    /** Emits the entry at this index, or the default instance if the log ends before it. Empty if the entry is compacted. */
    public Mono<Entry> entry(long term, long index) {
        return ask(
                        term,
                        gate -> {},
                        (core, gate) -> index > core.lastIndex()
                                ? Mono.just(List.of(Entry.getDefaultInstance()))
                                : read(gate, index, index, 1))
                .flatMap(entries -> entries)
                .mapNotNull(entries -> entries.isEmpty() ? null : entries.get(0));
    }

    private Mono<List<Entry>> read(StoreGate gate, long first, long last, long maxBytes) {
        List<Entry> inMemory = gate.entries(first, last, maxBytes);
        if (inMemory != null) {
            return Mono.just(inMemory);
        }
        LogStore log = node.services().log();
        LogView durable = log.view(node.groupId());
        return first < durable.firstIndex()
                ? Mono.just(List.of())
                : log.read(node.groupId(), first, Math.min(last, durable.lastIndex()) + 1, maxBytes)
                        .onErrorReturn(IndexOutOfBoundsException.class, List.of());
    }

    /** Tells the gate something, and then looks for the answer in each turn. */
    private <T> Mono<T> ask(long term, Consumer<StoreGate> news, BiFunction<RawNode, StoreGate, @Nullable T> answer) {
        return Mono.create(sink -> node.loop().post(core -> {
            StoreGate gate = core.storeGate();
            if (gate == null || core.term() != term) {
                return;
            }
            news.accept(gate);
            question = now -> {
                if (!gate.equals(now.storeGate())) {
                    return true;
                }
                T found = answer.apply(now, gate);
                if (found != null) {
                    sink.success(found);
                }
                return found != null;
            };
        }));
    }
}
