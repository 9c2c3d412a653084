package io.reactorraft.internal.apply;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.BackupFile;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Captures the state between two batches, for a snapshot or a backup. The store of a {@code DiskStateMachine} is committed first.
 *
 * <p>A result is empty if there is no state to capture: the applier has halted or applies entries again, or a snapshot replaces the state.
 *
 * <p><b>Threads.</b> Any. Results are signalled on the apply thread.
 */
public final class StateCapture {
    private final NodeContext node;
    private final ReplicatedState state;
    private final StoreCommits commits;
    private final SerialQueue applyThread;
    private final BooleanSupplier isWhole;

    StateCapture(
            NodeContext node,
            ReplicatedState state,
            StoreCommits commits,
            SerialQueue applyThread,
            BooleanSupplier isWhole) {
        this.node = node;
        this.state = state;
        this.commits = commits;
        this.applyThread = applyThread;
        this.isWhole = isWhole;
    }

    /** The whole state. */
    public Mono<ReplicatedState.Captured> full() {
        return afterCommit(() -> {
            commits.hasSnapshot();
            return whole();
        });
    }

    /** The whole state for another member. It does not count as a snapshot of this node. */
    public Mono<ReplicatedState.Captured> forMember() {
        return afterCommit(this::whole);
    }

    private ReplicatedState.Captured whole() {
        state.effects().forgetBefore(node.services().log().view(node.groupId()).firstIndex());
        return state.capture(node.groupId()).limited();
    }

    /** A snapshot without content. It says that the store has the state up to its index. */
    public Mono<ReplicatedState.Captured> thin() {
        return afterCommit(() -> {
            commits.hasSnapshot();
            return new ReplicatedState.Captured(
                    Note.thinSnapshot(Objects.requireNonNull(commits.noted())), Flux.empty(), state.logBytes());
        });
    }

    /** What each state machine writes, and under which version. */
    public Mono<BackupFile.Backup> ofMachines() {
        return afterCommit(() -> {
            AppliedView view = state.view();
            Map<String, Integer> versions = new HashMap<>(view.parts());
            versions.put("", view.rulesVersion());
            return new BackupFile.Backup(state.machines().capture(view), versions);
        });
    }

    private <T> Mono<T> afterCommit(Supplier<T> capture) {
        return Mono.create(sink -> applyThread.post(() -> {
            AtomicBoolean isAwaited = new AtomicBoolean(true); // nobody would release a capture that nobody reads
            sink.onCancel(() -> isAwaited.set(false));
            Mono<Void> committed = isWhole.getAsBoolean() ? commits.commit() : Mono.empty();
            committed.subscribe(
                    nothing -> {}, sink::error, () -> run(() -> isAwaited.get() ? capture.get() : null, sink));
        }));
    }

    private <T> void run(Supplier<@Nullable T> capture, MonoSink<T> sink) {
        try {
            sink.success(isWhole.getAsBoolean() ? capture.get() : null);
        } catch (Throwable failed) { // the application failed, and the state is as it was
            sink.error(failed);
            if (failed instanceof LinkageError) {
                node.lifecycle().fail(failed);
            }
        }
    }
}
