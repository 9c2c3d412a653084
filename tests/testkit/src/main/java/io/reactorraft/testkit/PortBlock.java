package io.reactorraft.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Ports that no other JVM of this machine hands out. A port looks free until its node listens, and again while the node restarts. So
 * looking at the port does not keep two tests apart.
 *
 * <p>The claim is a UDP socket on the block's first port. It works across users and class loaders, and ends with the process.
 */
final class PortBlock implements AutoCloseable {
    static final int SIZE = 300;
    static final int BLOCKS = (FreePorts.HIGHEST - FreePorts.LOWEST) / SIZE;

    private final DatagramChannel claim;
    private final int first;
    private int offset = ThreadLocalRandom.current().nextInt(SIZE);

    private PortBlock(DatagramChannel claim, int first) {
        this.claim = claim;
        this.first = first;
    }

    /** Claims one of so many blocks from the port {@code lowest} on; null: all are claimed. */
    static @Nullable PortBlock claim(int lowest, int blocks) throws IOException {
        int start = ThreadLocalRandom.current().nextInt(blocks);
        for (int i = 0; i < blocks; i++) {
            int first = lowest + (start + i) % blocks * SIZE;
            DatagramChannel claim = DatagramChannel.open();
            try {
                return new PortBlock(claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first)), first);
            } catch (IOException claimed) {
                claim.close();
            }
        }
        return null;
    }

    /** The ports after the first one in turn, so that a port comes again as late as possible. */
    synchronized int next() {
        offset = offset % (SIZE - 1) + 1;
        return first + offset;
    }

    @Override
    public void close() throws IOException {
        claim.close();
    }
}
