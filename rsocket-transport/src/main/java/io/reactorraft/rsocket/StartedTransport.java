package io.reactorraft.rsocket;

import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.network.Linkage;
import io.reactorraft.rsocket.internal.network.Loops;
import io.reactorraft.rsocket.internal.network.QuietLog;
import io.reactorraft.spi.Transport.Identity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A transport between {@code start} and {@code close}: its threads, its port and its links. Thread-safe. */
final class StartedTransport {

    /** The time allowed, after the grace period, for closing the inbound connections, and again for stopping the threads. */
    private static final Duration LAST_STEP = Duration.ofSeconds(2);

    private final Identity identity;
    private final String listenAddress;
    private final Wiring wiring;
    private final PeerLinks links;
    private final Listener listener;
    private final Requests requests;
    private final SnapshotSender snapshots;
    private final Disposable.Swap watch = Disposables.swap();
    private final Mono<String> address;

    /** Creates the transport. If that fails, its threads are stopped. */
    static StartedTransport create(
            RSocketTransportConfig config,
            Groups groups,
            Identity identity,
            String listenAddress,
            @Nullable Tls tls,
            boolean needsLoopback) {
        Loops loops = new Loops(
                config.ioThreads(),
                config.connectTimeout(),
                Loops.prefersNative(config.ioUring(), Loops.classLoader()));
        try {
            return new StartedTransport(config, groups, identity, listenAddress, loops, tls, needsLoopback);
        } catch (RuntimeException | LinkageError e) {
            loops.close(LAST_STEP).subscribe(null, e::addSuppressed);
            throw e;
        }
    }

    private StartedTransport(
            RSocketTransportConfig config,
            Groups groups,
            Identity identity,
            String listenAddress,
            Loops loops,
            @Nullable Tls tls,
            boolean needsLoopback) {
        this.identity = identity;
        this.listenAddress = listenAddress;
        Handshake handshake = new Handshake(identity, groups);
        QuietLog log = new QuietLog(LoggerFactory.getLogger(RSocketTransport.class), System::nanoTime);
        Dialler dialler = new Dialler(config, loops, handshake, tls);
        wiring = new Wiring(
                config, identity.self().getId(), loops, handshake, dialler, groups, new SnapshotIntakes(), log, tls);
        links = new PeerLinks(wiring);
        listener = new Listener(wiring, links);
        requests = new Requests(wiring, links);
        snapshots = new SnapshotSender(wiring, links);
        address = (needsLoopback ? Listener.requireLoopback(listenAddress) : Mono.<Void>empty())
                .then(tls == null ? Mono.empty() : tls.ready())
                .then(listener.bind(listenAddress))
                .doOnNext(bound -> watch.replace(tls == null ? Disposables.disposed() : tls.watch()))
                .cache();
    }

    /** Whether a node may share this transport, which requires the same cluster id, member id, data directory and listen address. */
    boolean isFor(Identity other, String listenAddress) {
        return identity.clusterId().equals(other.clusterId())
                && identity.self().getId().equals(other.self().getId())
                && identity.self().getDataId().equals(other.self().getDataId())
                && this.listenAddress.equals(listenAddress);
    }

    /** Binds the port at the first subscription, and emits the bound address. */
    Mono<String> address() {
        return address;
    }

    @Nullable
    Executor loopThread() {
        return wiring.loops().onlyIoThread();
    }

    Requests requests() {
        return requests;
    }

    SnapshotSender snapshots() {
        return snapshots;
    }

    Listener listener() {
        return listener;
    }

    void peers(String groupId, List<Member> peers) {
        change(all -> {
            all.name(groupId, peers);
            listener.judgeAgain(groupId);
        });
    }

    void groupChanged(String groupId) {
        change(all -> {
            all.groupChanged(groupId);
            listener.judgeAgain(groupId);
        });
    }

    void change(Consumer<PeerLinks> deed) {
        wiring.loops().execute(() -> deed.accept(links));
    }

    void send(String groupId, Message message) {
        String peerId = message.getTo();
        PeerLink link = links.find(peerId);
        if (link != null) {
            link.send(groupId, message);
        } else {
            wiring.groups().record(Lane.of(message).dropped(), groupId, peerId, 1);
            wiring.loops().execute(() -> wiring.groups().unreachable(groupId, peerId));
        }
    }

    PeerLinks links() {
        return links;
    }

    /** Stops accepting connections, sends the queued messages, closes all connections, and stops the threads. */
    Mono<Void> close() {
        Loops loops = wiring.loops();
        Duration longest = wiring.config().closeGrace().plus(LAST_STEP);
        Mono<Void> released = Mono.create(sink -> loops.execute(() -> Linkage.defer(links::release)
                .timeout(longest, Mono.empty(), loops.scheduler())
                .subscribe(null, sink::error, sink::success)));
        watch.dispose();
        Mono<Void> parted = listener.unbind()
                .then(released)
                .then(Mono.defer(() -> listener.closeConnections(LAST_STEP)))
                .then(Mono.fromRunnable(wiring.intakes()::close));
        // Stop the threads even if closing the connections fails.
        return Flux.concatDelayError(parted, Mono.defer(() -> loops.close(LAST_STEP)))
                .then();
    }

    @Override
    public String toString() {
        return "'" + wiring.selfId() + "' on " + listenAddress;
    }
}
