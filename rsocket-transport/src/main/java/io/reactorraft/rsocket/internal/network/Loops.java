package io.reactorraft.rsocket.internal.network;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.HostsFileEntriesProvider;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.spi.RaftSchedulers;
import java.time.Duration;
import java.util.List;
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
 * The transport's threads: a few that read and write, one for snapshots, so that bulk never delays a heartbeat, and
 * one, the <em>control</em> loop, that accepts, dials, keeps time, and alone changes what is connected.
 */
public final class Loops {

    private static final Duration NAMES_TTL = Duration.ofSeconds(5);

    /** Of Netty 4.2, and of its incubator for 4.1. */
    private static final List<String> IO_URING =
            List.of("io/netty/channel/uring/IoUring.class", "io/netty/incubator/channel/uring/IOUring.class");

    private final boolean preferNative;
    private final LoopResources io;
    private final LoopResources snapshots = LoopResources.create("raft-snapshot", 1, 1, true, false);
    private final EventLoop control;
    private final @Nullable Executor onlyIoThread;
    private final Scheduler scheduler;
    private final AddressResolverGroup<?> names;
    private final TcpClient ioClient;
    private final TcpClient snapshotClient;

    /** With {@code preferNative} Reactor Netty takes the best native transport that it finds; else NIO. */
    public Loops(int ioThreads, Duration connectTimeout, boolean preferNative) {
        this.preferNative = preferNative;
        // Not colocated: otherwise all that the control loop dials would stay on the control loop.
        io = LoopResources.create("raft-io", 1, ioThreads, true, false);
        control = io.onServerSelect(preferNative).next();
        // Reactor Netty makes loops when they are first used, after a close as well, and nobody would end those.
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

    /** A client that got the description, not the resolver, would leave one in a static cache of Reactor Netty for each transport. */
    private AddressResolverGroup<?> resolver(HostsFile hosts) {
        return Objects.requireNonNull(TcpClient.newConnection()
                .resolver(names -> names.runOn(io, preferNative)
                        .hostsFileEntriesResolver(hosts)
                        // An address that does not answer must not be the first one at every dial.
                        .roundRobinSelection(true)
                        .cacheMaxTimeToLive(NAMES_TTL)
                        .cacheNegativeTimeToLive(Duration.ZERO))
                .configuration()
                .resolver());
    }

    /**
     * Whether Reactor Netty may choose. Where io_uring is on the class path it would always choose that, even if the application
     * brought it for something else.
     */
    public static boolean prefersNative(boolean ioUring, ClassLoader classes) {
        return ioUring || IO_URING.stream().allMatch(name -> classes.getResource(name) == null);
    }

    /** Where Reactor Netty looks for native transports. */
    public static ClassLoader classLoader() {
        ClassLoader loader = TcpClient.class.getClassLoader();
        return loader == null ? ClassLoader.getSystemClassLoader() : loader;
    }

    /** A server that accepts on these threads. */
    public TcpServer server() {
        return TcpServer.create().runOn(io, preferNative);
    }

    public TcpClient clientFor(Purpose purpose) {
        return purpose == Purpose.SNAPSHOTS ? snapshotClient : ioClient;
    }

    /** The thread that reads and writes all connections but those of snapshots; null if there are several. */
    public @Nullable Executor onlyIoThread() {
        return onlyIoThread;
    }

    /** For operators that keep time. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Runs the task on the control loop; not at all once the loops are closed. */
    public void execute(Runnable task) {
        try {
            control.execute(task);
        } catch (RejectedExecutionException closed) {
            // Nothing is connected any more, so nothing is left to change.
        }
    }

    /** Runs the task on the control loop after a while; not at all if the loops are closed by then. */
    public void schedule(Runnable task, long delayMillis) {
        try {
            var unused = control.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            // As above.
        }
    }

    public Mono<Void> close(Duration grace) {
        names.close();
        return Mono.when(io.disposeLater(Duration.ZERO, grace), snapshots.disposeLater(Duration.ZERO, grace));
    }
}
