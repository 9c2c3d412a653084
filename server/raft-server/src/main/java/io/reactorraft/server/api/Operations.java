package io.reactorraft.server.api;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.KeyFilter;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import io.reactorraft.server.backup.BackupStream;
import io.reactorraft.server.store.IdempotencyKey;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.RevisionException;
import io.reactorraft.server.store.StoreSettings;
import io.reactorraft.server.store.WatchEvent;
import io.reactorraft.server.store.Watches;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.trace.TraceLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The operations on a replica that HTTP and RSocket share. Each operation ends within the time that it is given. It
 * fails with a {@link Problem}, or with an error that {@link Problems} can translate.
 */
public final class Operations {

    /** A full table of idempotency keys empties with the log's time; until then a retry is of no use. */
    private static final Duration TABLE_FULL_RETRY = Duration.ofSeconds(5);

    /** A node that is asked for changes it does not have yet gets this long to hear of them before it answers. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    /** Entries that a page of a list may have. */
    public static final int MAX_PAGE_ENTRIES = 1_000;

    private static final int DEFAULT_PAGE_ENTRIES = 100;

    private Operations() {}

    /** Selects the state for a read: the state at this revision, or the latest state if the revision is null. */
    public record At(Consistency consistency, @Nullable Long revision) {}

    /**
     * All that holds for the whole cluster.
     *
     * @param store what applying depends on
     * @param leaseReads whether a leader may answer {@code consistency=lease} without asking a quorum
     */
    public record ClusterSettings(Settings store, boolean leaseReads) {}

    /** Settings to change: those of the store that are present, and lease reads unless that is null. */
    public record ClusterChange(
            SettingsChange store, @Nullable Boolean leaseReads) {}

    /** The key of this text, which is checked. */
    public static Key key(ByteString bytes) {
        return Problem.checked("key", () -> new Key(bytes));
    }

    /** The prefix of this text, which is checked. Without a text, it is that of all keys. */
    public static ByteString prefix(@Nullable String text) {
        return Problem.checked("prefix", () -> Key.prefix(text == null ? "" : text));
    }

    /** How fresh a read has to be; linearizable unless said. */
    public static Consistency consistency(@Nullable String asked) {
        if (asked == null) {
            return Consistency.LINEARIZABLE;
        }
        Consistency known = EnumNames.find(Consistency.class, asked);
        if (known == null) {
            throw Problem.invalid("consistency", "'" + asked + "' is not linearizable, lease or stale");
        }
        return known;
    }

    /** How many entries a page of a list has at most. */
    public static int pageLimit(@Nullable Long asked) {
        if (asked == null) {
            return DEFAULT_PAGE_ENTRIES;
        }
        if (asked > MAX_PAGE_ENTRIES) {
            throw Problem.invalid(
                    "limit", "a page has 1 to " + MAX_PAGE_ENTRIES + " entries; ask for the next one after it");
        }
        return asked.intValue();
    }

    /** The change, to be made once, where a key is given. */
    public static Command once(@Nullable String idempotencyKey, Command change) {
        if (idempotencyKey == null) {
            return change;
        }
        return Commands.once(Problem.checked("Idempotency-Key", () -> IdempotencyKey.parse(idempotencyKey)), change);
    }

    /** The store, as fresh or as old as asked for. */
    public static Mono<StoreView> view(Replica replica, At at, Duration timeout) {
        Long revision = at.revision();
        KeyValueStore store = replica.store();
        Supplier<StoreView> view = () -> revision == null ? store.view() : store.view(revision);
        Mono<StoreView> read = read(replica, at.consistency(), view, timeout, "the read");
        // A stale read may come to a member that is behind. Only one that has caught up knows whether the revision
        // exists.
        return at.consistency() == Consistency.STALE
                ? read.onErrorResume(
                        RevisionException.class,
                        error -> error.isCompacted()
                                ? Mono.error(error)
                                : read(replica, Consistency.LINEARIZABLE, view, timeout, "the read"))
                : read;
    }

