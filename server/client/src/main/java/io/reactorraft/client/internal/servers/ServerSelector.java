package io.reactorraft.client.internal.servers;

import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.connection.Network;
import io.reactorraft.spi.internal.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Dials servers until the client has the connection that it wants. A server that hangs delays the next by {@link #STAGGER} only, because
 * its attempt goes on beside the others. On the client's loop.
 */
public final class ServerSelector {
    public static final Duration STAGGER = Duration.ofMillis(100);

    /** For TCP, TLS and the first answer together. A process that has just started is slow. */
    public static final Duration GREETING_TIMEOUT = Duration.ofSeconds(10);

    /** The pause between two rounds grows with each round, up to so many staggers. */
    private static final int MAX_PAUSE = 5;

    private final Network network;
    private final Scheduler loop;
    private final Listener listener;
    private final Set<Object> underWay = new HashSet<>(); // names that are looked up, and targets that are dialled
    private final Disposable.Swap rounds = Disposables.swap();

    /**
     * A server that has answered.
     *
     * @param views begins with the latest view, and ends with the connection
     */
    record Found(Connection connection, ClusterView first, Flux<ClusterView> views) {}

    private record LookUp(HostPort address, boolean isPastCache) {}

    /** The callbacks of the selector, which run on the client's loop. */
    interface Listener {
        /** Whether a search that began beside this connection, or beside none, should go on. */
        boolean wants(@Nullable Connection replaced);

        /** Whether the client was ever connected. Then it can tell its cluster from others, and its choice of TLS was right. */
        boolean knowsCluster();

        /** Throws a {@link Failure} if the server is not worth a test. */
        void greeted(ClusterView view);

        /** Takes the connection over, or throws a {@link Failure}. */
        void found(Found found);

        void failed(HostPort address, Failure why);
    }

    ServerSelector(Network network, Listener listener) {
        this.network = network;
        this.loop = network.loop();
        this.listener = listener;
    }

    /** The client has no connection: goes through the addresses again and again, and takes the first server that answers. */
    void anyOf(Supplier<List<HostPort>> addresses) {
        rounds.update(Flux.defer(() -> round(addresses.get(), null, connection -> Mono.empty()))
                .repeatWhen(ends -> ends.index()
                        .concatMap(end -> Mono.delay(STAGGER.multipliedBy(Math.min(end.getT1(), MAX_PAUSE)), loop)))
                .subscribe());
    }

    /**
     * Goes through the addresses once, and takes another server only if it passes the test. Does nothing during such a round, and for a
     * pause after it: without a majority, every failed request would dial a server.
     */
    void betterThan(Connection replaced, List<HostPort> addresses, Function<Connection, Mono<Void>> test) {
        Disposable running = rounds.get();
        if (running == null || running.isDisposed()) {
            rounds.update(round(addresses, replaced, test)
                    .then(Mono.delay(STAGGER.multipliedBy(MAX_PAUSE), loop))
                    .subscribe());
        }
    }

    /** Begins no further attempt. */
    void stop() {
        rounds.update(null);
    }

    private Flux<Long> round(
            List<HostPort> addresses, @Nullable Connection replaced, Function<Connection, Mono<Void>> test) {
        return Flux.fromIterable(addresses).concatMap(address -> {
            lookUp(new LookUp(address, false), replaced, test);
            if (listener.knowsCluster()) {
                loop.schedule(
                        () -> lookUp(new LookUp(address, true), replaced, test),
                        STAGGER.toMillis(),
                        TimeUnit.MILLISECONDS);
            }
            return Mono.delay(STAGGER, loop);
        });
    }

    /** The present address is dialled, too: a load balancer may lead to another server. */
    private void lookUp(LookUp lookUp, @Nullable Connection replaced, Function<Connection, Mono<Void>> test) {
        if (!listener.wants(replaced) || !underWay.add(lookUp)) {
            return;
        }
        HostPort address = lookUp.address;
        (lookUp.isPastCache ? network.moved(address) : network.resolve(address))
                .collectList()
                .publishOn(loop)
                .doFinally(end -> underWay.remove(lookUp))
                .flatMapIterable(ServerSelector::shuffled)
                .index()
                .flatMap(each ->
                        Mono.delay(STAGGER.multipliedBy(each.getT1()), loop).thenReturn(each.getT2()))
                .subscribe(
                        target -> dial(address, target, replaced, test),
                        error -> listener.failed(address, Connection.failure(error)));
    }

    /** So that the clients of one name, or of one list, spread over the servers. */
    static <T> List<T> shuffled(Collection<T> all) {
        List<T> copy = new ArrayList<>(all);
        Collections.shuffle(copy, ThreadLocalRandom.current());
        return copy;
    }

    private void dial(
            HostPort address,
            InetSocketAddress target,
            @Nullable Connection replaced,
            Function<Connection, Mono<Void>> test) {
        if (!listener.wants(replaced) || !underWay.add(target)) {
            return;
        }
        Disposable.Swap closing = Disposables.swap(); // also closes a connection that is made after the timeout
        network.connect(address, target)
                .doOnNext(connection -> closing.update(connection::close))
                .flatMap(ServerSelector::greet)
                .onErrorResume(
                        Failure.ofType(Failure.UNANSWERED).and(closed -> !listener.knowsCluster()),
                        closed -> network.requirePlainText(address, target).then(Mono.error(closed)))
                .doOnNext(found -> listener.greeted(found.first))
                .delayUntil(found -> test.apply(found.connection))
                .timeout(GREETING_TIMEOUT, Mono.error(ServerSelector::silent), loop)
                .publishOn(loop)
                .doFinally(end -> underWay.remove(target))
                .doOnNext(found -> {
                    if (listener.wants(replaced)) {
                        listener.found(found);
                    } else {
                        closing.dispose();
                    }
                })
                .subscribe(found -> {}, error -> {
                    closing.dispose();
                    listener.failed(address, Connection.failure(error));
                });
    }

    private static Mono<Found> greet(Connection connection) {
        Flux<ClusterView> views = ClusterView.of(connection)
                .concatWith(Mono.error(() -> Failure.unreachable("the server is stopping")))
                .replay(1)
                .autoConnect();
        return views.next().map(first -> new Found(connection, first, views));
    }

    private static Failure silent() {
        return Failure.unreachable("no answer within " + GREETING_TIMEOUT.toSeconds() + " s");
    }
}
