package io.reactorraft.server.text;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and a port, written {@code host:port}, or {@code [::1]:port} where the host is an IPv6 address.
 *
 * @param host a name or an address, without brackets
 * @param port 0 to 65535; 0 asks the system for a free one
 */
public record HostPort(String host, int port) {

    public static final int MAX_PORT = 65_535;

    /** Characters that no host has, and that stand where something was not filled in or does not belong. */
    private static final Pattern STRAY = Pattern.compile("[\\s\"'${}<>@/\\\\]");

    /** Reads {@code host:port}; an {@link IllegalArgumentException} shows what cannot be read. */
    public static HostPort parse(String text) {
        String plain = SettingText.plain(text).replaceAll(" *: *", ":");
        if (plain.contains("://")) {
            throw SettingText.refused(
                    text, "is not HOST:PORT: leave out " + plain.substring(0, plain.indexOf("://") + 3));
        }
        int colon = plain.lastIndexOf(':');
        String host = colon < 0 ? "" : plain.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw SettingText.refused(text, "is not HOST:PORT; an IPv6 address is written in brackets, [::1]:8001");
        }
        int port = port(plain.substring(colon + 1));
        if (host.isBlank() || port < 0) {
            throw SettingText.refused(text, "is not HOST:PORT with a port of 0 to 65535");
        }
        Matcher stray = STRAY.matcher(host);
        if (stray.find()) {
            throw SettingText.refused(
                    text,
                    "is not HOST:PORT: no host has '" + stray.group() + "' in its name"
                            + (host.contains("${") ? ", and nothing was filled in for ${...}" : ""));
        }
        return new HostPort(host, port);
    }

    /** The number, or -1 where it is no port. */
    private static int port(String text) {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : -1;
        return port <= MAX_PORT ? port : -1;
    }

    public HostPort withPort(int newPort) {
        return new HostPort(host, newPort);
    }

    /** Whether it stands for all addresses of this machine, so that nobody can be told to connect to it. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::") || host.equals("*");
    }

    /** Whether it has no port yet, or no host that others could connect to. */
    public boolean isUnreachable() {
        return port == 0 || isWildcard();
    }

    /** Whether only this machine can reach it. Resolves names, so it may block: not for reactive threads. */
    public boolean isLoopback() throws UnknownHostException {
        return !isWildcard() && InetAddress.getByName(host).isLoopbackAddress();
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
