package io.reactorraft.server.text;

import io.reactorraft.spi.internal.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Addresses in flags, variables and files. */
public final class Addresses {

    private Addresses() {}

    /** Reads {@code host:port}; an {@link IllegalArgumentException} shows what cannot be read. */
    public static HostPort parse(String text) {
        return HostPort.parse(plain(text));
    }

    /** Returns the address without the spaces around it and its colon. Refuses what {@link SettingText#plain} refuses. */
    public static String plain(String text) {
        return SettingText.plain(text).replaceAll(" *: *", ":");
    }

    /** Whether only this machine can reach the address. Resolves names, so it may block: not for reactive threads. */
    public static boolean isLoopback(HostPort address) throws UnknownHostException {
        return !address.isWildcard() && InetAddress.getByName(address.host()).isLoopbackAddress();
    }
}
