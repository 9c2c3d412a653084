package io.reactorraft.internal.discovery;

import io.reactorraft.spi.RaftSchedulers;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Chooses the address of an instance that no list names. */
final class ChosenAddress {

    static final int DEFAULT_PORT = 7001;

    private static final Set<String> ALL_INTERFACES = Set.of("0.0.0.0", "[::]");

    private ChosenAddress() {}

    /**
     * Emits {@code host:port}.
     *
     * @param storeHost empty: unknown
     * @param listen null: not said
     * @param port 0: the default port, or else a free one
     */
    static Mono<String> towards(String storeHost, @Nullable String listen, int port) {
        return Mono.fromCallable(() -> choose(storeHost, listen, port)).subscribeOn(RaftSchedulers.blocking());
    }

    private static String choose(String storeHost, @Nullable String listen, int port) throws IOException {
        if (listen == null) {
            InetAddress host = host(storeHost);
            return spelled(host) + ":" + (port == 0 ? freePort(host) : port);
        }
        int colon = Math.max(0, listen.lastIndexOf(':'));
        return ALL_INTERFACES.contains(listen.substring(0, colon))
                ? spelled(host(storeHost)) + listen.substring(colon)
                : listen;
    }

    /** A store on loopback may be a proxy, and says nothing of where the other instances are. */
    private static InetAddress host(String storeHost) throws SocketException {
        Stream<InetAddress> routed = storeHost.isEmpty() ? Stream.empty() : sourceTowards(storeHost);
        Stream<InetAddress> all = NetworkInterface.networkInterfaces()
                .filter(ChosenAddress::isUp)
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(NetworkInterface::inetAddresses)
                .sorted(Comparator.comparing(each -> !(each instanceof Inet4Address)));
        return Stream.concat(routed, all)
                .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress() && !each.isAnyLocalAddress())
                .findFirst()
                .orElseGet(InetAddress::getLoopbackAddress);
    }

    private static boolean isUp(NetworkInterface each) {
        try {
            return each.isUp();
        } catch (SocketException gone) {
            return false;
        }
    }

    /** Asks the routing table. Connecting a datagram socket sends nothing. */
    private static Stream<InetAddress> sourceTowards(String host) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, DEFAULT_PORT));
            return Stream.of(socket.getLocalAddress());
        } catch (SocketException noRoute) {
            return Stream.empty();
        }
    }

    private static int freePort(InetAddress host) throws IOException {
        try {
            return bind(host, DEFAULT_PORT);
        } catch (IOException taken) {
            return bind(host, 0);
        }
    }

    private static int bind(InetAddress host, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket(port, 1, host)) {
            return socket.getLocalPort();
        }
    }

    private static String spelled(InetAddress host) {
        return host instanceof Inet4Address
                ? host.getHostAddress()
                : "[" + host.getHostAddress().replaceFirst("%.*", "") + "]";
    }
}
