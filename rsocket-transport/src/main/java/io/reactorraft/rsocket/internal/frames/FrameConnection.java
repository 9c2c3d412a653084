package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.frame.ErrorFrameCodec;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.Connection;

/**
 * A TCP connection that carries RSocket frames, each with a three-byte length prefix.
 *
 * <p>Any thread may send frames. They wait in a {@link FrameQueue} until the event loop writes them. Frames of stream 0 (keepalives and
 * errors) and of {@link Lane#CONTROL} are written first. {@link #congested} applies backpressure to producers. The connection fails if more
 * than {@link #MAX_BACKLOG_BYTES} are queued because the peer is not reading.
 */
public final class FrameConnection implements DuplexConnection {

    /** The maximum frame size on both sides. Larger payloads are fragmented. */
    public static final int MAX_FRAME_BYTES = 1 << 20;

    /** Frames up to this size are copied into a shared buffer. Larger frames are written without copying. */
    static final int SMALL_FRAME_BYTES = 2 << 10;

    /** A {@link Lane} (a priority class of messages) pauses when it has this many bytes queued, and resumes below half as many. */
    public static final long CONGESTED_BYTES = 512 << 10;

    /** The hard limit on queued bytes, which also applies to producers that ignore backpressure. */
    public static final long MAX_BACKLOG_BYTES = 128L << 20;

    static final int LENGTH_BYTES = 3;
    private static final Duration HARD_CLOSE_AFTER = Duration.ofSeconds(1);

    /** Allocates the SETUP frame, which RSocket never releases if the dial is cancelled. These buffers need no release. */
    private static final ByteBufAllocator GARBAGE_COLLECTED = new UnpooledByteBufAllocator(false, true);

    private final Connection connection;
    private final Channel channel;
    private final FrameGuard guard;
    private final KeepAlive keepAlive;
    private final FrameQueue queue;
    private final AtomicInteger pendingDrains = new AtomicInteger();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final Sinks.Empty<Void> closed = Sinks.empty();
    private volatile boolean setupIsDue;
    private volatile boolean terminated;
    private volatile @Nullable Throwable failure;

    // Only the event loop uses the fields below.
    private final Map<Lane, Runnable> relieved = new EnumMap<>(Lane.class);
    private final Set<Lane> waiting = EnumSet.noneOf(Lane.class);
    private @Nullable Lane sending;
    private @Nullable Runnable afterBacklog;

    public FrameConnection(Connection connection, FrameGuard guard, Function<FrameConnection, KeepAlive> keepAlive) {
        this.connection = connection;
        this.channel = connection.channel();
        this.queue = new FrameQueue(channel, this::alloc);
        this.guard = guard;
        this.setupIsDue = guard.isOfDialled();
        this.keepAlive = keepAlive.apply(this);
        connection.addHandlerLast("raft-frames", frameDecoder());
        connection.addHandlerLast("raft-connection", new ChannelEvents());
        channel.closeFuture().addListener(future -> terminate());
    }

