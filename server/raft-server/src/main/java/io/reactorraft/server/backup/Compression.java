package io.reactorraft.server.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** Reads a backup that is plain, or was packed with gzip as the help advises. Blocks. */
public final class Compression {
    private static final int MAGIC_BYTES = 2;
    private static final int BUFFER_BYTES = 1 << 16;

    private Compression() {}

    /** The backup that the file holds. Standard input has no file name, so the first bytes tell whether it is packed. */
    public static InputStream unpacked(InputStream file) throws IOException {
        InputStream in = new BufferedInputStream(file, BUFFER_BYTES);
        in.mark(MAGIC_BYTES);
        boolean isPacked = (in.read() | in.read() << Byte.SIZE) == GZIPInputStream.GZIP_MAGIC;
        in.reset();
        return isPacked ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES) : in;
    }
}
