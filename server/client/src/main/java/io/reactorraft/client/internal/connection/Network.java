package io.reactorraft.client.internal.connection;

import io.reactorraft.spi.internal.HostPort;
import java.net.InetSocketAddress;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Resolves the addresses of servers and connects to them for a client. Its publishers fail with a {@link Failure}
 * alone.
 */
public interface Network {

    /** The thread of the sockets, on which the client also keeps its state and its timers. */
    Scheduler loop();

    /** Where the application is told. A task may block. */
    Scheduler callbacks();

    /** The same for the few signals that must get through while subscribers block all threads of {@link #callbacks}. */
    Scheduler urgentCallbacks();

    /** The addresses that the name of a host stands for. */
    Flux<InetSocketAddress> resolve(HostPort address);

    /** The addresses that the name has now, and that {@link #resolve} does not show yet. Never fails. */
    Flux<InetSocketAddress> moved(HostPort address);

    /** Fails if the port proves to speak TLS. */
    Mono<Void> requirePlainText(HostPort address, InetSocketAddress target);

    /** Has sent the setup of RSocket, and heard nothing yet. */
    Mono<Connection> connect(HostPort address, InetSocketAddress target);

    void close();
}
