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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Chooses the address of an instance that no list names. */
public final class ChosenAddress {

    static final int DEFAULT_PORT = 7001;

    private static final Set<String> ALL_INTERFACES = Set.of("0.0.0.0", "[::]");

    private static final String ANY_PORT = ":0";

    private static final Logger LOG = LoggerFactory.getLogger(ChosenAddress.class);

    private ChosenAddress() {}

    /** Whether the setting leaves the port to the system. */
    public static boolean takesAnyPort(String listen) {
        return listen.endsWith(ANY_PORT);
    }

    /** Where an instance with this setting and this address listens. */
    static String listener(String listen, String address) {
        return takesAnyPort(listen) ? hostOf(listen) + address.substring(address.lastIndexOf(':')) : listen;
    }

    private static String hostOf(String listen) {
        return listen.substring(0, Math.max(0, listen.lastIndexOf(':')));
    }

    /**
     * Emits {@code host:port}.
     *
     * @param storeHost empty: unknown
     * @param listen null: not said
     * @param port 0: the default port, or else a free one
     */
    public static Mono<String> towards(String storeHost, @Nullable String listen, int port) {
        return Mono.fromCallable(() -> choose(storeHost, listen, port)).subscribeOn(RaftSchedulers.blocking());
    }

    private static String choose(String storeHost, @Nullable String listen, int port) throws IOException {
        if (listen == null) {
            InetAddress host = host(storeHost);
            String address = spelled(host) + ":" + (port == 0 ? freePort(host) : port);
            if (!host.isLoopbackAddress() && sourceTowards(storeHost).allMatch(InetAddress::isLoopbackAddress)) {
                LOG.info(
                        "This instance listens at {}, which its network can reach. The store is on this machine or at an unknown host,"
                                + " and does not show where the other instances are. If all instances run on this machine, set listen"
                                + " (reactor-raft.listen) to 127.0.0.1:0",
                        address);
            }
            return address;
        }
        String host = hostOf(listen);
        String bound =
                takesAnyPort(listen) ? ":" + bind(InetAddress.getByName(host), 0) : listen.substring(host.length());
        return (ALL_INTERFACES.contains(host) ? spelled(host(storeHost)) : host) + bound;
    }

    /** A store on loopback may be a proxy, and says nothing of where the other instances are. */
    private static InetAddress host(String storeHost) throws SocketException {
        Stream<InetAddress> all = NetworkInterface.networkInterfaces()
                .filter(ChosenAddress::isUp)
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(NetworkInterface::inetAddresses)
                .sorted(Comparator.comparing(each -> !(each instanceof Inet4Address)));
        return Stream.concat(sourceTowards(storeHost), all)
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
        if (host.isEmpty()) {
            return Stream.empty();
        }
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
