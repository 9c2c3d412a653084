package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Daemons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import jnr.ffi.LastError;
import jnr.ffi.LibraryLoader;

/**
 * Delays each packet on the loopback address, so that every system gets the same network. A routing rule leads the packets into a TUN
 * device, and this process gives them back later. That needs no kernel module for traffic control.
 */
final class PacketDelay {
    /** A packet beyond this many waits in the kernel. */
    private static final int MAX_PACKETS = 4096;

    private static final int MAX_PACKET_BYTES = 65_535;
    private static final String DEVICE = "delay0";
    private static final String RULE = " pref 1 iif lo to 127.0.0.1 lookup 100";
    private static final int O_RDWR = 2;
    private static final long TUNSETIFF = 0x400454CAL;
    private static final short IFF_TUN_NO_PI = 0x1001;
    private static final int IFREQ_BYTES = 40;
    private static final int IFNAMSIZ = 16;
    private static final int PR_SET_TIMERSLACK = 29;

    private final LibC libc = LibraryLoader.create(LibC.class).load("c");
    private final BlockingQueue<Packet> packets = new ArrayBlockingQueue<>(MAX_PACKETS);
    private final int device;
    private volatile long nanos;

    /** The calls that Java lacks. */
    public interface LibC {
        int open(String path, int flags);

        int ioctl(int file, long request, byte[] argument);

        long read(int file, ByteBuffer into, long bytes);

        long write(int file, ByteBuffer from, long bytes);

        int prctl(int option, long value);
    }

    private record Packet(ByteBuffer bytes, long due) {}

    /** @throws BenchmarkException outside a new network namespace, since the rules would hit other programs */
    PacketDelay() throws IOException, InterruptedException {
        if (!ip("-o address show").isBlank()) {
            throw new BenchmarkException(
                    "--delay changes routing rules, so it needs a new network namespace: put 'unshare --map-root-user --net' before 'java'");
        }
        device = libc.open("/dev/net/tun", O_RDWR);
        ByteBuffer request = ByteBuffer.allocate(IFREQ_BYTES).order(ByteOrder.nativeOrder());
        request.put(DEVICE.getBytes(StandardCharsets.US_ASCII)).putShort(IFNAMSIZ, IFF_TUN_NO_PI);
        if (device < 0 || libc.ioctl(device, TUNSETIFF, request.array()) < 0) {
            throw new BenchmarkException("--delay cannot make a TUN device through /dev/net/tun: errno "
                    + LastError.getLastError(jnr.ffi.Runtime.getSystemRuntime()));
        }
        for (String name : List.of("all", DEVICE)) {
            Path settings = Path.of("/proc/sys/net/ipv4/conf", name);
            Files.writeString(settings.resolve("route_localnet"), "1");
            Files.writeString(settings.resolve("accept_local"), "1");
            Files.writeString(settings.resolve("rp_filter"), "0");
        }
        ip("link set lo up");
        ip("link set " + DEVICE + " mtu " + MAX_PACKET_BYTES + " txqueuelen " + MAX_PACKETS + " up");
        ip("route add 127.0.0.1 dev " + DEVICE + " src 127.0.0.1 table 100");
        ip("rule add pref 2 lookup local");
        ip("rule del pref 0");
        Daemons.start("delay-in", this::take);
        Daemons.start("delay-out", this::giveBack);
    }

    /** With zero, packets take the kernel's own way. */
    void set(Duration delay) throws IOException, InterruptedException {
        if (delay.isZero() != (nanos == 0)) {
            ip("rule " + (delay.isZero() ? "del" : "add") + RULE);
        }
        nanos = delay.toNanos();
    }

    private void take() throws InterruptedException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_PACKET_BYTES);
        for (long size; (size = libc.read(device, buffer.clear(), MAX_PACKET_BYTES)) >= 0; ) {
            ByteBuffer bytes = ByteBuffer.allocate((int) size).put(buffer.limit((int) size));
            packets.put(new Packet(bytes.flip(), System.nanoTime() + nanos));
        }
    }

    private void giveBack() throws InterruptedException {
        libc.prctl(PR_SET_TIMERSLACK, 1);
        ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_PACKET_BYTES);
        while (true) {
            Packet packet = packets.take();
            for (long left; (left = packet.due() - System.nanoTime()) > 0; ) {
                LockSupport.parkNanos(left);
            }
            buffer.clear().put(packet.bytes()).flip();
            libc.write(device, buffer, buffer.remaining());
        }
    }

    private static String ip(String arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(("ip " + arguments).split(" ", -1))
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new BenchmarkException("'ip " + arguments + "' failed: " + said.strip());
        }
        return said;
    }
}
