package io.reactorraft.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds unused loopback ports for the nodes of a test. The ports are below the kernel's ephemeral range. Within that
 * range, a peer that connects to a stopped node can be assigned the node's own port and connect to itself. The node
 * would then find its address in use when it restarts.
 *
 * <p>Up to 40 JVMs on a machine each allocate ports sequentially from their own block, so concurrent tests get
 * different ports. Additional JVMs, and JVMs whose block is in use, choose ports at random.
 */
public final class FreePorts {
    /** The lowest port that can be returned. */
    public static final int LOWEST = 20_000;

    /** The exclusive upper limit for ports, which is below Linux's default {@code ip_local_port_range}. */
    public static final int HIGHEST = 32_000;

    private static final int ATTEMPTS = 1_000;

    private static @Nullable PortBlock block;

    private FreePorts() {}

    /** Returns the given number of distinct ports that are currently free. */
    public static List<Integer> find(int count) {
        PortBlock own = ownBlock();
        return firstFree(
                count,
                attempt -> own != null && attempt < PortBlock.SIZE ? own.next() : any(ThreadLocalRandom.current()));
    }

    /** Returns a port that is currently free. */
    public static int one() {
        return find(1).get(0);
    }

    /**
     * Returns distinct free ports chosen at random from the whole range, so another test may receive them too.
     *
     * @throws IllegalStateException if nearly all ports are in use
     */
    public static List<Integer> find(int count, Random random) {
        return firstFree(count, attempt -> any(random));
    }

    private static int any(Random random) {
        return LOWEST + random.nextInt(HIGHEST - LOWEST);
    }

    private static synchronized @Nullable PortBlock ownBlock() {
        if (block == null) {
            try {
                block = PortBlock.claim(LOWEST, PortBlock.BLOCKS);
            } catch (IOException failed) {
                throw new UncheckedIOException("cannot open a socket", failed);
            }
        }
        return block;
    }

    private static List<Integer> firstFree(int count, IntUnaryOperator portOfAttempt) {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int attempt = 0; attempt < ATTEMPTS && held.size() < count; attempt++) {
                tryToHold(portOfAttempt.applyAsInt(attempt), held);
            }
            if (held.size() < count) {
                throw new IllegalStateException("found " + held.size() + " of " + count + " free ports from " + LOWEST
                        + " to " + HIGHEST + " on the loopback address");
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            held.forEach(FreePorts::release);
        }
    }

    private static void tryToHold(int port, List<ServerSocket> held) {
        try {
            ServerSocket socket = new ServerSocket();
            held.add(socket);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException taken) {
            release(held.remove(held.size() - 1));
        }
    }

    private static void release(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot close a socket", failed);
        }
    }
}
