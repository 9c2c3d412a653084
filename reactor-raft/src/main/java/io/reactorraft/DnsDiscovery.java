package io.reactorraft;

import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.NameService;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** Discovers instances by resolving one DNS name. All instances listen on the same port. */
record DnsDiscovery(NameService names, String name, int port, List<String> serviceNames) implements Discovery {

    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})*+\\.?");
    private static final int MAX_NAME_LENGTH = 253;

    static Discovery of(NameService names, String typed, int port) {
        String name = typed.strip().toLowerCase(Locale.ROOT);
        if (name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "discovery needs one DNS name without a scheme or a port, for instance orders-raft; got '" + typed
                            + "'");
        }
        if (port < 1 || port > HostPort.MAX_PORT) {
            throw new IllegalArgumentException("the port of discovery is 1 to 65535, got " + port);
        }
        return new DnsDiscovery(names, name, port, names.spellings(name));
    }

    @Override
    public Mono<Set<String>> addresses() {
        return names.lookUp(name)
                .map(hosts -> hosts.stream()
                        .map(host -> new HostPort(host, port).toString())
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Override
    public String toString() {
        return "the DNS name " + serviceNames.get(0);
    }
}
