package io.reactorraft.coordination.table;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * The tables of an application, and the transactions across them. Every instance has all rows in memory. Thread-safe.
 *
 * <pre>{@code
 * Table<String, Account> accounts = tables.table("accounts", String.class, Account.class);
 *
 * Mono<Long> balance = tables.transact(tx -> {
 *     Account account = tx.get(accounts, id).orElseThrow();
 *     tx.put(accounts, id, account.plus(amount));
 *     return account.balance() + amount;
 * });
 * }</pre>
 *
 * <p>A function runs only on the instance that calls it, and the group replicates the rows that it wrote. So it may use clocks and random
 * numbers, and it may change with every release. Transactions are strictly serializable.
 *
 * <p><b>A function runs again if another transaction has changed what it read.</b> So it must have no effect but through its {@link Tx}.
 * It runs on a thread of the library, and must not block. Other transactions overtake a function that takes more than 100 ms, until it has
 * lost twice and gets its turn. A run of ten seconds is interrupted, and its call fails.
 *
 * <p>Publishers signal on threads that must not block. Apart from the function's own exception, they fail with:
 *
 * <ul>
 *   <li>{@link RaftException.Rejected} if a key, a row or the transaction is too large. Nothing has changed.
 *   <li>{@link RaftException.NotLeader} or {@link RaftException.Overloaded} if the transaction could not be committed within ten seconds,
 *       too many transactions wait, or the tables are full. Nothing has changed.
 *   <li>{@link RaftException.OutcomeUnknown} if the group was lost for ten seconds after the transaction was sent. Repeat such a request
 *       only if it uses {@link #once}. An ordinary change of leader causes no error.
 *   <li>{@link ShapeException} if this release cannot read or rewrite a row without losing data.
 * </ul>
 */
public interface Tables {

    /**
     * Declares a table, or returns the table that was declared in the same way before. Declare tables while the application starts.
     *
     * @param name up to 128 letters, digits, dots, hyphens and underscores
     * @param keyType {@code String}, {@code Integer}, {@code Long}, {@code Boolean}, {@code UUID}, {@code Instant}, {@code LocalDate}, an
     *     enum, or a record of these. Keys sort as their values do, UUIDs as their text, and a record by its components, from the first to the last
     * @throws IllegalArgumentException if a type cannot be stored, or the name is in use with other types
     */
    <K, V> Table<K, V> table(String name, Class<K> keyType, Class<V> rowType);

    /**
     * Runs the function as one transaction, and emits its result once a majority has stored its writes. Completes empty if the result is
     * null. If the function throws, nothing is written, and the caller gets that exception.
     */
    <R> Mono<R> transact(Function<? super Tx, ? extends @Nullable R> function);

    /** Like {@link #transact}, for a function without a result. */
    default Mono<Void> execute(Consumer<? super Tx> function) {
        return transact(tx -> {
            function.accept(tx);
            return null;
        });
    }

    /**
     * Like {@link #transact}, but a repeated request gets the result of the first one, and has no effect. The result is kept for
     * {@link TableSettings#idempotencyWindow}. An exception is not remembered. Within that window, rename or remove no
     * property of the result.
     *
     * @param caller who asks, such as the authenticated user or tenant, with 1 to 512 characters. Each caller has its own keys, so nobody
     *     gets another caller's result
     * @param key identifies the request among those of its caller, with 1 to 512 characters. If it is null, because the caller has sent
     *     no key, the function runs as in {@link #transact}
     * @param request a record with all that the caller asks for. The same key with another request is {@link RaftException.Rejected}.
     *     Only hashes of it are kept. Its class may gain properties, and may be renamed if it declares its {@link StoredName}
     * @param resultType {@code Void.class} if the function returns null
     */
    <R> Mono<R> once(
            String caller,
            @Nullable String key,
            Object request,
            Class<R> resultType,
            Function<? super Tx, ? extends @Nullable R> function);

    /**
     * Reads several rows or tables at one moment, which includes every transaction that was acknowledged before. Unlike a transaction, it
     * may read any number of rows. Completes empty if the result is null.
     */
    default <R> Mono<R> read(Function<? super View, ? extends @Nullable R> function) {
        return read(Consistency.LINEARIZABLE, function);
    }

    /**
     * Like {@link #read(Function)}. With {@link Consistency#STALE}, it reads the rows that this instance has, which may lack the latest
     * transactions. Such a read also works while the majority or the database is away.
     */
    <R> Mono<R> read(Consistency consistency, Function<? super View, ? extends @Nullable R> function);

    /**
     * Declares that this release no longer uses a table, or the timers or events with this {@link StoredName}. Without it, a release that
     * omits them while it adds others is refused, because a changed name would leave stored data behind. The rows of a table stay.
     * The timers and events are dropped when they are due. Call this before {@link #verify}.
     */
    void retire(String name);

    /**
     * Sets the method for the {@linkplain Tx#after timers} whose payload has this class, or a subtype if the type is sealed. One instance
     * calls the method in the transaction that deletes the due timer, so its writes take effect exactly once. If it throws, the timer is
     * tried again after a pause that grows from a second to a minute, and other timers continue.
     *
     * <p>A stored timer names its payload by the {@link StoredName} of the class. So keep a class until its last timer has run.
     *
     * @throws IllegalArgumentException if the type cannot be stored, or a class of that stored name has a method already
     */
    <T> void onTimer(Class<T> payloadType, BiConsumer<? super T, ? super Tx> method);

    /**
     * Sets the method for the {@linkplain Tx#emit events} of this class, or of a subtype if the type is sealed. One instance passes all
     * events on, one at a time, in the order of their commits, and at least once. An event counts as delivered when the publisher
     * completes. If that fails or takes ten minutes, the event is tried again after a pause that grows from a second to a minute, and later
     * events wait. The method itself may block for any time, and this instance does not call it again for that event meanwhile.
     *
     * @param method gets the event and its id, by which a receiver can recognize a repetition. It may block
     * @throws IllegalArgumentException as {@link #onTimer}
     */
    <T> void onEvent(Class<T> eventType, BiFunction<? super T, String, ? extends Publisher<?>> method);

    /**
     * Compares the classes of all declared rows, timers and events with those that the group has recorded, and records new ones that can read all rows. Call this
     * before the instance takes requests, as the Spring Boot starter does, so that an unfit release fails at its start. Each use of a table
     * compares the classes, too. All tables and methods must be declared by now, since a missing one counts as {@linkplain #retire omitted}.
     *
     * <p>The first use of tables in a group needs an answer from every member, and fails with {@link RaftException.Overloaded} until then.
     */
    Mono<Void> verify();

    /** Returns the operator API, which shows sizes and failures, and exports and imports rows. */
    TablesAdmin admin();
}
