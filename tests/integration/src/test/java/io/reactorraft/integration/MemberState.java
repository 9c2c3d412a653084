package io.reactorraft.integration;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.SnapshotHeader;
import io.reactorraft.coordination.proto.SnapshotPart;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredSession;
import io.reactorraft.proto.PartPiece;
import io.reactorraft.proto.SnapshotFileHead;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of a server as its own build wrote it into a snapshot, so that members of different releases can be compared. {@code
 * server/docs/internals/formats.md} has the format.
 *
 * @param locks the buffers of the coordination
 * @param store has the hash of the key-value store, and the hashes that the members have reported
 */
record MemberState(long index, List<SnapshotPart> locks, SnapshotHeader store) {

    /** Has the member take a snapshot with all that was acknowledged so far, and reads it. */
    static MemberState caughtUp(MemberProcesses members, String id) {
        members.get(id, "/v1/kv?limit=1"); // a linearizable read lets it catch up
        long index = members.json(id, "POST", "/v1/snapshot", "").path("index").asLong();
        String name = String.format(Locale.ROOT, "%020d-*.snapshot", index);
        try (DirectoryStream<Path> files =
                        Files.newDirectoryStream(members.dataDir(id).resolve("snapshots"), name);
                DataInputStream in = new DataInputStream(new BufferedInputStream(
                        Files.newInputStream(files.iterator().next())))) {
            return read(index, in);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    List<StoredJob> jobs() {
        return locks.stream().flatMap(part -> part.getJobsList().stream()).toList();
    }

    Optional<StoredSession> session(long id) {
        return locks.stream()
                .flatMap(part -> part.getSessionsList().stream())
                .filter(session -> session.getId() == id)
                .findFirst();
    }

    private static MemberState read(long index, DataInputStream in) throws IOException {
        in.skipNBytes(2 * Integer.BYTES); // magic and checksum
        SnapshotFileHead head = SnapshotFileHead.parseFrom(in.readNBytes(length(in)));
        long sessionBytes = head.getMetadata().getGroup().getSessionBytes();
        while (sessionBytes > 0) {
            sessionBytes -= frame(in).size();
        }
        List<SnapshotPart> locks = new ArrayList<>();
        for (PartPiece piece = PartPiece.parseFrom(frame(in));
                piece.getPart() == 1;
                piece = PartPiece.parseFrom(frame(in))) {
            SnapshotPart.Builder part = SnapshotPart.parseFrom(piece.getData()).toBuilder();
            if (part.hasHeader()) {
                part.getHeaderBuilder().clearFormat(); // 0.8 names an older format while there are no tables
            }
            locks.add(part.build());
        }
        return new MemberState(
                index,
                locks,
                io.reactorraft.coordination.internal.store.proto.SnapshotPart.parseFrom(frame(in))
                        .getHeader());
    }

    private static ByteString frame(DataInputStream in) throws IOException {
        int length = length(in);
        in.skipNBytes(Integer.BYTES); // checksum
        return ByteString.copyFrom(in.readNBytes(length));
    }

    private static int length(DataInputStream in) throws IOException {
        return Integer.reverseBytes(in.readInt());
    }
}
