package io.reactorraft.rsocket.internal.network;

import io.netty.util.NetUtil;
import io.reactorraft.spi.internal.HostPort;
import java.net.InetAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Warns if the host name on which a node listens resolves to a loopback address. Many systems map their own name to
 * such an address: Debian writes 127.0.1.1 into /etc/hosts.
 */
public final class OwnName {

    private OwnName() {}

    /** Returns the warning, or null if the bound address is not a loopback address or was requested explicitly. */
    public static @Nullable String warning(HostPort asked, InetAddress bound) {
        String host = asked.host().toLowerCase(Locale.ROOT);
        boolean isMeant = host.equals("localhost")
                || host.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
        return isMeant || !bound.isLoopbackAddress()
                ? null
                : "'" + asked.host() + "' is " + bound.getHostAddress()
                        + " on this machine, so members on other machines cannot reach this one; listen on 0.0.0.0:"
                        + asked.port() + " instead";
    }
}
