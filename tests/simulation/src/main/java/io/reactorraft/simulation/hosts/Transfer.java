package io.reactorraft.simulation.hosts;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.MonoSink;

/** One snapshot on its way. A buffer is read when the receiver has asked for one, and the link has had the time for it. */
final class Transfer {
    final Host from;
    final Host to;
    final Group group;
    final SnapshotMetadata metadata;
    final boolean isStream;

    private final Scene scene;
    private final SimulatedProcess sender;
    private final SimulatedProcess receiver;
    private final MonoSink<Void> end;
    private final Reader reader = new Reader();
    private Flux<ByteBuffer> content = Flux.empty();
    private @Nullable FluxSink<ByteBuffer> arriving;
    private long buffers;
    private boolean isCancelled;
    private boolean isOver;
    private @Nullable Throwable endedBy;

    Transfer(Host from, Host to, SnapshotMetadata metadata, boolean isStream, MonoSink<Void> end) {
        this.from = from;
        this.to = to;
        this.scene = from.scene;
        this.group = scene.group(metadata.getGroupId());
        this.metadata = metadata;
        this.isStream = isStream;
        this.sender = from.process();
        this.receiver = to.process();
        this.end = end;
    }

    void begin(Transport.Receiver node, Flux<ByteBuffer> snapshot) {
        content = snapshot;
        scene.rules.offered(this);
        end.onCancel(() -> {
            isCancelled = true;
            finish(new IOException("the sender has cancelled the snapshot"));
        });
        node.snapshot(metadata, Flux.create(this::accepted))
                .doFinally(signal -> scene.rules.answered(this))
                .subscribe(nothing -> {}, this::finish, () -> {
                    scene.mishaps.pass(Step.FILE_SAVED, to, group);
                    finish(isBroken() ? new IOException("the connection was lost before the answer") : null);
                });
        scene.after(1, this::carry);
    }

    private void accepted(FluxSink<ByteBuffer> sink) {
        if (endedBy != null) { // The receiver has measured its disk meanwhile, and finds the connection closed.
            sink.error(endedBy);
            return;
        }
        arriving = sink;
        tell("is accepted");
        scene.rules.accepted(this);
        sender.after(0, () -> {
            if (!isOver) {
                content.subscribe(reader);
            }
        });
    }

    boolean isAccepted() {
        return arriving != null;
    }

    boolean isFor(Host host) {
        return receiver == host.process();
    }

    boolean isBroken() {
        return !sender.isRunning() || !receiver.isRunning() || !from.isBeside(to);
    }

    private void carry() {
        if (isBroken()) {
            finish(new IOException("the connection was lost"));
        } else if (!isOver) {
            if (arriving != null && arriving.requestedFromDownstream() > 0) {
                reader.request(1);
            }
            scene.after(scene.mishaps.millisPerBuffer(), this::carry);
        }
    }

    /** Breaks the connection. A transport that knows nothing of streams would then read the content again. */
    void cut() {
        scene.count(Reached.CUT_TRANSFER);
        if (isStream && buffers > 0 && sender.isRunning()) {
            scene.count(Reached.SECOND_SUBSCRIPTION);
            content.take(1).subscribe(buffer -> scene.world.violation(this + " can be read twice"), refused -> {});
        }
        finish(new IOException("the connection was cut"));
    }

    private void finish(@Nullable Throwable failure) {
        if (isOver) {
            return;
        }
        isOver = true;
        endedBy = failure;
        tell(failure == null ? "has arrived" : "ends: " + failure);
        scene.rules.ended(this, failure);
        FluxSink<ByteBuffer> open = arriving;
        if (failure != null && open != null) {
            receiver.after(0, () -> {
                if (!open.isCancelled()) {
                    open.error(failure);
                }
            });
        }
        sender.after(0, () -> {
            reader.dispose();
            if (failure == null) {
                end.success();
            } else if (!isCancelled) {
                end.error(failure);
            }
        });
    }

    private void tell(String what) {
        scene.world.tell(toString(), () -> what);
    }

    @Override
    public String toString() {
        return "the " + (isStream ? "stream" : "file") + " of " + group.id + " at index " + metadata.getIndex()
                + " from " + from.id + " to " + to.id;
    }

    private final class Reader extends BaseSubscriber<ByteBuffer> {
        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            // carry() asks for each buffer
        }

        @Override
        protected void hookOnNext(ByteBuffer buffer) {
            deliver(sink -> {
                sink.next(buffer);
                if (++buffers == 2) {
                    scene.mishaps.pass(Step.HALF_SENT, to, group);
                }
            });
        }

        @Override
        protected void hookOnComplete() {
            deliver(FluxSink::complete);
        }

        @Override
        protected void hookOnError(Throwable failure) {
            finish(failure);
        }

        private void deliver(Consumer<FluxSink<ByteBuffer>> signal) {
            receiver.after(0, () -> {
                if (!isOver && !isBroken()) {
                    signal.accept(Objects.requireNonNull(arriving));
                }
            });
        }
    }
}
