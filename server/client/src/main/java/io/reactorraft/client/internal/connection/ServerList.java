package io.reactorraft.client.internal.connection;

import io.reactorraft.spi.internal.HostPort;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Reads the addresses at which servers listen for RSocket clients, as people type them. */
public final class ServerList {

    private ServerList() {}

    /** Also takes several addresses in one text, with commas between them. */
    public static List<HostPort> parse(Collection<String> texts) {
        List<String> typed = texts.stream()
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(text -> text.strip().replaceAll(" *: *", ":"))
                .filter(text -> !text.isEmpty())
                .toList();
        if (typed.isEmpty()) {
            throw new IllegalArgumentException("the client needs the address of at least one server, as HOST:PORT");
        }
        return typed.stream().map(ServerList::address).distinct().toList();
    }

    private static HostPort address(String text) {
        String objection = HostPort.objectionToDialling(text);
        if (objection != null) {
            boolean needsPort = text.contains("://") || !text.contains(":");
            throw new IllegalArgumentException("the address '" + text + "' is not HOST:PORT: " + objection
                    + (needsPort ? ". The port is that of the server's --rsocket-listen" : ""));
        }
        return HostPort.parse(text);
    }
}
