package io.reactorraft.client.internal.connection;

import io.reactorraft.spi.HostPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the addresses at which servers listen for RSocket clients, as people type them. */
public final class ServerList {
    private static final Logger LOG = LoggerFactory.getLogger(ServerList.class);

    private ServerList() {}

    /** Also takes several addresses in one text, with commas between them. */
    public static List<HostPort> parse(Collection<String> texts) {
        List<String> typed = texts.stream()
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(text -> text.replaceAll("\\p{Cf}", "").replaceAll("\\p{Z}", " "))
                .map(text -> text.strip().replaceAll(" *: *", ":"))
                .filter(text -> !text.isEmpty())
                .toList();
        if (typed.isEmpty()) {
            throw new IllegalArgumentException("the client needs the address of at least one server, as HOST:PORT");
        }
        boolean anyMayWork = typed.stream().anyMatch(text -> HostPort.objectionToDialling(text) == null);
        List<HostPort> all = new ArrayList<>();
        for (String text : typed) {
            String objection = HostPort.objectionToDialling(text);
            if (objection == null) {
                all.add(HostPort.parse(text));
            } else if (anyMayWork && hasMistypedHost(text)) {
                // Releases up to 0.6 accepted a host such as 10.0.0.256, and used the other servers.
                LOG.warn("The client leaves out '{}', an address that can never work: {}", text, objection);
            } else {
                boolean needsPort = text.contains("://") || !text.contains(":");
                throw new IllegalArgumentException("the address '" + text + "' is not HOST:PORT: " + objection
                        + (needsPort ? ". The port is that of the server's --rsocket-listen" : ""));
            }
        }
        return all.stream().distinct().toList();
    }

    /** Whether the host has only characters of a host, and the address would do with another host. */
    private static boolean hasMistypedHost(String text) {
        return HostPort.objectionToDialling(text.replaceFirst("^([\\w.-]+|\\[[0-9a-fA-F:.]+]):", "host:")) == null;
    }
}
