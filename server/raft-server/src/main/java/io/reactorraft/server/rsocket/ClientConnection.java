package io.reactorraft.server.rsocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.reactorraft.rsocket.internal.network.QuietLog;
import io.reactorraft.server.store.ClientBytes;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.SetupFrameCodec;
import io.rsocket.transport.netty.RSocketLengthCodec;
import io.rsocket.transport.netty.TcpDuplexConnection;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.Connection;

/**
 * The connection of a client, which knows how much waits for it, and for the rest of its requests: RSocket puts frames into a queue without a bound, and a
 * client may ask for all there is and then read nothing. Streams wait for {@link #room}; answers cannot, so a client for
 * which {@link #MAX_BACKLOG_BYTES} wait is cut off, or far less if clients have taken all memory that is there for them. So is one that
 * takes nothing of what waits, does not send the rest of a request, or does not say who it is, for {@link #TIMEOUT} to twice as long.
 *
 * <p><b>Threads.</b> Any; {@link #room} signals on the connection's event loop, or at once.
 */
final class ClientConnection implements DuplexConnection {

    /** What may wait for one client: a dozen of the largest values. */
    static final long MAX_BACKLOG_BYTES = 16L << 20;

    /** Streams go on while less than this waits. */
    static final long BUSY_BYTES = 256 << 10;

    /** How long a client may take nothing of what waits for it, or leave a request incomplete. It is looked at as often. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** RSocket looks at a connection as often as its client says in SETUP, which must not become a burden. */
    static final int MIN_KEEPALIVE_MILLIS = 100;

    private static final QuietLog LOG = new QuietLog(LoggerFactory.getLogger(ClientConnection.class), System::nanoTime);
    private static final int LENGTH_BYTES = 3;

    /** While watchers wait for memory, a client for which much waits has only this part of the usual time to take some of it. */
    private static final int PATIENCE_WHEN_WANTED = 10;

    private final Connection connection;
    private final DuplexConnection frames;
    private final UnfinishedRequests unfinished;
    private final ClientBytes clients;
    private final ClientBytes.Share waitingBytes;
    private final AtomicBoolean cutOff = new AtomicBoolean();
    private final Queue<Sinks.Empty<Void>> held = new ConcurrentLinkedQueue<>();
    private volatile boolean stranger;
    private boolean strangerSeen;

    /** Called on the connection's event loop, before anything is read. */
    ClientConnection(Connection connection, int maxFrameBytes, Duration patience, ClientBytes clients) {
        this.connection = connection;
        this.clients = clients;
        this.waitingBytes = clients.share();
        this.unfinished = new UnfinishedRequests(clients, maxFrameBytes);
        connection.channel().closeFuture().addListener(closed -> {
            unfinished.close();
            waitingBytes.close();
        });
        connection.addHandlerLast(new Reads());
        connection.addHandlerLast(new RSocketLengthCodec(maxFrameBytes));
        connection.addHandlerLast(new IdleStateHandler(0, patience.toMillis(), 0, TimeUnit.MILLISECONDS));
        connection.addHandlerLast(new Writes(patience.dividedBy(PATIENCE_WHEN_WANTED)));
        this.frames = new TcpDuplexConnection("server", connection);
        ScheduledFuture<?> polls = connection
                .channel()
                .eventLoop()
                .scheduleWithFixedDelay(
                        this::endSlowOrUnknown, patience.toMillis(), patience.toMillis(), TimeUnit.MILLISECONDS);
        connection.channel().closeFuture().addListener(closed -> polls.cancel(false));
    }

    private void endSlowOrUnknown() {
        if (unfinished.isAnySlow()) {
            cutOff("it began a request and did not send the rest in time");
        } else if (stranger && strangerSeen) {
            cutOff("it showed neither a token nor a certificate in time");
        }
        strangerSeen = stranger;
    }

    /** Whether the client has yet to show a token or a certificate. A stranger must not hold the place of a client. */
    void setStranger(boolean unknown) {
        stranger = unknown;
    }

    /** Completes once the client has read most of what was sent before. */
    Mono<Void> room() {
        return Mono.defer(() -> {
            if (waitingBytes.bytes() < BUSY_BYTES) {
                return Mono.empty();
            }
            Sinks.Empty<Void> room = Sinks.empty();
            held.add(room);
            if (waitingBytes.bytes() < BUSY_BYTES) {
                release(); // all was written in the meantime, and nothing else would tell
            }
            return room.asMono().doOnCancel(() -> held.remove(room));
        });
    }

    /** As fast as the client reads, however much it asked for: the next event is taken once there is room for it. */
    <T> Flux<T> paced(Flux<T> events) {
        // Events are written down on the event loop of the connection, so that no client waits for those of others.
        Scheduler loop = Schedulers.fromExecutor(channel().eventLoop());
        return events.concatMap(event -> room().thenReturn(event).subscribeOn(loop), 0);
    }

