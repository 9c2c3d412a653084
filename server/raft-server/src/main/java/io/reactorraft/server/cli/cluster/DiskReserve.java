package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongSupplier;

/** Fails a backup before it fills its disk, which may also hold the log of a member. Not thread-safe. */
final class DiskReserve extends FilterOutputStream {

    /** Room is asked for in steps of this size, ahead of the writes. */
    static final int STEP_BYTES = 16 << 20;

    private final LongSupplier freeBytes;
    private final long reserveBytes;
    private long grantedBytes;

    /**
     * Fails at once if the expected size does not fit. No member has been asked by then, so none counts a backup that could not be
     * stored.
     */
    DiskReserve(OutputStream file, LongSupplier freeBytes, long reserveBytes, long expectedBytes) {
        super(file);
        this.freeBytes = freeBytes;
        this.reserveBytes = reserveBytes;
        requireRoom(expectedBytes + STEP_BYTES);
    }

    private void requireRoom(long bytes) {
        long free = freeBytes.getAsLong();
        if (free - bytes < reserveBytes) {
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    "no room for the backup: its disk has " + free + " bytes free, the backup asks for " + bytes
                            + ", and --min-free is " + reserveBytes);
        }
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        if (length > grantedBytes) {
            grantedBytes = Math.max(length, STEP_BYTES);
            requireRoom(grantedBytes);
        }
        grantedBytes -= length;
        out.write(bytes, from, length);
    }
}
