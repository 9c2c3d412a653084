package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.LogRow;
import io.reactorraft.proto.StoredLog;
import io.reactorraft.spi.GroupStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes and reads the rows of a stored log. Rows are numbered without gaps, and never change. A database handles inserts well, also
 * beside a long transaction. One row that changed with each write would then pile up versions, and get slower with each of them.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
final class LogRows {

    /** Begins like the pieces of a state, so that the statement which resets a group removes its log too. */
    static final String PREFIX = Blobs.STATE + "log-";

    /** Leaves room for the frames, so that a batch mostly fits into one row. */
    static final int BATCH_BYTES = Blobs.PIECE_BYTES / 4 * 3;

    /** What a row costs a database beside its data, roughly. */
    static final int ROW_OVERHEAD_BYTES = 512;

    /** The number of rows that the first call reads, and a call after a failure. */
    private static final int FIRST_PAGE = 4;

    /** Pages grow while they are below this size. */
    private static final int PAGE_BYTES = 1 << 20;

    private final StoreCalls calls;
    private final Blobs blobs;

    record Row(long number, LogRow content) {
        long lastIndex() {
            return content.getLastIndex();
        }
    }

    /**
     * The end of a log.
     *
     * @param whole the last row that ends with a whole entry. Rows after it were left by an append that has failed
     */
    record End(Row last, Row whole) {
        static End at(Row whole) {
            return new End(whole, whole);
        }
    }

    private record Page(List<Row> rows, int size) {}

    LogRows(StoreCalls calls, Blobs blobs) {
        this.calls = calls;
        this.blobs = blobs;
    }

    static String nameOf(StoredLog log, long row) {
        return PREFIX + log.getTerm() + "-" + log.getWriter() + "-" + row;
    }

    /** Tells whether two logs have the same entry at an index. Never 0. */
    static int checksum(Entry entry) {
        CRC32C sum = new CRC32C();
        sum.update(entry.toByteArray());
        return (int) sum.getValue() | 1;
    }

    /** Writes the first row of a new log, which follows a snapshot that ends with this entry. No record names the log yet. */
    Mono<StoredLog> begin(long term, String memberId, long index, int checksum) {
        return Mono.defer(() -> {
            StoredLog log = StoredLog.newBuilder()
                    .setTerm(term)
                    .setWriter(blobs.newWriter(memberId))
                    .setAppliedIndex(index)
                    .build();
            LogRow first = LogRow.newBuilder()
                    .setLastIndex(index)
                    .setLastChecksum(checksum)
                    .build();
            return calls.create(nameOf(log, 0), first.toByteString())
                    .retry(Blobs.RETRIES)
                    .thenReturn(log);
        });
    }

    /** Returns the rows that hold these entries after the given row. */
    static List<Row> rowsOf(List<Entry> entries, Row previous) {
        List<ByteString> frames = entries.stream()
                .map(entry -> Frames.frame(1, entry.toByteString()))
                .toList();
        Entry last = entries.get(entries.size() - 1);
        List<Row> rows = new ArrayList<>();
        List<ByteString> pieces = Blobs.cut(ByteString.copyFrom(frames));
        long weight = previous.content.getWeight();
        for (ByteString piece : pieces) {
            boolean isLast = rows.size() == pieces.size() - 1;
            weight += piece.size() + ROW_OVERHEAD_BYTES;
            rows.add(new Row(
                    previous.number + 1 + rows.size(),
                    LogRow.newBuilder()
                            .setAfterIndex(previous.lastIndex())
                            .setLastIndex(isLast ? last.getIndex() : previous.lastIndex())
                            .setLastChecksum(isLast ? checksum(last) : previous.content.getLastChecksum())
                            .setWeight(weight)
                            .setContinues(!rows.isEmpty())
                            .setIsContinued(!isLast)
                            .setData(piece)
                            .build()));
        }
        return rows;
    }

