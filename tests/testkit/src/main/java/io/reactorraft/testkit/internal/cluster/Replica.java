package io.reactorraft.testkit.internal.cluster;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.testkit.internal.world.Outcomes;
import io.reactorraft.testkit.internal.world.Safety;
import io.reactorraft.testkit.internal.world.Story;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A user's state machine on one simulated node: numbers its commands, and reports what it applies. */
public final class Replica<C, R> implements StateMachine<C, R>, Wrapper {
    static final int PROGRESS_BYTES = 2 * Long.BYTES;

    private final String nodeId;
    private final StateMachine<C, R> machine;
    private final Safety safety;
    private final Outcomes outcomes;
    private final Story story;
    private final Codec<C> commands;
    private long decodedTag;
    private byte[] decodedCommand = {};
    private long lastIndex;
    private long history;

    Replica(String nodeId, StateMachine<C, R> machine, Safety safety, Outcomes outcomes, Story story) {
        this.nodeId = nodeId;
        this.machine = machine;
        this.safety = safety;
        this.outcomes = outcomes;
        this.story = story;
        this.commands = machine.commandCodec();
    }

    public StateMachine<C, R> machine() {
        return machine;
    }

    /** The index of the last command applied; 0: none. */
    long lastIndex() {
        return lastIndex;
    }

    /** All commands applied so far, as {@code Histories} names them. */
    long history() {
        return history;
    }

    @Override
    public Codec<C> commandCodec() {
        return Codec.of(this::encode, this::decode);
    }

    private ByteBuffer encode(C command) {
        ByteBuffer bytes = commands.encodeCommand(command);
        return ByteBuffer.allocate(Long.BYTES + bytes.remaining())
                .putLong(outcomes.nextTag())
                .put(bytes)
                .flip();
    }

    /** Streams decode too. But the applier decodes a command just before it applies it, so {@link #apply} finds the right tag. */
    private C decode(ByteBuffer bytes) {
        decodedTag = bytes.getLong();
        decodedCommand = new byte[bytes.remaining()];
        bytes.duplicate().get(decodedCommand);
        return commands.decode(bytes.slice().asReadOnlyBuffer());
    }

    @Override
    public Codec<R> resultCodec() {
        return machine.resultCodec();
    }

    ByteString encoded(R result) {
        return ByteString.copyFrom(machine.resultCodec().encode(result));
    }

    @Override
    public R apply(Committed<C> entry) {
        long tag = decodedTag;
        decodedTag = 0;
        safety.applied(nodeId, entry.index(), entry.term());
        outcomes.recording().add(entry, decodedCommand);
        try {
            R result = machine.apply(entry);
            applied(entry, tag, encoded(result), false);
            return result;
        } catch (RaftException.Rejected rejected) {
            applied(entry, tag, ByteString.copyFromUtf8(String.valueOf(rejected.getMessage())), true);
            throw rejected;
        }
    }

    private void applied(Committed<C> entry, long tag, ByteString outcome, boolean rejected) {
        long previous = lastIndex;
        lastIndex = entry.index();
        history = outcomes.histories().after(history, tag);
        story.tell(nodeId, lastIndex, tag, () -> "applies " + entry.index() + ": " + entry.command());
        outcomes.applied(nodeId, previous, new Outcomes.AppliedHere(lastIndex, entry.term(), tag, outcome, rejected));
    }

    @Override
    public void timeSetBack(Instant time) {
        machine.timeSetBack(time);
    }

    @Override
    public void begunAnew(int version) {
        machine.begunAnew(version);
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return withIndex(machine.snapshot());
    }

    @Override
    public Flux<ByteBuffer> snapshot(int version) {
        return withIndex(machine.snapshot(version));
    }

    private Flux<ByteBuffer> withIndex(Flux<ByteBuffer> snapshot) {
        // After a cancel during the first buffer, the user's Flux still has to learn of it: a store then ends its read
        // transaction.
        AtomicBoolean isReached = new AtomicBoolean();
        return snapshot.doFirst(() -> isReached.set(true)).startWith(progress()).doOnCancel(() -> {
            if (!isReached.get()) {
                snapshot.doOnSubscribe(Subscription::cancel).subscribe(buffer -> {}, failure -> {});
            }
        });
    }

    /** How far the replica is. */
    ByteBuffer progress() {
        return ByteBuffer.allocate(PROGRESS_BYTES)
                .putLong(lastIndex)
                .putLong(history)
                .flip();
    }

    void readProgress(ByteBuffer progress) {
        lastIndex = progress.getLong();
        history = progress.getLong();
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        AtomicBoolean headRead = new AtomicBoolean();
        return machine.restore(snapshot.filter(buffer -> {
            if (headRead.compareAndSet(false, true)) {
                readProgress(buffer);
                return false;
            }
            return true;
        }));
    }

    @Override
    public int version() {
        return machine.version();
    }

    /** A simulated part goes to its latest version at once, since no simulated client asks for it. */
    @Override
    public int wantedVersion() {
        return wrapped(VersionedCommands.class) == null ? version() : machine.wantedVersion();
    }

    @Override
    public <T> @Nullable T wrapped(Class<T> optional) {
        return Wrapper.find(machine, optional);
    }

    @Override
    public boolean needsOneThread() {
        return machine.needsOneThread();
    }
}
