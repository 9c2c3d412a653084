package io.reactorraft.simulation.deployment;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.proto.StoredState;
import io.reactorraft.spi.GroupStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads the records of a store by their documented format, and checks each write: nothing falls, and no name leads nowhere. */
final class StoredRecords {
    static final String STATE = "state-";
    static final String CLAIMS = "claims-";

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
        return records.keySet().containsAll(namesIn(next))
                ? null
                : "names " + namesIn(next) + ", and the store has " + records.keySet();
    }

    private static List<String> namesIn(GroupRecord record) {
        List<String> names = new ArrayList<>(List.of(SimulatedStore.RECORD));
        if (record.hasState()) {
            names.add(nameOf(STATE, record.getState()));
        }
        if (record.hasClaimsBase()) {
            names.add(nameOf(CLAIMS, record.getClaimsBase()));
        }
        return names;
    }

    /** The group's record, and the records that it names. */
    List<String> inUse() {
        return namesIn(latest);
    }

    /** A simulated state has one piece. */
    private static String nameOf(String kind, BlobName name) {
        return kind + name.getPosition().getFirstTerm() + "-"
                + name.getPosition().getIndex() + "-" + name.getWriter() + "-0";
    }

    /** The number of the {@link Line} that is saved, which ends the state's bytes; 0: none is saved. */
    long savedLine() {
        GroupStore.Versioned piece = records.get(nameOf(STATE, latest.getState()));
        if (piece == null) {
            return 0;
        }
        ByteString bytes =
                ByteString.copyFrom(parse(StoredState.parser(), piece).getBuffersList());
        return bytes.substring(bytes.size() - Long.BYTES).asReadOnlyByteBuffer().getLong();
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
        latest = latest.toBuilder().clearState().build();
    }

    /** Gives a record the format of a later release, or else a wrong checksum. */
    void makeUnreadable(String name, boolean isOfLaterRelease) {
        GroupStore.Versioned before = Objects.requireNonNull(records.get(name));
        ByteBuffer bytes = ByteBuffer.allocate(before.value().remaining())
                .put(before.value())
                .flip();
        bytes.putInt(0, bytes.getInt(0) + (isOfLaterRelease ? 1 : 0));
        CRC32C sum = new CRC32C();
        sum.update(bytes.duplicate().limit(Integer.BYTES));
        sum.update(name.getBytes(StandardCharsets.UTF_8));
        sum.update(bytes.duplicate().position(HEAD_BYTES));
        bytes.putInt(Integer.BYTES, (int) sum.getValue() + (isOfLaterRelease ? 0 : 1));
        records.put(name, new GroupStore.Versioned(before.version(), bytes));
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