    /** Creates the decoder that splits input into frames. The transport also calls this at startup, to detect missing classes early. */
    public static LengthFieldBasedFrameDecoder frameDecoder() {
        return new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES, true);
    }

    /** Whether the {@link Lane} should pause. If so, its {@link #onRelief} callback runs later. Call it only on the event loop. */
    boolean congested(Lane lane) {
        if (queue.waitingBytes(lane) < CONGESTED_BYTES) {
            return false;
        }
        waiting.add(lane);
        return true;
    }

    /** Registers the callback that runs on the event loop when a paused {@link Lane} may resume. */
    void onRelief(Lane lane, Runnable relieved) {
        execute(() -> this.relieved.put(lane, relieved));
    }

    /** Runs the task once the currently queued frames are written. Call it only on the event loop, with one task at a time. */
    void afterBacklog(Runnable task) {
        afterBacklog = task;
        queue.mark();
        drainSoon();
    }

    /** Runs {@code sender}, and assigns the frames that it sends before returning to the {@link Lane}. Call it only on the event loop. */
    public void send(Lane lane, Runnable sender) {
        Lane outer = sending;
        sending = lane;
        try {
            sender.run();
        } finally {
            sending = outer;
        }
    }

    public long backlogBytes() {
        return queue.backlogBytes();
    }

    /** Whether the connection uses TLS. The result is reliable only after data has been received. */
    public boolean isSecured() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** Returns the peer's certificate, or null if there is none. The result is reliable only after data has been received. */
    public @Nullable X509Certificate peerCertificate() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls == null
                    ? null
                    : (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException | ClassCastException none) {
            return null;
        }
    }

    /** Returns the certificate that this side has presented, or null if there is none. */
    public @Nullable X509Certificate ownCertificate() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        Certificate[] chain = tls == null ? null : tls.engine().getSession().getLocalCertificates();
        return chain != null && chain[0] instanceof X509Certificate own ? own : null;
    }

    /** Runs the task on the connection's event loop. The task is dropped if the loop has stopped. */
    public void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException ended) {
            terminate();
        }
    }

    /** Runs the task on the event loop after a delay, unless the connection has closed by then. */
    public void schedule(Runnable task, Duration after) {
        untilClosed(loop -> loop.schedule(task, after.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Runs the task on the event loop immediately and then periodically, until the connection closes. */
    public void repeat(Runnable task, Duration interval) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (Throwable broken) {
                fail(broken); // otherwise the periodic task would stop silently
                throw broken; // the connection closes later, and the task must not run until then
            }
        };
        untilClosed(loop -> loop.scheduleWithFixedDelay(guarded, 0, interval.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void untilClosed(Function<EventLoop, ScheduledFuture<?>> start) {
        try {
            ScheduledFuture<?> timer = start.apply(channel.eventLoop());
            channel.closeFuture().addListener(future -> timer.cancel(false));
        } catch (RejectedExecutionException ended) {
            terminate();
        }
    }

    @Override
    public void sendFrame(int streamId, ByteBuf frame) {
        long waiting = queue.reserve(frame);
        if (waiting > MAX_BACKLOG_BYTES) {
            fail(new HostilePeerException(
                    HostilePeerException.Kind.NOT_READING,
                    "does not read: " + (MAX_BACKLOG_BYTES >> 20) + " MiB wait for it"));
        }
        if (streamId == 0) {
            setupIsDue = false;
            keepAlive.sending(frame);
        }
        queue.add(frame, streamId == 0 || (channel.eventLoop().inEventLoop() && sending == Lane.CONTROL));
        drainSoon();
    }

    @Override
    public void sendErrorAndClose(RSocketErrorException error) {
        sendFrame(0, ErrorFrameCodec.encode(alloc(), 0, error));
        dispose();
    }

    @Override
    public Flux<ByteBuf> receive() {
        return connection
                .inbound()
                .receive()
                .filter(this::isAllowed)
                .doOnError(this::fail)
                .doOnComplete(this::dispose)
                // onClose() reports the error. RSocket may have unsubscribed, and the error would be logged as dropped.
                .onErrorComplete();
    }

    private boolean isAllowed(ByteBuf frame) {
        if (failure != null) {
            return false;
        }
        try {
            guard.check(frame);
            keepAlive.received(frame);
            return true;
        } catch (HostilePeerException hostile) {
            fail(hostile);
            return false;
        }
    }

    @Override
    public ByteBufAllocator alloc() {
        return setupIsDue ? GARBAGE_COLLECTED : channel.alloc();
    }

    @Override
    public SocketAddress remoteAddress() {
        return channel.remoteAddress();
    }

    @Override
    public Mono<Void> onClose() {
        return closed.asMono();
    }

    /** Returns why the connection failed, or null if it is open or was closed gracefully. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    @Override
    public boolean isDisposed() {
        return closing.get() || terminated;
    }

    /** Closes the connection once the queued frames are written, but after one second at the latest. */
    @Override
    public void dispose() {
        if (closing.compareAndSet(false, true)) {
            schedule(this::closeNow, HARD_CLOSE_AFTER);
            drainSoon();
        }
    }

    /**
     * Closes the connection without writing the queued frames, and reports the reason through {@link #onClose}. The close runs as a
     * separate task, because RSocket does not expect a connection to close while it is delivering a frame.
     */
    public void fail(Throwable reason) {
        if (failure == null) {
            failure = reason;
        }
        closing.set(true);
        execute(this::closeNow);
    }

    private void drainSoon() {
        if (pendingDrains.getAndIncrement() == 0) {
            try {
                // Defer even on the event loop, so that the other frames of this iteration share the same write.
                channel.eventLoop().execute(this::drain);
            } catch (RejectedExecutionException ended) {
                terminated = true;
                drain();
            }
        }
    }

    private void drain() {
        int seen = pendingDrains.get();
        do {
            try {
                drainOnce();
            } catch (Throwable broken) { // e.g. out of direct memory. A stuck connection must not look healthy
                terminated = true;
                fail(broken);
                queue.releaseAll();
            }
            seen = pendingDrains.addAndGet(-seen);
        } while (seen != 0);
    }

    private void drainOnce() {
        if (terminated) {
            queue.releaseAll();
        } else if (channel.isWritable() && queue.write()) {
            channel.flush();
        }
        if (closing.get() && !terminated && queue.isEmpty()) {
            channel.writeAndFlush(alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
        }
        for (Lane lane : Lane.values()) {
            if (waiting.contains(lane) && queue.waitingBytes(lane) < CONGESTED_BYTES / 2) {
                waiting.remove(lane);
                relieved.getOrDefault(lane, () -> {}).run();
            }
        }
        Runnable task = afterBacklog;
        if (task != null && !terminated && queue.isWrittenUpToMark()) {
            afterBacklog = null;
            execute(task); // runs after the lanes, so that appends are not starved
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the listener on the close future handles the result
    private void closeNow() {
        channel.close();
    }

    private void terminate() {
        terminated = true;
        drainSoon();
        Throwable reason = failure;
        if (reason == null) {
            closed.tryEmitEmpty();
        } else {
            closed.tryEmitError(reason);
        }
    }

    @Override
    public String toString() {
        return "connection with " + channel.remoteAddress();
    }

    /** Resumes writing when the channel becomes writable, and closes the connection after an error. */
    private final class ChannelEvents extends ChannelInboundHandlerAdapter {

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                drainSoon();
            }
            context.fireChannelWritabilityChanged();
        }

        /**
         * Releases received frames that were never requested. Reactor Netty keeps them as long as it has a subscriber, and RSocket neither
         * requests more nor cancels after it has rejected the first frame.
         */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            context.fireChannelInactive();
            connection.dispose();
        }

        /** Captures a TLS failure from this event, which arrives before the channel closes. The exception itself arrives too late. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
                fail(HostilePeerException.orAsItIs(handshake.cause()));
            }
            context.fireUserEventTriggered(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(HostilePeerException.orAsItIs(cause));
        }
    }
}
