package io.reactorraft.client.internal.connection;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The address at which a server listens for RSocket clients.
 *
 * @param host a name or an address, without brackets
 */
public record ServerAddress(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final Pattern FORM = Pattern.compile("(?:\\[([0-9a-fA-F:.]+(?:%\\w+)?)]|([\\w.-]+)) *: *(\\d{1,5})");

    /** Also takes several addresses in one text, with commas between them. */
    public static List<ServerAddress> parseAll(Collection<String> texts) {
        List<ServerAddress> all = texts.stream()
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(text -> text.replaceAll("\\p{Cf}", "").replaceAll("\\p{Z}", " "))
                .filter(text -> !text.isBlank())
                .map(ServerAddress::parse)
                .distinct()
                .toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("the client needs the address of at least one server, as HOST:PORT");
        }
        return all;
    }

    public static ServerAddress parse(String text) {
        String plain = text.strip();
        Matcher form = FORM.matcher(plain);
        if (!form.matches()) {
            throw new IllegalArgumentException("the address '" + plain + "' is not HOST:PORT" + advice(plain));
        }
        int port = Integer.parseInt(form.group(3));
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("the address '" + plain + "' needs a port of 1 to " + MAX_PORT);
        }
        return new ServerAddress(Objects.requireNonNullElse(form.group(1), form.group(2)), port);
    }

    private static String advice(String text) {
        if (text.contains("://")) {
            return ": leave out " + text.substring(0, text.indexOf("://") + 3)
                    + ", and give the port of the server's --rsocket-listen";
        }
        if (text.contains("${")) {
            return ": nothing was filled in for ${...}";
        }
        if (text.matches("[\\w.-]+")) {
            return ": add the port of the server's --rsocket-listen";
        }
        return text.matches("[0-9a-fA-F]*(:[0-9a-fA-F]*){2,}")
                ? ": an IPv6 address is written in brackets, [::1]:9001"
                : "";
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
