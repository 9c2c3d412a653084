package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Misreading;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Decodes the commands that a member of another release is about to propose, and says what this program cannot read of them.
 *
 * <p><b>Threads.</b> Any thread asks. One request at a time is decoded, on a thread that may block. A subscriber may hold the signal
 * thread, and the apply thread is taken for as long as the member replays its log or loads a snapshot.
 */
public final class CommandReader {
    /** Bytes of requests that wait to be decoded, above which no further request joins. */
    static final long MAX_UNREAD_BYTES = 16L << 20;

    /** So many dropped properties are named, in an answer for each command and in an alarm. */
    static final int MAX_NAMED_PROPERTIES = 16;

    /** Characters of a codec's failure or of a property's path. Both may quote the command. */
    static final int MAX_QUOTED_CHARS = 300;

    /** What a request costs beside its commands, so that empty requests are bounded, too. */
    private static final int REQUEST_BYTES = 1_024;

    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final Scheduler.Worker decoding;
    private final AtomicLong unreadBytes = new AtomicLong();

    public CommandReader(NodeContext node, Machines<?, ?> machines) {
        this.node = node;
        this.machines = machines;
        // By way of the timers, so that virtual time stays on its one thread.
        Executor mayBlock = task -> node.threads()
                .timers()
                .schedule(() -> RaftSchedulers.offTimers().schedule(task));
        this.decoding = Schedulers.fromExecutor(mayBlock, true).createWorker();
    }

    /** Emits what is wrong with these commands. Fails with a {@link RaftException} if this member cannot tell now. */
    public Mono<List<Misreading>> read(List<Payload> commands) {
        long bytes = REQUEST_BYTES
                + commands.stream().mapToLong(Payload::getSerializedSize).sum();
        return Mono.create(sink -> {
            if (unreadBytes.getAndAdd(bytes) >= MAX_UNREAD_BYTES) {
                unreadBytes.addAndGet(-bytes);
                sink.error(new RaftException.Overloaded(
                        "too many commands wait to be read", node.config().electionTimeout()));
                return;
            }
            AtomicBoolean isCancelled = new AtomicBoolean();
            sink.onCancel(() -> isCancelled.set(true));
            decoding.schedule(() -> {
                unreadBytes.addAndGet(-bytes);
                Mono.fromSupplier(() -> misreadings(commands, isCancelled)).subscribe(sink::success, sink::error);
            });
        });
    }

    private List<Misreading> misreadings(List<Payload> commands, AtomicBoolean isCancelled) {
        List<Misreading> found = new ArrayList<>();
        for (int i = 0; i < commands.size() && !isCancelled.get(); i++) {
            Payload command = commands.get(i);
            Misreading.Builder misread = Misreading.newBuilder().setCommand(i);
            machines.calls().run(() -> decode(command, misread));
            machines.calls().check(); // a node that has stopped knows nothing of the command
            if (misread.getDroppedCount() > 0 || !misread.getFailure().isEmpty()) {
                found.add(misread.build());
            }
        }
        return found;
    }

    private void decode(Payload command, Misreading.Builder misread) {
        try {
            Machine<?, ?> machine = machines.of(command);
            machine.commands().decode(command.getBody().asReadOnlyByteBuffer());
            EvolvingCodec<?> codec = machine.evolving();
            if (codec != null) {
                codec.unknownProperties(command.getBody().asReadOnlyByteBuffer()).stream()
                        .map(CommandReader::clipped)
                        .distinct()
                        .limit(MAX_NAMED_PROPERTIES)
                        .forEach(misread::addDropped);
            }
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError failure) {
            misread.setFailure(clipped(failure.toString()));
        }
    }

    private static String clipped(String text) {
        return text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "...";
    }
}