    /** As {@link #paced(Flux)}, for events that become several payloads. An event changes threads only once. */
    <T> Flux<byte[]> paced(Flux<T> events, Function<T, List<byte[]>> payloads) {
        Scheduler loop = Schedulers.fromExecutor(channel().eventLoop());
        // Demand comes before room. Otherwise many streams could pass the check for room, and later send all at once.
        Flux<byte[]> turn = Flux.<byte[]>generate(SynchronousSink::complete).concatWith(room().cast(byte[].class));
        return events.concatMap(
                event -> Mono.fromSupplier(() -> payloads.apply(event))
                        .subscribeOn(loop)
                        .flatMapMany(Flux::fromIterable)
                        .concatMap(payload -> turn.concatWith(Mono.just(payload)), 0),
                0);
    }

    /** One after the other, as long as there is room: each sends at once, and may then wait here again. */
    private void release() {
        while (waitingBytes.bytes() < BUSY_BYTES) {
            Sinks.Empty<Void> room = held.poll();
            if (room == null) {
                return;
            }
            room.tryEmitEmpty();
        }
    }

    Channel channel() {
        return connection.channel();
    }

    long waitingBytes() {
        return waitingBytes.bytes();
    }

    @Override
    public void sendFrame(int streamId, ByteBuf frame) {
        int bytes = frame.readableBytes() + LENGTH_BYTES;
        frames.sendFrame(streamId, frame);
        waitingBytes.add(bytes);
        long waiting = waitingBytes.bytes();
        if (waiting > MAX_BACKLOG_BYTES) {
            cutOff("it does not read, and " + (MAX_BACKLOG_BYTES >> 20) + " MiB wait for it");
        } else if (waiting > 2 * BUSY_BYTES && clients.isFull()) {
            cutOff("it does not read, and too much waits for all clients together");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // its end is the close future
    private void cutOff(String why) {
        if (cutOff.compareAndSet(false, true)) {
            LOG.warn(why, "Closed the RSocket connection of " + remoteAddress() + ": " + why);
            connection.channel().close();
        }
    }

    @Override
    public void sendErrorAndClose(RSocketErrorException error) {
        frames.sendErrorAndClose(error);
    }

    @Override
    public Flux<ByteBuf> receive() {
        return frames.receive().handle(this::take);
    }

    private void take(ByteBuf frame, SynchronousSink<ByteBuf> rsocket) {
        if (cutOff.get()) {
            return;
        }
        try {
            boolean isKept = unfinished.taken(frame);
            if (FrameHeaderCodec.frameType(frame) == FrameType.SETUP
                    && SetupFrameCodec.keepAliveInterval(frame) < MIN_KEEPALIVE_MILLIS) {
                sendErrorAndClose(new RejectedSetupException(
                        "the keepalive interval must be " + MIN_KEEPALIVE_MILLIS + " ms or longer"));
                return;
            }
            // A copy has the size that was counted. The frame itself is a part of a buffer that may be far larger.
            rsocket.next(isKept ? Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame)) : frame);
        } catch (IllegalArgumentException | IndexOutOfBoundsException garbled) {
            cutOff("it sent what is no frame of RSocket");
        }
    }

    @Override
    public ByteBufAllocator alloc() {
        return frames.alloc();
    }

    @Override
    public SocketAddress remoteAddress() {
        return frames.remoteAddress();
    }

    @Override
    public Mono<Void> onClose() {
        return frames.onClose();
    }

    @Override
    public void dispose() {
        frames.dispose();
    }

    @Override
    public boolean isDisposed() {
        return frames.isDisposed();
    }

    /** Counts what arrives. Whole frames are with RSocket when {@code fireChannelRead} returns. */
    private final class Reads extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf buffer) {
                unfinished.read(buffer.readableBytes());
            }
            context.fireChannelRead(message);
            if (unfinished.isTooMuch()) {
                cutOff("it began requests and did not end them, and their parts take too much memory");
            }
        }
    }

    /** Counts what the socket has taken. */
    private final class Writes extends ChannelDuplexHandler {

        private final Duration patienceWhenWanted;
        private boolean stalled;
        private long completed;
        private boolean isWatched;

        Writes(Duration patienceWhenWanted) {
            this.patienceWhenWanted = patienceWhenWanted;
        }

        /** Polls only while much waits, so an idle connection costs no timer. */
        @SuppressWarnings("FutureReturnValueIgnored") // it ends by itself, since nothing waits for a closed connection
        private void watchWhileBusy(ChannelHandlerContext context) {
            isWatched = waitingBytes.bytes() >= BUSY_BYTES;
            if (isWatched) {
                long before = completed;
                Runnable poll = () -> {
                    if (completed == before && clients.isWanted()) {
                        cutOff("it does not read, and watchers need the memory");
                    }
                    watchWhileBusy(context);
                };
                context.executor().schedule(poll, patienceWhenWanted.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the promise is told
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
            ChannelPromise written = context.newPromise(); // the one of Reactor Netty takes no listeners
            written.addListener(done -> {
                stalled = false;
                completed++;
                waitingBytes.add(-bytes);
                if (waitingBytes.bytes() < BUSY_BYTES / 2) {
                    release();
                }
                if (done.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(done.cause());
                }
            });
            context.write(message, written);
            if (!isWatched) {
                watchWhileBusy(context);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof IdleStateEvent && waitingBytes.bytes() > 0) {
                if (stalled) {
                    cutOff("it does not read, and took nothing between two looks");
                }
                stalled = true;
            }
            context.fireUserEventTriggered(event);
        }
    }
}
