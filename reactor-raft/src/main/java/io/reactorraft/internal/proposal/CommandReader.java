package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Misreading;
import io.reactorraft.proto.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Decodes the commands that a member of another release is about to propose, and says what this program cannot read of them.
 *
 * <p><b>Threads.</b> Any thread asks. The signal thread decodes, as it does results. The apply thread would leave a member unprotected for
 * as long as it replays its log or loads a snapshot.
 */
public final class CommandReader {
    /** Bytes of requests that wait for the signal thread, above which no further request joins. */
    static final long MAX_UNREAD_BYTES = 16L << 20;

    /** So many dropped properties are named, in an answer for each command and in an alarm. */
    static final int MAX_NAMED_PROPERTIES = 16;

    /** Characters of a codec's failure or of a property's path. Both may quote the command. */
    static final int MAX_QUOTED_CHARS = 300;

    /** What a request costs beside its commands, so that empty requests are bounded, too. */
    private static final int REQUEST_BYTES = 1_024;

    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final AtomicLong unreadBytes = new AtomicLong();

    public CommandReader(NodeContext node, Machines<?, ?> machines) {
        this.node = node;
        this.machines = machines;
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
            node.signals().post(() -> {
                unreadBytes.addAndGet(-bytes);
                Mono.fromSupplier(() -> misreadings(commands)).subscribe(sink::success, sink::error);
            });
        });
    }

    private List<Misreading> misreadings(List<Payload> commands) {
        List<Misreading> found = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            Payload command = commands.get(i);
            Misreading.Builder misread = Misreading.newBuilder().setCommand(i);
            try {
                machines.of(command).commands().decode(command.getBody().asReadOnlyByteBuffer());
                dropped(machines, command).limit(MAX_NAMED_PROPERTIES).forEach(misread::addDropped);
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError failure) {
                machines.calls().check(); // a node that has stopped knows nothing of the command
                misread.setFailure(clipped(failure.toString()));
            }
            if (misread.getDroppedCount() > 0 || !misread.getFailure().isEmpty()) {
                found.add(misread.build());
            }
        }
        return found;
    }

    /** The properties that this program drops of the command, as they are named to others. */
    static Stream<String> dropped(Machines<?, ?> machines, Payload command) {
        Machine<?, ?> machine = machines.of(command);
        EvolvingCodec<?> codec = machine.evolving();
        machines.calls().check();
        return codec == null
                ? Stream.empty()
                : codec.unknownProperties(command.getBody().asReadOnlyByteBuffer()).stream()
                        .map(CommandReader::clipped)
                        .distinct();
    }

    private static String clipped(String text) {
        return text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "...";
    }
}
