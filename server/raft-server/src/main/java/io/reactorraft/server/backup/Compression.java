package io.reactorraft.server.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Reads a backup that was packed with gzip, as the help advises, and names the other formats. Blocks. */
public final class Compression {
    private static final String GZIP = "gzip";

    /** By the first bytes of a file, in hexadecimal. */
    private static final Map<String, String> FORMATS = Map.of(
            "1f8b",
            GZIP,
            "28b52ffd",
            "zstd",
            "fd377a58",
            "xz",
            "425a68",
            "bzip2",
            "504b0304",
            "zip",
            "04224d18",
            "lz4");

    private static final int MAGIC_BYTES = 4;
    private static final int BUFFER_BYTES = 1 << 16;

    private Compression() {}

    /** The name of the format of a file that begins with these bytes, or null if the file is not packed. */
    public static @Nullable String formatOf(byte[] head) {
        String magic = HexFormat.of().formatHex(head, 0, Math.min(head.length, MAGIC_BYTES));
        return FORMATS.entrySet().stream()
                .filter(format -> magic.startsWith(format.getKey()))
                .map(Map.Entry::getValue)
                .findAny()
                .orElse(null);
    }

    /** The backup that the file holds. Messages call the file by this name. */
    public static InputStream unpacked(String name, InputStream file) throws IOException {
        InputStream in = new BufferedInputStream(file, BUFFER_BYTES);
        in.mark(MAGIC_BYTES);
        String format = formatOf(in.readNBytes(MAGIC_BYTES));
        in.reset();
        if (format != null && !format.equals(GZIP)) {
            throw new IOException(name + " is packed with " + format + ": unpack it first");
        }
        return format != null ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES) : in;
    }
}
