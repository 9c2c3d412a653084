package io.reactorraft.server.cli.keys;

import io.reactorraft.server.backup.BackupStream;
import io.reactorraft.server.backup.Compression;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the files that people mistake for an export, by their first bytes. No JSON begins as one of them does. */
final class BinaryFiles {

    /** Enough to unpack the beginning of a file that was packed with gzip. */
    static final int HEAD_BYTES = 4096;

    /** The header of page 0, and the magic number of the database that etcd uses. */
    private static final Pattern BOLT = Pattern.compile("(?s)\\x00{8}.{8}\\xED\\xDA\\x0C\\xED");

    private static final Pattern TAR = Pattern.compile("(?s).{257}ustar *\\x00");
    private static final int TAR_HEADER_BYTES = 512;

    private BinaryFiles() {}

    /** Says what the file is and what to do, in the words that follow its name. Null for any other file. */
    static @Nullable String describe(byte[] head) {
        String format = Compression.formatOf(head);
        if (format == null) {
            return describeUnpacked(head);
        }
        String packed = "is packed with " + format + ": unpack it first";
        try (InputStream content = Compression.unpacked("", new ByteArrayInputStream(head))) {
            String inside = describeUnpacked(content.readNBytes(TAR_HEADER_BYTES));
            return inside == null ? packed : inside;
        } catch (IOException cannotLookInside) {
            return packed;
        }
    }

    private static @Nullable String describeUnpacked(byte[] head) {
        if (BackupStream.isBackup(head)) {
            return "is a backup, not JSON: 'raft-server restore' makes a new cluster of it, and 'raft-server range -o json'"
                    + " exports keys from there";
        }
        String bytes = new String(head, StandardCharsets.ISO_8859_1);
        if (BOLT.matcher(bytes).lookingAt()) {
            return "is a Bolt database, such as a snapshot of etcd, not JSON: export the keys from a running etcd with"
                    + " 'etcdctl get PREFIX --prefix -w json'";
        }
        if (!TAR.matcher(bytes).lookingAt()) {
            return null;
        }
        return bytes.startsWith("meta.json\0")
                ? "is an archive like a snapshot of Consul, not JSON: export the keys from a running Consul with 'consul kv export'"
                : "is a tar archive: unpack it first";
    }
}
