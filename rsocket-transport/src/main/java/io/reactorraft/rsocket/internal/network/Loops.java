package io.reactorraft.rsocket.internal.network;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.HostsFileEntriesProvider;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpClient;
import reactor.netty.tcp.TcpServer;

/**
 * The transport's event loops. A few threads perform I/O, and a separate one carries snapshots so that they never delay heartbeats. The
 * <em>control</em> loop accepts, dials, runs timers, and is the only thread that changes the links to peers.
 */
public final class Loops {

    private static final Duration NAMES_TTL = Duration.ofSeconds(5);

    private final boolean preferNative;
    private final LoopResources io;
    private final LoopResources snapshots = LoopResources.create("raft-snapshot", 1, 1, true, false);
    private final EventLoop control;
    private final @Nullable Executor onlyIoThread;
    private final Scheduler scheduler;
    private final AddressResolverGroup<?> names;
    private final TcpClient ioClient;
    private final TcpClient snapshotClient;

    /** Creates the event loops. They use the best available native transport if {@code preferNative} is true, and otherwise NIO. */
    public Loops(int ioThreads, Duration connectTimeout, boolean preferNative) {
        this.preferNative = preferNative;
        // Disable colocation. Otherwise every connection that the control loop dials would run on the control loop.
        io = LoopResources.create("raft-io", 1, ioThreads, true, false);
        control = io.onServerSelect(preferNative).next();
        // Create the loops now. Reactor Netty creates them lazily, even after a close, which would leak threads.
        EventLoopGroup ioLoops = io.onClient(preferNative);
        snapshots.onClient(preferNative);
        onlyIoThread = ioThreads == 1 ? new LentThread(ioLoops.next(), System::nanoTime) : null;
        scheduler = Schedulers.fromExecutorService(control, "raft-control");
        HostsFile hosts = new HostsFile(
                HostsFileEntriesProvider.parser()::parseSilently,
                RaftSchedulers.blocking()::schedule,
                System::nanoTime,
                NAMES_TTL);
        names = resolver(hosts);
        TcpClient client = TcpClient.newConnection()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()))
                .resolver(names);
        ioClient = client.runOn(io, preferNative);
        snapshotClient = SendBuffer.enlarged(client.runOn(snapshots, preferNative));
    }

    /** Builds the DNS resolver. Given only its settings, Reactor Netty would leak one resolver per transport in its static cache. */
    private AddressResolverGroup<?> resolver(HostsFile hosts) {
        return Objects.requireNonNull(TcpClient.newConnection()
                .resolver(names -> names.runOn(io, preferNative)
                        .hostsFileEntriesResolver(hosts)
                        // Rotate the addresses, so that an unreachable one is not tried first at every dial.
                        .roundRobinSelection(true)
                        .cacheMaxTimeToLive(NAMES_TTL)
                        .cacheNegativeTimeToLive(Duration.ZERO))
                .configuration()
                .resolver());
    }

    /**
     * Whether Reactor Netty may choose a native transport. It always prefers io_uring if that is on the class path, even if the application
     * added it for another purpose.
     */
    public static boolean prefersNative(boolean ioUring, ClassLoader classes) {
        return ioUring || classes.getResource("io/netty/channel/uring/IoUring.class") == null;
    }

    /** Returns the class loader in which Reactor Netty looks for native transports. */
    public static ClassLoader classLoader() {
        ClassLoader loader = TcpClient.class.getClassLoader();
        return loader == null ? ClassLoader.getSystemClassLoader() : loader;
    }

    public TcpServer server() {
        return TcpServer.create().runOn(io, preferNative);
    }

    public TcpClient clientFor(Purpose purpose) {
        return purpose == Purpose.SNAPSHOTS ? snapshotClient : ioClient;
    }

    /** Returns the single I/O thread, which serves everything except snapshots, or null if there are several I/O threads. */
    public @Nullable Executor onlyIoThread() {
        return onlyIoThread;
    }

    /** Returns the control loop as a scheduler for timeouts and delays. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Runs the task on the control loop. The task is dropped if the loops are closed. */
    public void execute(Runnable task) {
        try {
            control.execute(task);
        } catch (RejectedExecutionException closed) {
            // The transport is closed, so the task is obsolete.
        }
    }

    /** Runs the task on the control loop after a delay. The task is dropped if the loops are closed by then. */
    public void schedule(Runnable task, long delayMillis) {
        try {
            var _ = control.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            // The transport is closed, so the task is obsolete.
        }
    }

    public Mono<Void> close(Duration grace) {
        names.close();
        return Mono.when(io.disposeLater(Duration.ZERO, grace), snapshots.disposeLater(Duration.ZERO, grace));
    }
}
