package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.proto.StoredLog;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Removes the pieces and rows that a confirmed record no longer needs, for the leader of one term. Errors are ignored, since a later
 * listing finds what is left.
 *
 * <p>Most names follow from the previous record. Listing the store is rare, because beside a long transaction a database has to pass
 * over all rows that were removed since that transaction began.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
final class Sweeper {

    /** The least time between two listings of one leader, unless it has begun a new log. */
    static final Duration LISTING_PAUSE = Duration.ofMinutes(10);

    /** The groups are the kind, the first term, the index and the writer. */
    private static final Pattern PIECE = Pattern.compile("(state-|claims-)([0-9]{1,18})-([0-9]{1,18})-(.+)-[0-9]+");

    /** The groups are the term, the writer and the row. */
    private static final Pattern ROW = Pattern.compile(LogRows.PREFIX + "([0-9]{1,18})-(.+)-([0-9]{1,18})");

    /** The number of names in the first call. A store may remove them one by one. */
    private static final int FIRST_BATCH = 8;

    private final StoreCalls calls;
    private final StoreContext context;
    private final Disposable.Composite running = Disposables.composite();
    private @Nullable Long listedNanos;
    private int batch = FIRST_BATCH;

    Sweeper(StoreCalls calls) {
        this.calls = calls;
        this.context = calls.context();
    }

    /** This leader has replaced the record, and the store has confirmed that. */
    void replaced(GroupRecord before, GroupRecord now) {
        boolean isOtherLog = !before.getLog().getWriter().equals(now.getLog().getWriter());
        boolean isOtherState = isOther(before.getState(), now.getState());
        boolean isOtherBase = isOther(before.getClaimsBase(), now.getClaimsBase());
        if (listedNanos != null && !isOtherLog && !isOtherState && !isOtherBase) {
            return;
        }
        StoredLog log = before.getLog();
        long keptRow = isOtherLog ? log.getLastRow() + 1 : now.getLog().getFirstRow();
        Flux<String> known = Flux.concat(
                piecesOf(Blobs.STATE, isOtherState ? before.getState() : BlobName.getDefaultInstance()),
                piecesOf(Blobs.CLAIMS, isOtherBase ? before.getClaimsBase() : BlobName.getDefaultInstance()),
                Flux.fromStream(() -> LongStream.range(
                                log.getFirstRow(), log.getWriter().isEmpty() ? 0 : keptRow)
                        .mapToObj(row -> LogRows.nameOf(log, row))));
        boolean lists =
                listedNanos == null || isOtherLog || context.since(listedNanos).compareTo(LISTING_PAUSE) >= 0;
        listedNanos = lists ? (Long) context.nanoTime() : listedNanos;
        Flux<String> listed = lists
                ? calls.names()
                        .retry(Blobs.RETRIES)
                        .flatMapIterable(names -> names)
                        .filter(name -> isSuperseded(name, now))
                : Flux.empty();
        Disposable.Swap own = Disposables.swap();
        running.add(own);
        own.update(remove(known)
                .then(remove(listed))
                .onErrorComplete()
                .doFinally(end -> running.remove(own))
                .subscribe());
    }

    private static boolean isOther(BlobName before, BlobName now) {
        return !before.getWriter().equals(now.getWriter());
    }

    private static Flux<String> piecesOf(String kind, BlobName name) {
        return Flux.range(0, name.getPieces()).map(piece -> Blobs.recordOf(kind, name, piece));
    }

    private Mono<Void> remove(Flux<String> names) {
        return Flux.defer(() -> {
                    int[] count = {0};
                    return names.bufferUntil(name -> ++count[0] >= batch).doOnNext(full -> count[0] = 0);
                })
                .concatMap(this::remove, 0)
                .then();
    }

    /** Writes wait for each call, so the calls grow only while they are quick. */
    private Mono<Void> remove(List<String> names) {
        return calls.queue()
                .inTurn(Mono.defer(() -> {
                    long began = context.nanoTime();
                    return calls.removeAll(names).doOnTerminate(() -> {
                        boolean isQuick =
                                context.since(began).compareTo(context.config().heartbeatInterval()) < 0;
                        batch = isQuick ? Math.min(2 * batch, GroupStore.MAX_BATCH) : Math.max(batch / 2, FIRST_BATCH);
                    });
                }))
                .retry(Blobs.RETRIES);
    }

    /** Whatever is newer than what the record names is kept, because a later record may still name it. */
    private static boolean isSuperseded(String name, GroupRecord record) {
        Matcher row = ROW.matcher(name);
        if (row.matches()) {
            return row.group(2).equals(record.getLog().getWriter())
                    ? Long.parseLong(row.group(3)) < record.getLog().getFirstRow()
                    : Long.parseLong(row.group(1)) < record.getTerm();
        }
        Matcher piece = PIECE.matcher(name);
        if (!piece.matches()) {
            return false;
        }
        StatePosition position = StatePositions.of(Long.parseLong(piece.group(2)), Long.parseLong(piece.group(3)));
        if (piece.group(1).equals(Blobs.STATE)) {
            // A leader that begins a new log may save the named state once more.
            return StatePositions.isNewer(record.getState().getPosition(), position);
        }
        // Without a base, all claims are in the record. They may still move to a blob at their present position.
        return record.hasClaimsBase()
                ? !piece.group(4).equals(record.getClaimsBase().getWriter())
                        && !StatePositions.isNewer(
                                position, record.getClaimsBase().getPosition())
                : StatePositions.isNewer(record.getClaims().getPosition(), position);
    }

    void end() {
        running.dispose();
    }
}
