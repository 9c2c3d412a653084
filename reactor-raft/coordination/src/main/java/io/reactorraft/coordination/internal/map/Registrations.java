package io.reactorraft.coordination.internal.map;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.internal.backend.EncodingQueue;
import io.reactorraft.coordination.internal.backend.KeyWriter;
import io.reactorraft.coordination.internal.backend.RegisteredKey;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * The keys that this process keeps for as long as it lives. Each key has one write under way at a time, so the delete of a cancelled
 * registration cannot overtake its put, or hit the next registration. On the owner's thread, but for {@link #register}.
 */
public final class Registrations {
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(Registrations.class);

    private final Workers workers;
    private final EncodingQueue encoding;
    private final Mono<Void> ended;
    private final Map<Name, Slot> slots = new LinkedHashMap<>();
    private long session; // 0: this process has none now

    private record Name(KeyWriter writer, ByteString key) {}

    private record Subscriber(Step put, OnDelete onDelete, FluxSink<Long> sink) {}

    /** @param ended completes when the node or the client has ended */
    public Registrations(Workers workers, EncodingQueue encoding, Mono<Void> ended) {
        this.workers = workers;
        this.encoding = encoding;
        this.ended = ended;
    }

    /** As {@link io.reactorraft.coordination.SharedMap#register}. On any thread. */
    public <V> Flux<Long> register(KeyWriter writer, String key, V value, Codec<V> codec, OnDelete onDelete) {
        return encoding.inOrder(Mono.fromSupplier(
                        () -> TransactionBuilder.encodePut(key, value, codec).build()))
                .flatMapMany(put -> keep(new Name(writer, put.getKey()), put, onDelete))
                .takeUntilOther(ended)
                .publishOn(workers.signals(), 1);
    }

    private Flux<Long> keep(Name name, Step put, OnDelete onDelete) {
        return Flux.create(
                sink -> {
                    Subscriber subscriber = new Subscriber(put, onDelete, sink);
                    workers.owner().schedule(() -> enter(name, subscriber));
                    sink.onDispose(() -> workers.owner().schedule(() -> leave(name, subscriber)));
                },
                FluxSink.OverflowStrategy.LATEST);
    }

    /** This process has another session, or with 0 none. The keys of the session before end with that session. */
    public void useSession(long next) {
        session = next;
        List.copyOf(slots.values()).forEach(Slot::renew);
    }

    private void enter(Name name, Subscriber subscriber) {
        if (!slots.containsKey(name) && slots.size() >= Transactions.MAX_SESSION_KEYS) {
            subscriber.sink.error(new RaftException.Rejected(Transactions.SESSION_FULL));
            return;
        }
        Slot slot = slots.computeIfAbsent(name, Slot::new);
        if (slot.subscriber != null) {
            slot.subscriber.sink.complete();
        }
        slot.subscriber = subscriber;
        slot.renew();
    }

    private void leave(Name name, Subscriber subscriber) {
        Slot slot = slots.get(name);
        if (slot != null && subscriber.equals(slot.subscriber)) {
            slot.subscriber = null;
            slot.renew();
        }
    }

    /** One key, from its first registration until it is deleted. */
    private final class Slot {
        private final Name name;
        private @Nullable Subscriber subscriber; // null: the key is to be deleted
        private final Disposable.Swap watch = Disposables.swap();
        private @Nullable RegisteredKey registered;
        private boolean isWriteDue;
        private boolean isPutBackDue;
        private boolean isWriting;
        private boolean hasWarned;
        private long putIn; // the latest session in which a put may have been applied

        Slot(Name name) {
            this.name = name;
        }

        void renew() {
            watch.update(Disposables.disposed());
            isPutBackDue = false;
            isWriteDue = true;
            writeIfDue();
        }

        private void writeIfDue() {
            if (isWriting) {
                return;
            }
            Subscriber current = subscriber;
            if (current == null && (!isWriteDue || session == 0 || putIn != session)) {
                slots.remove(name);
            } else if ((isWriteDue || isPutBackDue) && session != 0) {
                boolean putsBack = !isWriteDue;
                isWriteDue = false;
                isPutBackDue = false;
                isWriting = true;
                (current == null ? delete() : put(current, putsBack))
                        .onErrorResume(error -> retryLater(error, putsBack))
                        .doFinally(end -> {
                            isWriting = false;
                            writeIfDue();
                        })
                        .subscribe();
            }
        }

        /** If the session has ended, nothing is put. The process then opens the next session, and the put is made again. */
        private Mono<Void> put(Subscriber current, boolean putsBack) {
            long before = putIn;
            putIn = session;
            return commit(KeyTransaction.newBuilder()
                            .addAllChecks(putsBack ? List.of(Transactions.hasRevision(name.key, 0)) : List.of())
                            .addSteps(current.put.toBuilder().setSession(session)))
                    .filter(result -> result.getOutcome() == Result.Outcome.DONE)
                    .doOnNext(result -> {
                        if (!putsBack && !isWriteDue) {
                            follow(current, result.getRevision());
                        }
                        current.sink.next(result.getRevision());
                    })
                    .then()
                    .onErrorResume(
                            RaftException.Rejected.class,
                            rejected -> Mono.fromRunnable(() -> {
                                putIn = before;
                                current.sink.error(rejected);
                            }));
        }

        /** Follows the key until the session or the subscriber changes. */
        private void follow(Subscriber current, long revision) {
            String key = name.key.toStringUtf8();
            RegisteredKey followed = new RegisteredKey(
                    session,
                    current.onDelete == OnDelete.PUT_BACK,
                    what -> LOG.warn("The registered key '{}' {}", key, what));
            registered = followed;
            watch.update(name.writer
                    .statesAfter(key, revision)
                    // Each state is judged where it arrives, so no queue of states can grow.
                    .doOnNext(followed::see)
                    .onBackpressureLatest()
                    .publishOn(workers.owner(), 1)
                    .subscribe(
                            state -> {
                                isPutBackDue = followed.isDue();
                                writeIfDue();
                            },
                            current.sink::error));
        }

        private Mono<Void> delete() {
            return commit(KeyTransaction.newBuilder()
                            .addChecks(Transactions.belongsTo(name.key, session))
                            .addSteps(Transactions.delete(name.key)))
                    .doOnError(
                            RaftException.Rejected.class,
                            rejected -> LOG.warn(
                                    "The registered key '{}' could not be deleted, and ends with its session: {}",
                                    name.key.toStringUtf8(),
                                    rejected.getMessage()))
                    .onErrorComplete(RaftException.Rejected.class)
                    .then();
        }

        private Mono<Result> commit(KeyTransaction.Builder transaction) {
            return Mono.defer(() -> name.writer.commit(transaction.build()))
                    .publishOn(workers.owner())
                    .doOnNext(answered -> hasWarned = false);
        }

        private Mono<Void> retryLater(Throwable error, boolean wasPutBack) {
            if (!hasWarned && session != 0) {
                hasWarned = true;
                LOG.warn(
                        "The registered key '{}' could not be written, and is tried again: {}",
                        name.key.toStringUtf8(),
                        error.getMessage());
            }
            isWriteDue |= !wasPutBack;
            isPutBackDue = wasPutBack && registered != null && registered.isDue();
            return Mono.delay(RETRY_DELAY, workers.owner()).then();
        }
    }
}
