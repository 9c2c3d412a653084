package io.reactorraft.internal.catchup;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.ReplicatedState.Captured;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Moves the bytes of a {@link OutgoingSnapshot} to its member (§7). Once the member has made them durable, a message has it install them.
 *
 * <pre>
 *   a file:    MSG_SNAPSHOT ▶ Transport.sendSnapshot(store.load)                      ▶ Transport.send(MSG_SNAPSHOT)
 *   a stream:  capture ▶ RawNode.offerSnapshot ▶ Transport.streamSnapshot(the capture) ▶ Transport.send(MSG_SNAPSHOT)
 * </pre>
 *
 * <p>The capture of a stream is never marked, so this node's own log and snapshots do not depend on it.
 *
 * <p><b>Threads.</b> Called on the loop, where the listener is told, too.
 */
final class SnapshotTransfers {
    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final Consumer<SnapshotMetadata> unreadable;
    private final Listener listener;

    /** Hears how a transfer goes, unless its attempt is over. */
    interface Listener {
        /** The core waits for the member to install this snapshot. */
        void began(OutgoingSnapshot copy, Message install);

        void arrived(RawNode core, OutgoingSnapshot copy);

        void failed(RawNode core, OutgoingSnapshot copy, Throwable why);

        /** There was no state to capture, or the member no longer needs it. */
        void cameToNothing(RawNode core, OutgoingSnapshot copy);
    }

    /** {@code unreadable} is told of a file that cannot be read. */
    SnapshotTransfers(
            NodeContext node, Applier<?, ?> applier, Consumer<SnapshotMetadata> unreadable, Listener listener) {
        this.node = node;
        this.applier = applier;
        this.unreadable = unreadable;
        this.listener = listener;
    }

    void sendFile(OutgoingSnapshot copy, Message install, long storeBytes) {
        SnapshotMetadata snapshot = install.getSnapshot();
        Flux<ByteBuffer> file =
                node.services().snapshots().load(snapshot).doOnError(unread -> unreadable.accept(snapshot));
        listener.began(copy, install);
        Disposable.Swap attempt = copy.transfer();
        run(copy, attempt, transport().sendSnapshot(copy.peer, told(snapshot, copy, storeBytes), counted(copy, file)));
    }

    /** The capture itself is never cancelled: a state that was captured for nobody would not be released. */
    void stream(OutgoingSnapshot copy, long term, long storeBytes) {
        Disposable.Swap attempt = copy.transfer();
        applier.capture()
                .forMember()
                .switchIfEmpty(Mono.fromRunnable(() -> tell(attempt, core -> listener.cameToNothing(core, copy))))
                .subscribe(
                        captured -> run(copy, attempt, stream(copy, attempt, captured, term, storeBytes)),
                        failure -> tell(attempt, core -> listener.failed(core, copy, failure)));
    }

    private Mono<Void> stream(
            OutgoingSnapshot copy, Disposable attempt, Captured captured, long term, long storeBytes) {
        SnapshotMetadata snapshot = captured.metadata();
        Mono<SnapshotMetadata> offered = Mono.create(sink -> tell(attempt, core -> {
            Message install = core.offerSnapshot(copy.peer, term, snapshot);
            if (install == null) {
                listener.cameToNothing(core, copy);
            } else {
                listener.began(copy, install);
                sink.success(told(snapshot, copy, storeBytes));
            }
        }));
        return ReadOnce.lend(
                captured,
                node.threads().timers(),
                content ->
                        offered.flatMap(told -> transport().streamSnapshot(copy.peer, told, counted(copy, content))));
    }

    private static SnapshotMetadata told(SnapshotMetadata snapshot, OutgoingSnapshot copy, long storeBytes) {
        return snapshot.toBuilder()
                .setStoreBytes(storeBytes)
                .setIsUrgent(copy.isUrgent)
                .build();
    }

    /** A transport reads a file again after a broken connection. */
    private static Flux<ByteBuffer> counted(OutgoingSnapshot copy, Flux<ByteBuffer> content) {
        return content.doFirst(() -> copy.sentBytes.set(0))
                .doOnNext(buffer -> copy.sentBytes.addAndGet(buffer.remaining()));
    }

    private void run(OutgoingSnapshot copy, Disposable.Swap attempt, Mono<Void> transfer) {
        long begun = node.nanoTime();
        attempt.update(transfer.subscribe(
                nothing -> {},
                failure -> tell(attempt, core -> listener.failed(core, copy, failure)),
                () -> tell(attempt, core -> {
                    long nanos = node.nanoTime() - begun;
                    node.services().metrics().record(Metric.SNAPSHOT_SEND_DURATION, node.groupId(), copy.peer, nanos);
                    listener.arrived(core, copy);
                })));
    }

    private void tell(Disposable attempt, Consumer<RawNode> event) {
        node.loop().post(core -> {
            if (!attempt.isDisposed()) {
                event.accept(core);
            }
        });
    }

    private Transport transport() {
        return node.services().transport();
    }
}