    public static Problem noValue(Key key) {
        return Problem.of(ProblemType.NOT_FOUND, "the key '" + key + "' has no value");
    }

    private static <T> Mono<T> read(
            Replica replica, Consistency consistency, Supplier<T> query, Duration timeout, String what) {
        return traced(replica, replica.node().read(consistency, query), timeout, what);
    }

    private static <T> Mono<T> traced(Replica replica, Mono<T> read, Duration timeout, String what) {
        return new TraceLog(replica.node().id()).read(read.timeout(timeout, late(what)));
    }

    /** Makes a change, and answers what came of it where anything did. */
    public static Mono<Result> change(Replica replica, Command command, Duration timeout) {
        Command change = command.hasNumbered() ? command.getNumbered().getChange() : command;
        Mono<Applied<Result>> proposal = replica.node().propose(command);
        boolean needsFifthRules = change.hasTransaction() || change.hasExpire() || change.hasCompact();
        return (needsFifthRules
                        ? Mono.defer(() -> replica.requireTransactions(timeout)).then(proposal)
                        : proposal)
                .timeout(timeout, late("the change"))
                .map(applied -> done(replica, change, applied.result()));
    }

    /**
     * Marks a transaction whose session was not found.
     *
     * @param lives says whether the session lives, and fails if the caller may not use the session
     */
    public static Mono<Command> checkSession(Command change, LongFunction<Mono<Boolean>> lives, Duration timeout) {
        long session = Transactions.sessionOf(change.getTransaction());
        if (session == 0) {
            return Mono.just(change);
        }
        return lives.apply(session)
                .timeout(timeout, late("the read of the session"))
                .onErrorMap(error -> Problems.of(error, false))
                .map(isFound -> change.toBuilder()
                        .setTransaction(change.getTransaction().toBuilder().setSessionIsUnknown(!isFound))
                        .build());
    }

    /**
     * Forgets the changes up to the revision, or with null up to the latest. Answers the oldest revision that can still be read.
     */
    public static Mono<Long> compact(Replica replica, @Nullable Long revision, Duration timeout) {
        return read(replica, Consistency.LINEARIZABLE, replica.store()::revision, timeout, "the read")
                .onErrorMap(error -> Problems.of(error, false))
                .flatMap(latest -> revision != null && revision > latest
                        ? Mono.error(
                                Problem.at(ProblemType.REVISION_AHEAD, "revision", "the latest revision is " + latest))
                        : change(replica, Commands.compact(revision == null ? latest : revision), timeout))
                .map(Result::getRevision)
                .timeout(timeout, late("the compaction"));
    }

    private static Result done(Replica replica, Command change, Result result) {
        return switch (result.getOutcome()) {
            case DONE -> result;
            case CONDITION_FAILED, NO_SESSION, SESSION_FULL, TOO_MANY_CHANGES ->
                throw change.hasTransaction()
                        ? TransactionAnswers.refusal(change.getTransaction(), result)
                        : Problem.precondition(result.getRevision());
            case OVER_QUOTA ->
                throw Problem.of(
                        ProblemType.QUOTA,
                        "the store has reached its quota: delete keys, or raise it with raft-server settings quota=SIZE");
            case IDEMPOTENCY_KEY_REUSED ->
                throw Problem.at(
                        ProblemType.IDEMPOTENCY_KEY_REUSED,
                        "Idempotency-Key",
                        "the key was used for another change: take a new one for each");
            case IDEMPOTENCY_KEY_EXPIRED ->
                throw Problem.unknownAt(
                        ProblemType.IDEMPOTENCY_KEY_EXPIRED,
                        "Idempotency-Key",
                        "by the cluster's clock the key is older than the window, so nothing was changed now. If the key was"
                                + " used before, look first whether that change was made. Else take a new key, and compare the"
                                + " clocks if that is refused, too" + clockAhead(replica));
            case IDEMPOTENCY_KEY_AHEAD ->
                throw Problem.invalid(
                        "Idempotency-Key",
                        "by the cluster's clock the key's time is further ahead than the window: compare the two clocks");
            case IDEMPOTENCY_TABLE_FULL ->
                throw Problem.overloaded(
                        "no more idempotency keys can be remembered for now: come back, or raise the quota",
                        TABLE_FULL_RETRY);
            case WRITER_ENDED, NUMBER_REUSED, NUMBER_SETTLED, NUMBER_AHEAD ->
                throw NumberedWrites.refusal(result.getOutcome());
            case SETTING_REFUSED -> throw Problem.invalid(result.getField(), result.getDetail());
            default -> throw new IllegalStateException("an outcome of a later version: " + result.getOutcomeValue());
        };
    }

