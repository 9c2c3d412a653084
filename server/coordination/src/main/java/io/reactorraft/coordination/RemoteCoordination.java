package io.reactorraft.coordination;

import io.reactorraft.Codec;
import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.backend.KeyWriter;
import io.reactorraft.coordination.internal.map.TransactionBuilder;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.CallbackThreads;
import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The entry point through which the client of a server gets its {@link Coordination}. Not for applications. */
public final class RemoteCoordination {
    /** Time without a heartbeat until a process counts as gone, unless the application sets another. */
    public static final Duration SESSION_TIME = Limits.DEFAULT_SESSION_TIME;

    /** Bytes of one value of a shared map. */
    public static final int MAX_VALUE_BYTES = Limits.MAX_VALUE_BYTES;

    /** Characters of a key of a shared map, with the name of the map. */
    public static final int MAX_KEY = Limits.MAX_NAME;

    private RemoteCoordination() {}

    /** Opens a session once the backend is ready, and ends with the backend. */
    public static Coordination over(Backend backend, Duration sessionTime) {
        return new LocalCoordination(backend, Workers.start(backend.id()), requireSessionTime(sessionTime)).start();
    }

    /** Answers the time, or throws an {@link IllegalArgumentException} if a client cannot have a session of this time. */
    public static Duration requireSessionTime(Duration time) {
        LocalCoordination.requireSessionTime(time, Duration.ofMillis(Limits.MIN_CLIENT_SESSION_MILLIS));
        return time;
    }

    /** Threads for the subscribers of one client. A task may block, and idle threads end by themselves. */
    public static Scheduler callbacks(Scheduler timer) {
        return Schedulers.fromExecutor(
                new CallbackThreads(CancelThreads.pool("raft-callback", CallbackThreads.MAX_THREADS), timer));
    }

    /** Begins a transaction that goes to this writer. */
    public static <V> Transaction<V> transaction(KeyWriter writer, Codec<V> codec) {
        return new TransactionBuilder<>(codec, writer);
    }

    /** As {@link SharedMap#register}, in the session of a coordination that {@link #over} has made. */
    public static <V> Flux<Long> register(
            Coordination coordination, KeyWriter writer, String key, V value, Codec<V> codec) {
        return register(coordination, writer, key, value, codec, OnDelete.LEAVE);
    }

    /** The same, with a choice of what follows a delete. */
    public static <V> Flux<Long> register(
            Coordination coordination, KeyWriter writer, String key, V value, Codec<V> codec, OnDelete onDelete) {
        return ((LocalCoordination) coordination).registrations().register(writer, key, value, codec, onDelete);
    }
}
