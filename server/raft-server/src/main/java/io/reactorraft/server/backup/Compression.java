package io.reactorraft.server.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/** Reads a backup that was packed with gzip, as the help advises, and names the other formats. Blocks. */
public final class Compression {
    private static final String GZIP = "1f8b";

    /** By the first bytes of a file, in hexadecimal. */
    private static final Map<String, String> OTHERS =
            Map.of("28b52ffd", "zstd", "fd377a58", "xz", "425a68", "bzip2", "504b0304", "zip", "04224d18", "lz4");

    private static final int MAGIC_BYTES = 4;
    private static final int BUFFER_BYTES = 1 << 16;

    private Compression() {}

    /** The backup that the file holds. Messages call the file by this name. */
    public static InputStream unpacked(String name, InputStream file) throws IOException {
        InputStream in = new BufferedInputStream(file, BUFFER_BYTES);
        in.mark(MAGIC_BYTES);
        String magic = HexFormat.of().formatHex(in.readNBytes(MAGIC_BYTES));
        in.reset();
        for (Map.Entry<String, String> other : OTHERS.entrySet()) {
            if (magic.startsWith(other.getKey())) {
                throw new IOException(name + " is packed with " + other.getValue() + ": unpack it first");
            }
        }
        return magic.startsWith(GZIP)
                ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES)
                : in;
    }
}