    /** Names the alarm where the cluster's clock may be to blame, and not the key. */
    private static String clockAhead(Replica replica) {
        return replica.raises(Alarm.Kind.TIME_AHEAD)
                ? ". The cluster's clock is ahead: see the alarm time-ahead in the status (raft-server status, or /v1/status)"
                : "";
    }

    public static Mono<ClusterSettings> settings(Replica replica, Duration timeout) {
        return read(replica, Consistency.LINEARIZABLE, () -> settings(replica), timeout, "the read");
    }

    private static ClusterSettings settings(Replica replica) {
        return new ClusterSettings(replica.store().settings(), replica.node().hasLeaseReads());
    }

    /**
     * Sets what is present, and answers all that holds from then on. Lease reads are the group's and not the store's, so they
     * are an entry of their own, the first: whatever fails behind an entry has an unknown outcome.
     */
    public static Mono<ClusterSettings> set(Replica replica, ClusterChange change, Duration timeout) {
        SettingsChange store = change.store();
        StoreSettings.Refusal refusal = StoreSettings.refusal(replica.store().settings(), store);
        if (refusal != null) {
            return Mono.error(Problem.invalid(refusal.field(), refusal.detail()));
        }
        Mono<ClusterSettings> steps = replica.node().read(() -> settings(replica));
        if (!store.equals(SettingsChange.getDefaultInstance())) {
            steps = change(replica, Commands.set(store), timeout).then(steps.onErrorMap(Operations::inPart));
        }
        Boolean leaseReads = change.leaseReads();
        if (leaseReads != null) {
            steps = replica.node().setLeaseReads(leaseReads).then(steps.onErrorMap(Operations::inPart));
        }
        return steps.timeout(timeout, late("the change"));
    }

    private static Problem inPart(Throwable failure) {
        Problem problem = Problems.of(failure, true);
        return problem.isUnknown()
                ? problem
                : Problem.unknown(
                        ProblemType.OUTCOME_UNKNOWN,
                        "some of it or all is set, look at the settings: " + problem.getMessage());
    }

    /** Has the members change; what is not done in time goes on by itself. */
    public static Mono<List<Member>> change(Mono<List<Member>> members, Duration timeout) {
        return members.timeout(timeout, late("the change of the members"));
    }

    /** Hands leadership over; completes once that member is seen to lead. */
    public static Mono<Leadership> transfer(Replica replica, String toId, Duration timeout) {
        return replica.node()
                .transferLeadership(toId)
                .onErrorMap(
                        RaftException.Rejected.class,
                        refused -> Problem.at(ProblemType.REFUSED, "to", String.valueOf(refused.getMessage())))
                .timeout(timeout, late("the transfer"));
    }

