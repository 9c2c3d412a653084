package io.reactorraft.benchmarks.load;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One process of a system that is measured. The first {@link Place#MEMBERS} processes form the group, and further ones are its clients. An
 * implementation has a public constructor that takes a {@link Place}, starts the process's share of the system, and need not wait for a
 * leader.
 */
public interface Contender {

    /** Whether this process leads its group. The answer counts only in a system without clients. */
    default boolean leads() throws Exception {
        return false;
    }

    /** A system that replicates commands. */
    interface Writes extends Contender {
        /** Completes when a majority has fsynced the command, and the leader has applied it. */
        CompletionStage<?> write(byte[] command) throws Exception;
    }

    /** A system with linearizable reads. */
    interface Reads extends Contender {
        CompletionStage<?> read() throws Exception;
    }

    /** A key-value store with transactions and with keys that expire. */
    interface KeyValues extends Writes, Reads {
        /** Long enough that no key expires in another system's turn. */
        Duration TIME_TO_LIVE = Duration.ofDays(1);

        /** Puts two keys in one transaction without conditions. */
        CompletionStage<?> writeBoth(byte[] first, byte[] second) throws Exception;

        /** Puts a key that expires after {@link #TIME_TO_LIVE}. */
        CompletionStage<?> writeExpiring(byte[] value) throws Exception;
    }

    /** A key-value store that sends each change to its watchers. */
    interface Events extends Contender {
        String WATCHED_PREFIX = "bench/";

        /** Puts one key under {@link #WATCHED_PREFIX} for each value, in one transaction. Answers the store's revision. */
        CompletionStage<Long> writeAll(List<byte[]> values);

        /** Watches with the system's Java client, from this revision on. Each {@code watcher} has a connection of its own. */
        AutoCloseable watch(int watcher, long from, Runnable onEvent, Consumer<Throwable> onFailure);
    }

    /** A store that also offers its changes as server-sent events. */
    interface HttpEvents extends Events {
        AutoCloseable watchOverHttp(long from, Runnable onEvent, Consumer<Throwable> onFailure);
    }

    /** A system whose committed commands can be read again. */
    interface Replays extends Contender {
        /** Reads the commands among the latest so many entries from the log, and answers how many there were. */
        long replay(int entries);
    }

    /** A system that tells subscribers of each committed command. */
    interface Streams extends Contender {
        /** Each subscriber tells {@code onCommand} the index of every command from now on. */
        Subscribers subscribe(int subscribers, LongConsumer onCommand);

        long nanosSinceCommit(long index);
    }

    /** A system whose number of commands can be watched. */
    interface Watched extends Writes {
        /** The number of commands, by a linearizable read. */
        long value();

        /**
         * Returns once each watcher has its first value. The result ends the watches, and tells how many values a watcher got a second. It
         * throws unless every watcher arrives at the last value.
         */
        Callable<Double> watch(int watchers) throws InterruptedException;

        /** The {@link System#nanoTime} at which the last watcher saw this value, in whichever process. */
        OptionalLong seenByAllAt(long value);
    }

    /** Subscriptions that end together. */
    interface Subscribers extends AutoCloseable {
        /** How many entries the slowest subscriber lacks. Throws if a subscriber has failed. */
        long behind();

        @Override
        void close();
    }

    /** A system with a blocking API for locks. */
    interface Locks extends Contender {
        Mutex mutex(String name);
    }

    /** A call that may block. */
    interface Step {
        void run() throws Exception;
    }

    /** The two calls of a lock. */
    record Mutex(Step lock, Step unlock) {
        public static Mutex of(Lock lock) {
            return new Mutex(lock::lock, lock::unlock);
        }
    }
}
