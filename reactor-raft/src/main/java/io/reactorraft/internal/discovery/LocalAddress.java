package io.reactorraft.internal.discovery;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Finds this instance's own address in the list of instances, by comparing the list with the network interfaces of this
 * machine. So all instances can have the same configuration. {@link InstanceList} uses this class if no address is
 * configured.
 *
 * <p><b>Threads.</b> Any. The work runs on the blocking scheduler, because it may resolve host names.
 */
final class LocalAddress {

    private LocalAddress() {}

    /**
     * Emits the listed address that belongs to this machine, or completes empty if there is none. Fails with a
     * {@link StartRefusedException} if there are several.
     *
     * @param listen the configured address to bind, or null. It distinguishes several instances on one machine.
     */
    static Mono<String> among(List<String> listed, @Nullable String listen) {
        return Mono.fromCallable(() -> find(listed, listen)).subscribeOn(RaftSchedulers.blocking());
    }

    private static @Nullable String find(List<String> listed, @Nullable String listen) {
        if (listen != null && listed.contains(listen)) {
            return listen;
        }
        List<String> local = listed.stream().filter(LocalAddress::isLocal).toList();
        List<String> own = local.stream()
                .filter(each -> listen == null
                        || HostPort.split(each).port() == HostPort.split(listen).port())
                .toList();
        if (own.size() > 1) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.ADDRESS,
                    "the list names several addresses of this machine: " + String.join(", ", own)
                            + ". Set the address of this instance");
        }
        return own.isEmpty() ? null : own.get(0);
    }

    private static boolean isLocal(String address) {
        try {
            InetAddress host = InetAddress.getByName(HostPort.split(address).host());
            return NetworkInterface.getByInetAddress(host) != null;
        } catch (UnknownHostException | SocketException notHere) {
            return false;
        }
    }
}
