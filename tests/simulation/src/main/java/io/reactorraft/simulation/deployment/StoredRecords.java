package io.reactorraft.simulation.deployment;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LogRow;
import io.reactorraft.proto.PartClaims;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.proto.StoredClaims;
import io.reactorraft.proto.StoredLog;
import io.reactorraft.spi.GroupStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads the records of a store by their documented format, and checks each write: nothing falls, and no name leads nowhere. */
final class StoredRecords {
    static final String STATE = "state-";
    static final String CLAIMS = "claims-";
    static final String LOG = "state-log-";

    private static final int HEAD_BYTES = 8;

    private static final Comparator<StatePosition> ORDER =
            Comparator.comparingLong(StatePosition::getFirstTerm).thenComparingLong(StatePosition::getIndex);

    private final Stage stage;
    private final Map<String, GroupStore.Versioned> records;
    private GroupRecord latest = GroupRecord.getDefaultInstance();

    StoredRecords(Stage stage, SimulatedStore store) {
        this.stage = stage;
        this.records = store.records();
        store.watch(write -> {
            if (write.isOfRecord()) {
                written(parse(GroupRecord.parser(), write.value()));
            } else if (write.name().startsWith(CLAIMS)) {
                stage.count(Reached.CLAIMS_SPILLED);
            }
        });
    }

    /** The group's record, as an instance has last written it. */
    GroupRecord latest() {
        return latest;
    }

    /** The group's record among these records. */
    static GroupRecord groupIn(Map<String, GroupStore.Versioned> records) {
        return parse(GroupRecord.parser(), Objects.requireNonNull(records.get(SimulatedStore.RECORD)));
    }

    private void written(GroupRecord next) {
        stage.world()
                .tell(
                        "record",
                        () -> "of " + next.getOrigin().getFounder() + ": term " + next.getTerm() + ", lease "
                                + next.getLeaseMillis() + " + " + next.getHoldMillis() + " ms, "
                                + nameOf(STATE, next.getState()));
        String flaw = stage.hasSourceLied() ? null : flawOf(next);
        if (flaw != null) {
            stage.world().violation("the record " + flaw);
        }
        if (next.getLog().getFirstRow() > latest.getLog().getFirstRow()) {
            stage.count(Reached.STORED_LOG_COMPACTED);
        }
        latest = next;
    }

    private @Nullable String flawOf(GroupRecord next) {
        if (next.getTerm() < latest.getTerm() || next.getTokenCeiling() < latest.getTokenCeiling()) {
            return "goes back to a lower term or ceiling";
        }
        if (ORDER.compare(next.getState().getPosition(), latest.getState().getPosition()) < 0) {
            return "goes back to an older state";
        }
        if (ORDER.compare(next.getClaims().getPosition(), latest.getClaims().getPosition()) < 0) {
            return "goes back to older claims";
        }
        if (!records.keySet().containsAll(namesIn(next))) {
            return "names " + namesIn(next) + ", and the store has " + records.keySet();
        }
        return baseOf(next).size() == next.getClaimsBase().getBytes()
                ? null
                : "names a base of claims whose pieces have another size";
    }

    /** The pieces in a row, as release 0.5 reads them. */
    private ByteString baseOf(GroupRecord record) {
        return piecesOf(CLAIMS, record.getClaimsBase())
                .flatMap(name -> Stream.ofNullable(records.get(name)))
                .map(piece -> ByteString.copyFrom(piece.value().position(HEAD_BYTES)))
                .reduce(ByteString.EMPTY, ByteString::concat);
    }

    /** What the next group would know of the job; null: nothing. */
    @Nullable
    StoredJob claimOf(String job) {
        StoredClaims base = parse(StoredClaims.parser(), baseOf(latest).asReadOnlyByteBuffer());
        ByteString claim = null;
        for (PartClaims part : base.toBuilder().mergeFrom(latest.getClaims()).getPartsList()) {
            claim = part.getRemovedList().contains(job) ? null : part.getValuesOrDefault(job, claim);
        }
        return claim == null ? null : parse(StoredJob.parser(), claim.asReadOnlyByteBuffer());
    }

    private static List<String> namesIn(GroupRecord record) {
        List<String> names = new ArrayList<>(List.of(SimulatedStore.RECORD));
        piecesOf(STATE, record.getState()).forEach(names::add);
        StoredLog log = record.getLog();
        for (long row = log.getFirstRow(); !log.getWriter().isEmpty() && row <= log.getLastRow(); row++) {
            names.add(nameOf(log, row));
        }
        piecesOf(CLAIMS, record.getClaimsBase()).forEach(names::add);
        return names;
    }

    /** The group's record, and the records that it names. */
    List<String> inUse() {
        return namesIn(latest);
    }

