package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Numbered;
import io.reactorraft.coordination.internal.store.proto.NumberedResult;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.coordination.internal.store.proto.StoredWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The clients that number their changes, so that each change is made once (thesis §6.3). A result is kept only until its writer has
 * settled the number. So the memory depends on the changes under way, and not on their rate.
 *
 * <p>Time plays no part. Beyond a limit, the least recently used writer ends. All changes of an ended writer are refused, so none is made
 * twice. The limits are rules: replicas must agree on them.
 *
 * <p>Apply thread only, but for the methods that say "Any thread"; a function of the log alone.
 */
final class Writers {

    /** The limit on open writers, which is higher than the number of connections that a member accepts. */
    static final int MAX_WRITERS = 20_000;

    /** The limit on the results of all writers together. A result takes about 200 bytes. */
    static final int MAX_RESULTS = 100_000;

    /** The share of a caller with prefixes. These two are no rules: the member that proposes closes the caller's {@link #surplusOf}. */
    static final int MAX_WRITERS_OF_CALLER = MAX_WRITERS / 4;

    static final int MAX_RESULTS_OF_CALLER = MAX_RESULTS / 4;

    private static final int WRITER_DOMAIN = 8;

    private final LinkedHashMap<Long, Writer> writers = new LinkedHashMap<>(); // the least recently used first
    /** Replicas of release 0.8 keep no openers. So no result depends on them, and they are not hashed. */
    private final Map<Long, Long> openers = new ConcurrentHashMap<>();

    private final Map<Long, Usage> byOpener = new ConcurrentHashMap<>();

    private int results;
    private volatile int size;

    /** {@code settled < number <= settled + WRITER_WINDOW} holds for the number of each result. */
    private static final class Writer {
        private final TreeMap<Long, NumberedResult> results = new TreeMap<>();
        private long settled;
    }

    private record Usage(int writers, int results) {
        static final Usage NONE = new Usage(0, 0);

        @Nullable
        Usage plus(Usage more) {
            return writers + more.writers == 0 ? null : new Usage(writers + more.writers, results + more.results);
        }
    }

    /** How many writers are open. Any thread. */
    int size() {
        return size;
    }

    /** Any thread. */
    @Nullable
    Long openerOf(long id) {
        return openers.get(id);
    }

    /** Whether this caller has more writers or results than its share. Any thread. */
    boolean exceedsShare(long opener) {
        Usage usage = byOpener.getOrDefault(opener, Usage.NONE);
        return usage.writers > MAX_WRITERS_OF_CALLER || usage.results > MAX_RESULTS_OF_CALLER;
    }

    /** The caller's least recently used writer whose end brings the caller nearer to its share, or 0 if the caller is within its share. */
    long surplusOf(long opener) {
        if (!exceedsShare(opener)) {
            return 0;
        }
        boolean hasTooMany = byOpener.getOrDefault(opener, Usage.NONE).writers > MAX_WRITERS_OF_CALLER;
        return writers.entrySet().stream()
                .filter(each -> openers.getOrDefault(each.getKey(), 0L) == opener)
                .filter(each -> hasTooMany || !each.getValue().results.isEmpty())
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    private void count(long id, int moreWriters, int moreResults) {
        results += moreResults;
        byOpener.merge(openers.getOrDefault(id, 0L), new Usage(moreWriters, moreResults), Usage::plus);
    }

    void open(long id, long opener) {
        if (writers.putIfAbsent(id, new Writer()) == null) {
            openers.put(id, opener);
            count(id, 1, 0);
        }
        keepLimits();
    }

    void close(long id) {
        Writer closed = writers.remove(id);
        if (closed != null) {
            count(id, -1, -closed.results.size());
        }
        openers.remove(id);
        size = writers.size();
    }

    /** Makes the change, unless it was made before or has to be refused. */
    Result once(Numbered numbered, Function<Command, Result> change) {
        Writer writer = writers.remove(numbered.getWriter());
        if (writer == null) {
            return refused(Outcome.WRITER_ENDED);
        }
        writers.put(numbered.getWriter(), writer);
        settle(numbered.getWriter(), writer, numbered.getSettled());
        long number = numbered.getNumber();
        if (number <= writer.settled) {
            return refused(Outcome.NUMBER_SETTLED);
        }
        if (number - writer.settled > Commands.WRITER_WINDOW) {
            return refused(Outcome.NUMBER_AHEAD);
        }
        long fingerprint = IdempotencyTable.fingerprint(numbered.getChange());
        NumberedResult known = writer.results.get(number);
        if (known != null) {
            return known.getFingerprint() == fingerprint ? known.getResult() : refused(Outcome.NUMBER_REUSED);
        }
        // OVER_QUOTA is remembered too: a late copy must not be applied after the writer has seen the refusal.
        Result result = change.apply(numbered.getChange());
        writer.results.put(
                number,
                NumberedResult.newBuilder()
                        .setNumber(number)
                        .setFingerprint(fingerprint)
                        .setResult(result)
                        .build());
        count(numbered.getWriter(), 0, 1);
        keepLimits();
        return result;
    }

    private void settle(long id, Writer writer, long settled) {
        writer.settled = Math.max(writer.settled, settled);
        while (!writer.results.isEmpty() && writer.results.firstKey() <= writer.settled) {
            writer.results.pollFirstEntry();
            count(id, 0, -1);
        }
    }

    /** The latest writer stays, since its window is smaller than the limit of results. */
    private void keepLimits() {
        while (writers.size() > MAX_WRITERS || results > MAX_RESULTS) {
            close(writers.keySet().iterator().next());
        }
        size = writers.size();
    }

    private static Result refused(Outcome why) {
        return Result.newBuilder().setOutcome(why).build();
    }

    /** All writers, the least recently used first. */
    List<StoredWriter> capture() {
        List<StoredWriter> all = new ArrayList<>(writers.size());
        writers.forEach((id, writer) -> all.add(StoredWriter.newBuilder()
                .setId(id)
                .setOpener(openers.getOrDefault(id, 0L))
                .setSettled(writer.settled)
                .addAllResults(writer.results.values())
                .build()));
        return all;
    }

    /** Adds a writer of a snapshot, behind all others. */
    void add(StoredWriter stored) {
        Writer writer = new Writer();
        writer.settled = stored.getSettled();
        stored.getResultsList().forEach(result -> writer.results.put(result.getNumber(), result));
        writers.put(stored.getId(), writer);
        openers.put(stored.getId(), stored.getOpener());
        count(stored.getId(), 1, writer.results.size());
        size = writers.size();
    }

    void clear() {
        writers.clear();
        openers.clear();
        byOpener.clear();
        results = 0;
        size = 0;
    }

    /** It is 0 without writers, so a replica agrees with those of earlier releases. */
    long hash() {
        if (writers.isEmpty()) {
            return 0;
        }
        Digest digest = Digest.of(WRITER_DOMAIN);
        for (Map.Entry<Long, Writer> each : writers.entrySet()) {
            Writer writer = each.getValue();
            digest.add(each.getKey()).add(writer.settled).add(writer.results.size());
            writer.results.forEach((number, known) ->
                    IdempotencyTable.add(digest.add(number).add(known.getFingerprint()), known.getResult()));
        }
        return digest.value();
    }
}
