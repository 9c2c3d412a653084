package io.reactorraft.coordination;

import io.reactorraft.Codec;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.backend.EncodingQueue;
import io.reactorraft.coordination.internal.backend.KeyWriter;
import io.reactorraft.coordination.internal.map.TransactionBuilder;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.CallbackThreads;
import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Creates the {@link Coordination} for the client library. Applications should not use this class. */
public final class RemoteCoordination {
    /** The default session timeout: the time without a session heartbeat after which a process is considered dead. */
    public static final Duration SESSION_TIME = Limits.DEFAULT_SESSION_TIME;

    /** The maximum size of a value in a shared map, in bytes. */
    public static final int MAX_VALUE_BYTES = Limits.MAX_VALUE_BYTES;

    /** The maximum length of a key in a shared map, in characters, including the map's name. */
    public static final int MAX_KEY = Limits.MAX_NAME;

    private RemoteCoordination() {}

    /**
     * Creates a coordination that opens a session once the backend (the client's link to the servers) is ready, and stops when the backend
     * stops.
     */
    public static Coordination over(Backend backend, Duration sessionTime) {
        return new LocalCoordination(backend, Workers.start(backend.id()), requireSessionTime(sessionTime)).start();
    }

    /**
     * Returns the argument if it is a valid session timeout for a client, or throws {@link IllegalArgumentException}.
     */
    public static Duration requireSessionTime(Duration time) {
        LocalCoordination.requireSessionTime(time, Duration.ofMillis(Limits.MIN_CLIENT_SESSION_MILLIS));
        return time;
    }

    /** Creates the scheduler for one client's subscribers. Tasks may block, and idle threads terminate. */
    public static Scheduler callbacks(Scheduler timer) {
        return Schedulers.fromExecutor(
                new CallbackThreads(CancelThreads.pool("raft-callback", CallbackThreads.MAX_THREADS), timer));
    }

    /** Starts a key-value transaction, whose conditions and changes are sent through the given writer. */
    public static <V> Transaction<V> transaction(KeyWriter writer, Codec<V> codec, EncodingQueue queue) {
        return new TransactionBuilder<>(codec, writer, queue);
    }

    /** Like {@link SharedMap#register}, using the session of a coordination created by {@link #over}. */
    public static <V> Flux<Long> register(
            Coordination coordination, KeyWriter writer, String key, V value, Codec<V> codec) {
        return register(coordination, writer, key, value, codec, OnDelete.LEAVE);
    }

    /** Registers a key like {@link SharedMap#register}, and specifies what happens if the key is deleted. */
    public static <V> Flux<Long> register(
            Coordination coordination, KeyWriter writer, String key, V value, Codec<V> codec, OnDelete onDelete) {
        return ((LocalCoordination) coordination).registrations().register(writer, key, value, codec, onDelete);
    }
}
