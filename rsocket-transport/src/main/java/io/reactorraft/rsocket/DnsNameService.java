package io.reactorraft.rsocket;

import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.util.NetUtil;
import io.reactorraft.rsocket.internal.network.DnsQueries;
import io.reactorraft.rsocket.internal.network.SearchDomains;
import io.reactorraft.spi.NameService;
import io.reactorraft.spi.RaftSchedulers;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds all addresses of a name in the hosts file, else in DNS. The resolver of the JDK would add its 30 s of cache to the age of each
 * answer, and cannot tell a name that does not exist from a server that fails.
 *
 * <p>With {@code -Djdk.net.hosts.file} only that file counts, as in the JDK. Files are read at each look-up. IPv6 addresses count only if
 * the name has no IPv4 address.
 */
public final class DnsNameService implements NameService {

    private final Path resolverFile;
    private final Supplier<HostsFileEntriesProvider> hostsOfMachine;
    private final @Nullable String onlyHostsFile;
    private final DnsQueries queries;

    /** With the settings of this machine; for {@link java.util.ServiceLoader}. */
    public DnsNameService() {
        this(
                Path.of("/etc/resolv.conf"),
                () -> HostsFileEntriesProvider.parser().parseSilently(),
                System.getProperty("jdk.net.hosts.file"),
                new DnsQueries(DnsServerAddressStreamProviders::platformDefault));
    }

    DnsNameService(
            Path resolverFile,
            Supplier<HostsFileEntriesProvider> hostsOfMachine,
            @Nullable String onlyHostsFile,
            DnsQueries queries) {
        this.resolverFile = resolverFile;
        this.hostsOfMachine = hostsOfMachine;
        this.onlyHostsFile = onlyHostsFile;
        this.queries = queries;
    }

    @Override
    public Mono<List<String>> lookUp(String name) {
        return Mono.fromCallable(() -> inHostsFile(name))
                .flatMap(found -> isWhole(found)
                        ? Mono.just(found)
                        : inDns(name)
                                .map(more -> Stream.concat(found.stream(), more.stream())
                                        .toList()))
                .map(found ->
                        found.stream().map(NetUtil::toAddressString).distinct().toList())
                .subscribeOn(RaftSchedulers.blocking());
    }

    /** A container whose host name is the service's name finds only itself in its hosts file, and would bootstrap a group of its own. */
    private boolean isWhole(List<InetAddress> inHostsFile) {
        return onlyHostsFile != null
                || inHostsFile.size() > 1
                || inHostsFile.stream().anyMatch(InetAddress::isLoopbackAddress);
    }

    private List<InetAddress> inHostsFile(String name) throws IOException {
        HostsFileEntriesProvider hosts;
        if (onlyHostsFile == null) {
            hosts = hostsOfMachine.get();
        } else if (new File(onlyHostsFile).isFile()) {
            hosts = HostsFileEntriesProvider.parser().parse(new File(onlyHostsFile));
        } else {
            throw new FileNotFoundException("jdk.net.hosts.file names " + onlyHostsFile + ", which is no file");
        }
        String host = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        return hosts.ipv4Entries().getOrDefault(host, hosts.ipv6Entries().getOrDefault(host, List.of()));
    }

    private Mono<List<InetAddress>> inDns(String name) {
        return Flux.fromIterable(SearchDomains.read(resolverFile).candidates(name))
                .concatMap(queries::addresses, 0)
                .filter(found -> !found.isEmpty())
                .next()
                .switchIfEmpty(Mono.fromRunnable(queries::returnToFirstServer))
                .defaultIfEmpty(List.of());
    }

    @Override
    public List<String> spellings(String name) {
        return SearchDomains.read(resolverFile).spellings(name);
    }
}
