package io.reactorraft.spi.internal;

import java.net.URI;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address of the form {@code host:port}, or {@code [::1]:port} for IPv6. This type is internal and may change in any
 * release. It is public only because all modules use it to parse addresses.
 *
 * <p>Use {@link #parse} and {@link #objectionTo} for user input, and {@link #split} for addresses from a log or a peer.
 * No method performs a DNS lookup.
 *
 * @param host a host name or an IP address, without brackets
 * @param port a port from 0 to 65535. With 0, a listener uses a free port
 */
public record HostPort(String host, int port) {

    public static final int MAX_PORT = 65_535;

    private static final String PORTS = "give a port of 1 to " + MAX_PORT;
    private static final String BRACKETS = "an IPv6 address is written in brackets, as in [::1]:7001";

    /** The characters of a host name. Hosts files and Docker Compose allow more characters than DNS does. */
    private static final String OF_A_NAME = "\\p{L}\\p{M}\\p{N}._+~\\-";

    private static final Pattern NOT_OF_A_NAME = Pattern.compile("[^" + OF_A_NAME + "]");
    private static final Pattern NOT_OF_AN_ADDRESS = Pattern.compile("[^" + OF_A_NAME + ":%*\\[\\]]");
    private static final Pattern IPV6 = Pattern.compile("([0-9a-fA-F:.]+)(?:%[" + OF_A_NAME + "]+)?");
    private static final Pattern DIGITS = Pattern.compile("[0-9]+");
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern OCTET = Pattern.compile("0*(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])");

    /** Parses user input, or throws an {@link IllegalArgumentException} with the reason. IPv6 requires brackets. */
    public static HostPort parse(String text) {
        String objection = objectionTo(text);
        if (objection != null || (!text.startsWith("[") && hostOf(text).contains(":"))) {
            throw refused(text, objection == null ? BRACKETS : objection);
        }
        return split(text);
    }

    /**
     * Parses any text that has a port after its last colon, or throws like {@link #parse}. The accepted input must
     * never change: earlier releases may have stored any such address, and they fail on any other address in a log.
     */
    public static HostPort split(String text) {
        int port = portOf(text);
        if (port < 0 || text.lastIndexOf(':') == 0) {
            throw refused(text, objectionTo(text));
        }
        return new HostPort(hostOf(text), port);
    }

    /**
     * Returns why the address can never be valid for a socket, or null if it may be valid. Unlike {@link #parse},
     * accepts {@code ::1:7001}, which has always worked as a node's address.
     */
    public static @Nullable String objectionTo(String text) {
        if (text.contains("${")) {
            return "nothing was filled in for ${...}";
        }
        if (text.contains("://")) {
            return "leave out " + text.substring(0, text.indexOf("://") + 3) + ", since an address has no scheme";
        }
        Matcher stray = NOT_OF_AN_ADDRESS.matcher(text);
        if (stray.find()) {
            return objectionToCharacter(stray.group().codePointAt(0));
        }
        int colon = text.lastIndexOf(':');
        if (text.indexOf(':') < colon && !text.startsWith("[") && !isIpv6(hostOf(text))) {
            return isIpv6(text) ? BRACKETS : "it has more than one ':', and is no IPv6 address";
        }
        if (colon < 0 || colon == text.length() - 1 || text.endsWith("]")) {
            return text.matches("[0-9]*:?") ? "it needs both a host and a port" : "add the port";
        }
        return portOf(text) < 0
                ? "'" + text.substring(colon + 1) + "' is no port: " + PORTS
                : objectionToHost(hostOf(text));
    }

    /** Like {@link #objectionTo}, for an address to connect to. */
    public static @Nullable String objectionToDialling(String text) {
        String objection = objectionTo(text);
        return objection == null && portOf(text) == 0 ? "nobody can connect to port 0: " + PORTS : objection;
    }

    private static @Nullable String objectionToHost(String host) {
        if (host.isEmpty()) {
            return "add the host";
        }
        if (host.contains(":") && !host.contains("[")) {
            return isIpv6(host) ? null : "'" + host + "' is no IPv6 address";
        }
        Matcher stray = NOT_OF_A_NAME.matcher(host);
        if (stray.find() && !host.equals("*")) {
            return host.contains(":")
                    ? BRACKETS
                    : objectionToCharacter(stray.group().codePointAt(0));
        }
        if (host.startsWith(".") || host.contains("..")) {
            return "a name is missing before a dot";
        }
        // An IPv4 address may have fewer than four numbers, as in the short form 127.1.
        List<String> parts = List.of(host.split("\\.", -1));
        boolean isNumeric = parts.size() >= 4
                && parts.stream().allMatch(part -> DIGITS.matcher(part).matches());
        return isNumeric && (parts.size() > 4 || !parts.stream().allMatch(OCTET.asMatchPredicate()))
                ? "an IPv4 address has four numbers of 0 to 255"
                : null;
    }

    private static String objectionToCharacter(int character) {
        return switch (character) {
            case '/' -> "it has a '/': leave out any path";
            case '@' -> "it has an '@': leave out any user";
            case ' ' -> "it has a space";
            default ->
                character > ' ' && character <= '~'
                        ? "no host or port has '" + (char) character + "'"
                        : "it has the character U+%04X, %s".formatted(character, Character.getName(character));
        };
    }

    private static String hostOf(String text) {
        String host = text.substring(0, Math.max(0, text.lastIndexOf(':')));
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns the port after the last colon, or -1 if there is no valid port. */
    private static int portOf(String text) {
        int colon = text.lastIndexOf(':');
        String digits = text.substring(colon + 1);
        int port = colon >= 0 && PORT.matcher(digits).matches() ? Integer.parseInt(digits) : -1;
        return port <= MAX_PORT ? port : -1;
    }

    /** Whether the text is an IPv6 address. Uses {@link URI}, because {@code InetAddress} rejects another machine's zone, such as %eth1. */
    private static boolean isIpv6(String host) {
        Matcher form = IPV6.matcher(host);
        try {
            return form.matches() && URI.create("//[" + form.group(1) + "]").getHost() != null;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private static IllegalArgumentException refused(String text, @Nullable String objection) {
        return new IllegalArgumentException("'" + text + "' is not HOST:PORT: " + objection);
    }

    public HostPort withPort(int newPort) {
        return new HostPort(host, newPort);
    }

    /** Returns whether this is a wildcard address, which can be bound but cannot be advertised to peers. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::") || host.equals("*");
    }

    /** Returns whether peers cannot connect to this address, because it has no port yet or no usable host. */
    public boolean isUnreachable() {
        return port == 0 || isWildcard();
    }

    @Override
    public String toString() {
        return (host.contains(":") && isIpv6(host) ? "[" + host + "]" : host) + ":" + port;
    }
}
