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
 * One TCP connection that carries RSocket frames, each after its length in three bytes.
 *
 * <p>Frames may be sent from any thread. They wait in two queues until the connection's event loop writes them: frames of stream 0
 * (keepalive, errors) and of {@link Lane#CONTROL} go first. Many small frames are written as one buffer. Waiting bytes are counted:
 * {@link #congested} asks producers to hold back, and a peer that reads nothing while {@link #MAX_BACKLOG_BYTES} gather is cut off.
 */
public final class FrameConnection implements DuplexConnection {

    /** The longest frame, the same on both sides; longer payloads travel in fragments. */
    public static final int MAX_FRAME_BYTES = 1 << 20;

    /** Frames up to this size are copied together into one buffer; larger ones are written as they are. */
    static final int SMALL_FRAME_BYTES = 2 << 10;

    /** Producers that can wait hold back from here on, each lane by itself, and go on when half of it is written. */
    public static final long CONGESTED_BYTES = 512 << 10;

    /** What may wait at the very most, whatever the producers do. */
    public static final long MAX_BACKLOG_BYTES = 128L << 20;

    static final int LENGTH_BYTES = 3;
    private static final Duration HARD_CLOSE_AFTER = Duration.ofSeconds(1);

    /** RSocket never releases the SETUP frame of a dial that is cancelled meanwhile. These buffers need no release. */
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

    // All below belongs to the event loop.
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

    /** Cuts what arrives into frames. A transport that starts makes one too, so that a class which is missing shows then. */
    public static LengthFieldBasedFrameDecoder frameDecoder() {
        return new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES, true);
    }

    /** Whether the lane should hold back. Event loop only; where it is told so, {@link #onRelief} is called later. */
    boolean congested(Lane lane) {
        if (queue.waitingBytes(lane) < CONGESTED_BYTES) {
            return false;
        }
        waiting.add(lane);
        return true;
    }

    /** What to call, on the event loop, when a lane that was told to hold back may go on. */
    void onRelief(Lane lane, Runnable relieved) {
        execute(() -> this.relieved.put(lane, relieved));
    }

    /** Runs the task once the socket has taken the frames that wait now. Event loop only, and one task at a time. */
    void afterBacklog(Runnable task) {
        afterBacklog = task;
        queue.mark();
        drainSoon();
    }

    /** Runs what sends, in the lane: frames it causes before it returns go with that lane. Event loop only. */
    public void send(Lane lane, Runnable sender) {
        Lane outer = sending;
        sending = lane;
        try {
            sender.run();
        } finally {
            sending = outer;
        }
    }

    /** Bytes that wait for the socket. */
    public long backlogBytes() {
        return queue.backlogBytes();
    }

    /** Whether it is encrypted. Once something came over it. */
    public boolean isSecured() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** The certificate of the other side; null where there is none. Once something came over it. */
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

    /** Runs the task on the connection's event loop, or nowhere once the loop has ended. */
    public void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException ended) {
            terminate();
        }
    }

    /** Runs the task on the event loop after a while, unless the connection is gone by then. */
    public void schedule(Runnable task, Duration after) {
        untilClosed(loop -> loop.schedule(task, after.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Runs the task on the event loop, now and in intervals, for as long as the connection stands. */
    public void repeat(Runnable task, Duration interval) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (Throwable broken) {
                fail(broken); // it would not be run again, and nobody would know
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
                // What went wrong is told by onClose. RSocket may have stopped listening, and would log it as lost.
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

    /** Why the connection has failed; null if it stands, or was closed in order. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    @Override
    public boolean isDisposed() {
        return closing.get() || terminated;
    }

    /** Closes once what waits is written, or a second from now, whichever is first. */
    @Override
    public void dispose() {
        if (closing.compareAndSet(false, true)) {
            schedule(this::closeNow, HARD_CLOSE_AFTER);
            drainSoon();
        }
    }

    /**
     * Closes at once, for a reason that {@link #onClose} tells. Never within the call: RSocket does not expect a
     * connection to end while it hands over what came over it.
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
                // Even on the event loop itself: what this turn of the loop has yet to send joins the same write.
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
            } catch (Throwable broken) { // out of direct memory, for instance: what is stuck must not look alive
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
            execute(task); // after the lanes, so that appends get their turn
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // its end is the close future, to which we listen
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

    /** Wakes the writer when the socket takes more, and closes on what went wrong. */
    private final class ChannelEvents extends ChannelInboundHandlerAdapter {

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                drainSoon();
            }
            context.fireChannelWritabilityChanged();
        }

        /**
         * Releases the frames that nobody has asked for. Reactor Netty keeps them while it has a subscriber, and after a first frame that it
         * refuses, RSocket neither asks for more nor cancels.
         */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            context.fireChannelInactive();
            connection.dispose();
        }

        /** That TLS failed is told before the channel is closed for it; the exception itself comes too late. */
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