    /**
     * All of the store, as it is at one revision; the stream may take its time. Unless it may be stale, it holds everything acknowledged
     * before. A stale one is what this member has, even if it is quarantined: so lost writes can be saved.
     */
    public static Mono<Flux<ByteBuffer>> backup(
            Replica replica, Consistency consistency, long nowMillis, Duration timeout) {
        KeyValueStore store = replica.store();
        Supplier<Flux<ByteBuffer>> backup = () -> BackupStream.of(
                BackupStream.header(replica.clusterId(), store.revision(), nowMillis).toBuilder()
                        .setHistoryId(replica.node().membership().historyId())
                        .build(),
                store.backup());
        Mono<Flux<ByteBuffer>> read = consistency == Consistency.STALE
                ? replica.node().inspect(backup)
                : replica.node().read(consistency, backup);
        return traced(replica, read, timeout, "the backup");
    }

    public static Mono<SnapshotMeta> snapshot(Replica replica, Duration timeout) {
        return replica.node()
                .snapshot()
                .timeout(
                        timeout,
                        Mono.error(() -> Problem.of(
                                ProblemType.TIMEOUT,
                                "the snapshot is not done yet; it goes on, and asking again tells of it")));
    }

    static <T> Mono<T> late(String what) {
        return Mono.error(() -> new TimeoutException(what + " was not done within the request timeout"));
    }

    /**
     * Checks that a watch from this revision on can be served, as far as it can be told at once: forgotten changes are a
     * {@link Problem}, and so is a revision that the leader does not know either. A replica that is quarantined serves no
     * watch. One that is merely behind, or cannot ask a leader, serves the watch once it gets there.
     *
     * @param client whose watch it is: one client may not have all of them
     */
    public static Mono<Void> checkWatch(Replica replica, long from, Object client) {
        return Mono.defer(() -> {
            replica.watches().requireRoom(client);
            if (from != 0 && !replica.watches().reaches(from)) {
                return Mono.error(Problem.at(
                        ProblemType.COMPACTED,
                        "from",
                        "changes up to revision " + replica.store().compactedRevision() + " are forgotten: read anew"));
            }
            return refuseOtherHistory(replica).then(isAhead(replica, from) ? refuseAhead(replica, from) : Mono.empty());
        });
    }

    /** A member that is quarantined has changes that its cluster never had, and gets none of the others. */
    private static Mono<Void> refuseOtherHistory(Replica replica) {
        return replica.raises(Alarm.Kind.TWO_HISTORIES)
                ? replica.node()
                        .readIndex(Consistency.STALE)
                        .then()
                        .onErrorResume(error -> !(error instanceof RaftException.NotLeader), halted -> Mono.empty())
                : Mono.empty();
    }

    /** Only whoever is caught up knows that a revision was never made. */
    private static Mono<Void> refuseAhead(Replica replica, long from) {
        return caughtUp(replica)
                .timeout(CATCH_UP)
                .filter(index -> isAhead(replica, from))
                .flatMap(index -> Mono.<Void>error(Problem.at(
                        ProblemType.REVISION_AHEAD,
                        "from",
                        "the latest revision is " + replica.store().revision() + ": read anew")))
                .onErrorResume(error -> error instanceof Problem ? Mono.error(error) : Mono.empty());
    }

    private static Mono<Long> caughtUp(Replica replica) {
        return replica.node().readIndex(Consistency.LINEARIZABLE);
    }

    private static boolean isAhead(Replica replica, long from) {
        return from > replica.store().revision() + 1;
    }

    /**
     * Changes of keys that begin with {@code prefix}, from the revision {@code from} on; 0: from now on. Completes where it
     * turns out that there is no such revision, so that the client asks again and is told.
     */
    public static Flux<WatchEvent> watch(
            Replica replica, ByteString prefix, KeyFilter shown, long from, Object client, Watches.Delivery delivery) {
        Flux<WatchEvent> events = replica.watches().watch(prefix, shown, from, client, delivery);
        if (!isAhead(replica, from)) {
            return events;
        }
        Mono<Long> neverMade = caughtUp(replica)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, CATCH_UP))
                .filter(index -> isAhead(replica, from))
                .switchIfEmpty(Mono.never());
        return events.takeUntilOther(neverMade);
    }
}
