package io.reactorraft.internal.discovery;

import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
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

/**
 * Chooses the host and port of an instance that finds its group through a store.
 *
 * <p>With a list of instances, {@link LocalAddress} finds the instance's address in the list. With a store there is no
 * list, so the instance must guess where the others can reach it, unless its address is configured. It prefers the
 * local IP address from which it reaches the store. {@code RecordSource} asks for the address.
 *
 * <p><b>Threads.</b> Any. The choice runs on the blocking scheduler, because it resolves names and binds sockets.
 */
public final class ChosenAddress {

    static final int DEFAULT_PORT = 7001;

    private static final Set<String> ALL_INTERFACES = Set.of("0.0.0.0", "::");

    private static final String ANY_PORT = ":0";

    private static final Logger LOG = LoggerFactory.getLogger(ChosenAddress.class);

    private ChosenAddress() {}

    /** Returns whether the listen setting has port 0, which lets the operating system choose the port. */
    public static boolean takesAnyPort(String listen) {
        return listen.endsWith(ANY_PORT);
    }

    /** Returns the address to bind: the listen setting, with port 0 replaced by the port of the instance's address. */
    static String listener(String listen, String address) {
        return takesAnyPort(listen)
                ? HostPort.split(listen)
                        .withPort(HostPort.split(address).port())
                        .toString()
                : listen;
    }

    /**
     * Emits the chosen address as {@code host:port}. The port is not reserved, so another process may take it before
     * the transport binds it. {@link GroupSource#givesPortUp} handles that case.
     *
     * @param storeHost the host of the store, or empty if that is unknown
     * @param listen the configured address to bind, or null if there is none
     * @param port the port to use without a listen setting; 0 means the default port or, if that is taken, a free port
     */
    public static Mono<String> towards(String storeHost, @Nullable String listen, int port) {
        return Mono.fromCallable(() -> choose(storeHost, listen, port)).subscribeOn(RaftSchedulers.blocking());
    }

    private static String choose(String storeHost, @Nullable String listen, int port) throws IOException {
        if (listen == null) {
            InetAddress host = host(storeHost);
            String address = format(host, port == 0 ? freePort(host) : port);
            if (!host.isLoopbackAddress() && sourceTowards(storeHost).allMatch(InetAddress::isLoopbackAddress)) {
                LOG.info(
                        "This instance listens at {}, which its network can reach. The store is on this machine or at an unknown host,"
                                + " and does not show where the other instances are. If all instances run on this machine, set listen"
                                + " (reactor-raft.listen) to 127.0.0.1:0",
                        address);
            }
            return address;
        }
        HostPort asked = HostPort.split(listen);
        int bound = takesAnyPort(listen) ? bind(InetAddress.getByName(asked.host()), 0) : asked.port();
        return ALL_INTERFACES.contains(asked.host())
                ? format(host(storeHost), bound)
                : asked.withPort(bound).toString();
    }

    /**
     * Returns the local address from which the store is reached, or else an address of the first usable network
     * interface, preferably IPv4. Loopback is the last resort even if the store is on loopback: such a store may be a
     * proxy, and does not show where the other instances are.
     */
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

    /**
     * Asks the routing table for the local address that leads to the host. Connecting a datagram socket sends no
     * packet.
     */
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

    /** An IPv6 address loses its zone, which means nothing on other machines. */
    private static String format(InetAddress host, int port) {
        return new HostPort(host.getHostAddress().replaceFirst("%.*", ""), port).toString();
    }
}