    /**
     * Emits whether the row was added while the group's record had this version, and the row before it existed. The first condition
     * fences a leader that was replaced. The second one prevents a gap after a failover has lost rows.
     */
    Mono<Boolean> add(StoredLog log, Row row, long recordVersion) {
        return calls.createIf(
                nameOf(log, row.number),
                row.content.toByteString(),
                new TreeMap<>(Map.of(SharedRecord.NAME, recordVersion, nameOf(log, row.number - 1), 1L)));
    }

    Mono<Boolean> exists(StoredLog log, long row) {
        return calls.read(nameOf(log, row)).hasElement();
    }

    /** Finds the end of the log, or fails with an {@link UnreadableException}. */
    Mono<End> end(StoredLog log) {
        return from(log, log.getLastRow())
                .concatMapIterable(rows -> rows, 1)
                .map(End::at)
                .reduce((end, next) -> next.last.content.getIsContinued() ? new End(next.last, end.whole) : next);
    }

    /** Emits the entries that follow the first row, in portions. Fails with an {@link UnreadableException} if a row is missing. */
    Flux<List<Entry>> entries(StoredLog log) {
        return Flux.defer(() -> {
            Frames frames = new Frames();
            List<Entry> batch = new ArrayList<>();
            return from(log, log.getFirstRow()).map(rows -> {
                List<Entry> entries = new ArrayList<>();
                for (Row row : rows.stream()
                        .filter(each -> each.number > log.getFirstRow())
                        .toList()) {
                    if (!row.content.getContinues()) {
                        frames.dropRest();
                        batch.clear();
                    }
                    frames.add(row.content.getData())
                            .forEach(body ->
                                    batch.add(RecordEnvelope.parse(nameOf(log, row.number), Entry.parser(), body)));
                    if (!row.content.getIsContinued()) {
                        entries.addAll(batch);
                    }
                }
                return entries;
            });
        });
    }

    /** Reads the rows from this one on, in pages. */
    private Flux<List<Row>> from(StoredLog log, long first) {
        return page(log, first, null, FIRST_PAGE)
                .expand(page -> {
                    if (page.rows.size() < page.size) {
                        return Mono.empty();
                    }
                    Row last = page.rows.get(page.size - 1);
                    long bytes = page.rows.stream()
                            .mapToLong(row -> row.content.getData().size())
                            .sum();
                    int size = bytes < PAGE_BYTES ? Math.min(2 * page.size, GroupStore.MAX_BATCH) : FIRST_PAGE;
                    return page(log, last.number + 1, last, size);
                })
                .map(Page::rows);
    }

    private Mono<Page> page(StoredLog log, long first, @Nullable Row previous, int size) {
        return read(log, first, previous, size)
                .onErrorResume(
                        error -> !(error instanceof UnreadableException),
                        error -> read(log, first, previous, FIRST_PAGE).retry(Blobs.RETRIES - 1));
    }

    private Mono<Page> read(StoredLog log, long first, @Nullable Row previous, int size) {
        List<String> names = LongStream.range(first, first + size)
                .mapToObj(row -> nameOf(log, row))
                .toList();
        return calls.readAll(names).map(found -> {
            List<Row> rows = new ArrayList<>();
            Row before = previous;
            for (String name : names) {
                GroupStore.Versioned value = found.get(name);
                long number = first + rows.size();
                if (value == null) {
                    if (number <= log.getLastRow() || found.size() > rows.size()) {
                        throw UnreadableException.damaged(name, "it is missing");
                    }
                    break;
                }
                LogRow content = RecordEnvelope.parse(name, LogRow.parser(), RecordEnvelope.open(name, value.value()));
                if (before != null && content.getAfterIndex() != before.lastIndex()) {
                    throw UnreadableException.damaged(name, "it does not follow the row before it");
                }
                before = new Row(number, content);
                rows.add(before);
            }
            return new Page(rows, size);
        });
    }
}