    static String nameOf(StoredLog log, long row) {
        return LOG + log.getTerm() + "-" + log.getWriter() + "-" + row;
    }

    /** A simulated batch has one row. Its data reads like the entries of a message. */
    static List<Entry> entriesOf(GroupStore.Versioned row) {
        return parse(
                        UnknownFieldSet.getDefaultInstance().getParserForType(),
                        parse(LogRow.parser(), row).getData().asReadOnlyByteBuffer())
                .getField(1)
                .getLengthDelimitedList()
                .stream()
                .map(bytes -> parse(Entry.parser(), bytes.asReadOnlyByteBuffer()))
                .toList();
    }

    private static String nameOf(String kind, BlobName name) {
        return nameOf(kind, name, 0);
    }

    private static Stream<String> piecesOf(String kind, BlobName name) {
        return IntStream.range(0, name.getPieces()).mapToObj(piece -> nameOf(kind, name, piece));
    }

    private static String nameOf(String kind, BlobName name, int piece) {
        return kind + name.getPosition().getFirstTerm() + "-"
                + name.getPosition().getIndex() + "-" + name.getWriter() + "-" + piece;
    }

    /** Whether this write claims a run of the job. */
    static boolean hasOpenRun(SimulatedStore.Write write, String job) {
        return write.isOfRecord()
                && parse(GroupRecord.parser(), write.value()).getClaims().getPartsList().stream()
                        .map(part -> part.getValuesOrDefault(job, ByteString.EMPTY))
                        .anyMatch(claim -> parse(StoredJob.parser(), claim.asReadOnlyByteBuffer())
                                .hasOpen());
    }

    /** The reset that keeps the ceilings and the claims. */
    void deleteStates() {
        records.keySet().removeIf(name -> name.startsWith(STATE));
        latest = latest.toBuilder()
                .clearState()
                .setLog(StoredLog.getDefaultInstance())
                .build();
    }

    /** Gives a record the format of a later release, or else a wrong checksum. */
    void makeUnreadable(String name, boolean isOfLaterRelease) {
        GroupStore.Versioned before = Objects.requireNonNull(records.get(name));
        ByteBuffer bytes = ByteBuffer.allocate(before.value().remaining())
                .put(before.value())
                .flip();
        bytes.putInt(0, bytes.getInt(0) + (isOfLaterRelease ? 2 : 0));
        bytes.putInt(Integer.BYTES, checksum(name, bytes) + (isOfLaterRelease ? 0 : 1));
        records.put(name, new GroupStore.Versioned(before.version(), bytes));
    }

    /** Lets the log end with an entry that no member has, as if another voter had continued alone and had written the last row. */
    void endLogWithAnotherEntry() {
        StoredLog log = latest().getLog();
        long last = log.getLastRow();
        while (records.containsKey(nameOf(log, last + 1))) {
            last++;
        }
        String name = nameOf(log, last);
        GroupStore.Versioned before = Objects.requireNonNull(records.get(name));
        LogRow row = parse(LogRow.parser(), before);
        records.put(
                name,
                withBody(
                        name,
                        before,
                        row.toBuilder()
                                .setLastChecksum(~row.getLastChecksum())
                                .build()
                                .toByteArray()));
    }

    /** The next version of the group's record, with the time of the version before it. */
    static GroupStore.Versioned withTimeOf(GroupStore.Versioned before, GroupStore.Versioned next) {
        GroupRecord copied = parse(GroupRecord.parser(), before);
        GroupRecord.Builder record = parse(GroupRecord.parser(), next).toBuilder();
        byte[] body = (copied.hasWritten() ? record.setWritten(copied.getWritten()) : record.clearWritten())
                .build()
                .toByteArray();
        return withBody(SimulatedStore.RECORD, next, body);
    }

    private static GroupStore.Versioned withBody(String name, GroupStore.Versioned record, byte[] body) {
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + body.length)
                .put(record.value().limit(HEAD_BYTES))
                .put(body)
                .flip();
        return new GroupStore.Versioned(record.version(), bytes.putInt(Integer.BYTES, checksum(name, bytes)));
    }

    private static int checksum(String name, ByteBuffer value) {
        CRC32C sum = new CRC32C();
        sum.update(value.duplicate().limit(Integer.BYTES));
        sum.update(name.getBytes(StandardCharsets.UTF_8));
        sum.update(value.duplicate().position(HEAD_BYTES));
        return (int) sum.getValue();
    }

    private static <T> T parse(Parser<T> parser, GroupStore.Versioned record) {
        return parse(parser, record.value().position(HEAD_BYTES));
    }

    private static <T> T parse(Parser<T> parser, ByteBuffer body) {
        try {
            return parser.parseFrom(body);
        } catch (InvalidProtocolBufferException garbled) {
            throw new IllegalStateException("an instance has written a record that cannot be read", garbled);
        }
    }
}
