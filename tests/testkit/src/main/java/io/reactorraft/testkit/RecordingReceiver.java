package io.reactorraft.testkit;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Transport.Receiver;
import io.reactorraft.spi.Transport.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Records what a transport delivers and lets a test wait for it. {@link #await} wakes up on every event, so tests need
 * not sleep. Thread-safe.
 */
public final class RecordingReceiver implements Receiver {

    private static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final List<Message> messages = new ArrayList<>();
    private final List<ByteString> dataIds = new ArrayList<>();
    private final List<String> unreachable = new ArrayList<>();
    private final List<Member> met = new ArrayList<>();
    private final List<byte[]> snapshotBuffers = new ArrayList<>();
    private volatile Consumer<Message> onMessage = message -> {};
    private volatile Function<ByteBuffer, Mono<ByteBuffer>> answer =
            body -> Mono.error(new IllegalStateException("this receiver answers nothing"));
    private final List<Refusal> refusals = new ArrayList<>();
    private final List<String> gone = new ArrayList<>();
    private volatile Function<Member, @Nullable Refusal> judge = peer -> null;
    private volatile Predicate<Member> knows = peer -> false;
    private volatile Standing standing = Standing.getDefaultInstance();
    private final Map<Integer, Runnable> onSnapshotBuffer = new ConcurrentHashMap<>();
    private volatile Consumer<Throwable> onSnapshotError = error -> {};
    private volatile Mono<Void> snapshotAdmitted = Mono.empty();
    private volatile Mono<Void> snapshotDurable = Mono.empty();
    private volatile Mono<Void> snapshotPace = Mono.empty();

    /** Sets a callback that runs before each message is recorded. It may block to simulate a stalled receiver. */
    public RecordingReceiver onMessage(Consumer<Message> onMessage) {
        this.onMessage = onMessage;
        return this;
    }

    /** Sets the function that decides whether to reject a peer. By default, all peers are accepted. */
    public RecordingReceiver judging(Function<Member, @Nullable Refusal> judge) {
        this.judge = judge;
        return this;
    }

    /** Sets which peers count as members regardless of their generation. By default, none does. */
    public RecordingReceiver knowing(Predicate<Member> knows) {
        this.knows = knows;
        return this;
    }

    /** Sets the group status that this receiver reports. By default, the status is empty. */
    public RecordingReceiver standingAt(Standing standing) {
        this.standing = standing;
        return this;
    }

    /** Sets the handler for requests. By default, requests fail. */
    public RecordingReceiver answering(Function<ByteBuffer, Mono<ByteBuffer>> answer) {
        this.answer = answer;
        return this;
    }

    /** Delays the subscription to a snapshot's content until this Mono completes. By default, there is no delay. */
    public RecordingReceiver snapshotAdmittedAfter(Mono<Void> snapshotAdmitted) {
        this.snapshotAdmitted = snapshotAdmitted;
        return this;
    }

    /** Delays the completion of a fully received snapshot until this Mono completes. By default, there is no delay. */
    public RecordingReceiver snapshotDurableAfter(Mono<Void> snapshotDurable) {
        this.snapshotDurable = snapshotDurable;
        return this;
    }

    /** Waits for this Mono after each snapshot buffer before requesting the next. By default, there is no delay. */
    public RecordingReceiver snapshotPacedBy(Mono<Void> snapshotPace) {
        this.snapshotPace = snapshotPace;
        return this;
    }

    /** Sets a callback that runs once, when this number of snapshot buffers has arrived. */
    public RecordingReceiver onSnapshotBuffer(int count, Runnable deed) {
        onSnapshotBuffer.put(count, deed);
        return this;
    }

    /** Sets a callback for errors in a snapshot's content. */
    public RecordingReceiver onSnapshotError(Consumer<Throwable> onSnapshotError) {
        this.onSnapshotError = onSnapshotError;
        return this;
    }

    @Override
    public void receive(Message message, ByteString dataId) {
        onMessage.accept(message);
        change(() -> {
            messages.add(message);
            dataIds.add(dataId);
        });
    }

    @Override
    public void unreachable(String peerId) {
        change(() -> unreachable.add(peerId));
    }

    @Override
    public void met(Member peer) {
        change(() -> met.add(peer));
    }

    @Override
    public void gone(String peerId) {
        change(() -> gone.add(peerId));
    }

    @Override
    public @Nullable Refusal judge(Member peer) {
        return judge.apply(peer);
    }

    @Override
    public boolean knows(Member peer) {
        return knows.test(peer);
    }

    @Override
    public void refused(String peerId, Refusal refusal) {
        change(() -> refusals.add(refusal));
    }

    @Override
    public Standing standing() {
        return standing;
    }

    @Override
    public Mono<ByteBuffer> request(ByteBuffer body) {
        return answer.apply(body);
    }

    @Override
    public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return snapshotAdmitted
                .thenMany(content)
                .concatMap(
                        buffer -> {
                            byte[] copy = new byte[buffer.remaining()];
                            buffer.duplicate().get(copy);
                            change(() -> snapshotBuffers.add(copy));
                            Runnable deed =
                                    onSnapshotBuffer.remove(snapshotBuffers().size());
                            if (deed != null) {
                                deed.run();
                            }
                            return snapshotPace;
                        },
                        1)
                .doOnError(error -> onSnapshotError.accept(error))
                .then(Mono.defer(() -> snapshotDurable));
    }

    /** Returns the messages received so far. */
    public List<Message> messages() {
        return copy(messages);
    }

    /** Returns the data id of the sender of each of those messages. */
    public List<ByteString> dataIds() {
        return copy(dataIds);
    }

    /** Returns the refusals that peers have sent to this member so far. */
    public List<Refusal> refusals() {
        return copy(refusals);
    }

    /** Returns the peers reported as terminated, with one element per report. */
    public List<String> gone() {
        return copy(gone);
    }

    /** Returns the peers reported as unreachable, with one element per report. */
    public List<String> unreachable() {
        return copy(unreachable);
    }

    /** Returns the peers that completed a handshake, with one element per handshake. */
    public List<Member> met() {
        return copy(met);
    }

    /** Returns the snapshot buffers received so far. */
    public List<byte[]> snapshotBuffers() {
        return copy(snapshotBuffers);
    }

    /** Clears all recorded events. */
    public void forget() {
        change(() -> {
            messages.clear();
            dataIds.clear();
            unreachable.clear();
            met.clear();
            refusals.clear();
            gone.clear();
            snapshotBuffers.clear();
        });
    }

    /**
     * Waits until the condition is true, and returns false on a timeout. The condition is evaluated on every event and
     * periodically in between, so it can also retry an action.
     */
    public boolean await(Duration atMost, Predicate<RecordingReceiver> condition) {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (!condition.test(this)) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            lock.lock();
            try {
                var _ = changed.awaitNanos(ASK_AGAIN_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                lock.unlock();
            }
        }
        return true;
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private <T> List<T> copy(List<T> list) {
        lock.lock();
        try {
            return List.copyOf(list);
        } finally {
            lock.unlock();
        }
    }
}
