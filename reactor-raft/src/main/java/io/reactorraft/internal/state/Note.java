package io.reactorraft.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.StoreNote;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import reactor.core.publisher.Flux;

/**
 * The metadata that the store of a {@code DiskStateMachine} saves with each commit. It is a snapshot of everything but
 * the application's state.
 *
 * <pre>
 *   "RRNT" │ format, 4 bytes │ StoreNote, as protobuf │ CRC-32C of all bytes before it, 4 bytes
 * </pre>
 */
public record Note(StoreNote body) {
    /** The format of notes and of thin snapshots. */
    public static final int FORMAT = 1;

    private static final int MAGIC = 'R' << 24 | 'R' << 16 | 'N' << 8 | 'T';
    private static final int HEAD_BYTES = 2 * Integer.BYTES;

    /** The buffers must not change afterwards. See {@link StoreNote} for the other arguments. */
    public static Note of(ByteString dataId, SnapshotMetadata snapshot, List<ByteBuffer> content, long logBytes) {
        StoreNote.Builder body =
                StoreNote.newBuilder().setDataId(dataId).setSnapshot(snapshot).setLogBytes(logBytes);
        content.forEach(buffer -> body.addContent(UnsafeByteOperations.unsafeWrap(buffer)));
        return new Note(body.build());
    }

    /** Whether this is the metadata of a note or of a thin snapshot. Neither has the application's state. */
    public static boolean isThin(SnapshotMetadata snapshot) {
        return snapshot.getThinFormat() > 0;
    }

    /**
     * The thin snapshot that lets the log go up to a note. Releases that know no thin snapshots would load it as an empty state. So it asks
     * for a version of the rules that no program knows, and they refuse it.
     */
    public static SnapshotMetadata thinSnapshot(SnapshotMetadata ofNote) {
        GroupState.Builder group = ofNote.getGroup().toBuilder()
                .setRulesVersion(Integer.MAX_VALUE)
                .setOwnRulesVersion(Integer.MAX_VALUE)
                .clearSessionBytes();
        return ofNote.toBuilder().setGroup(group).build();
    }

    public SnapshotMetadata snapshot() {
        return body.getSnapshot();
    }

    /** The sessions and the parts, as {@link SnapshotContent} lays them out. */
    public Flux<ByteBuffer> content() {
        return Flux.fromIterable(body.getContentList()).map(ByteString::asReadOnlyByteBuffer);
    }

    /** The buffer has an array of exactly its size, which is what most stores take. */
    public ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + body.getSerializedSize() + Integer.BYTES);
        bytes.putInt(MAGIC).putInt(FORMAT).put(body.toByteArray());
        return bytes.putInt(checksum(bytes.duplicate().flip())).flip();
    }

    /**
     * Reads what the store in {@code directory} has answered.
     *
     * @throws StartRefusedException if the bytes are no whole note, or a later release wrote them
     */
    public static Note decode(ByteBuffer stored, Path directory) {
        ByteBuffer bytes = stored.slice();
        int end = bytes.limit() - Integer.BYTES;
        if (end < HEAD_BYTES || bytes.getInt(0) != MAGIC || bytes.getInt(end) != checksum(bytes.slice(0, end))) {
            throw damaged(directory, "its " + bytes.limit() + " bytes do not match their checksum");
        }
        int format = bytes.getInt(Integer.BYTES);
        if (format != FORMAT) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.NEWER,
                    "the note of the store in " + directory + " has format " + format + ", and this version knows "
                            + FORMAT + ": run the version that wrote it, or a later one");
        }
        try {
            return new Note(StoreNote.parseFrom(bytes.slice(HEAD_BYTES, end - HEAD_BYTES)));
        } catch (InvalidProtocolBufferException garbled) {
            throw damaged(directory, String.valueOf(garbled.getMessage()));
        }
    }

    private static StartRefusedException damaged(Path directory, String why) {
        return new StartRefusedException(
                StartRefusedException.Kind.DAMAGED,
                "the note of the store in " + directory + " is not as it was committed: " + why
                        + ". If open() answers exactly the bytes that commit() was given, replace this member");
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return (int) sum.getValue();
    }
}
