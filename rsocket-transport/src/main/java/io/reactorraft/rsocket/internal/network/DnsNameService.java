package io.reactorraft.rsocket.internal.network;

import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.util.NetUtil;
import io.reactorraft.spi.internal.NameService;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Resolves a name to all its addresses, using the hosts file and then DNS. The JDK's resolver is unsuitable, because it caches results for
 * 30 s and cannot distinguish a name that does not exist from a failing DNS server.
 *
 * <p>If {@code -Djdk.net.hosts.file} is set, only that file is used, as in the JDK. The files are read again for each lookup. IPv6
 * addresses are returned only if the name has no IPv4 address.
 */
public final class DnsNameService implements NameService {

    private final Path resolverFile;
    private final Supplier<HostsFileEntriesProvider> hostsOfMachine;
    private final @Nullable String onlyHostsFile;
    private final DnsQueries queries;
    private final Predicate<InetAddress> isOwn;

    /** The fully qualified names that have resolved before. There is at most one for each name and search domain. */
    private final Set<String> existed = ConcurrentHashMap.newKeySet();

    /** Creates a resolver with this machine's settings. Used by {@link java.util.ServiceLoader}. */
    public DnsNameService() {
        this(
                Path.of("/etc/resolv.conf"),
                () -> HostsFileEntriesProvider.parser().parseSilently(),
                System.getProperty("jdk.net.hosts.file"),
                new DnsQueries(DnsServerAddressStreamProviders::platformDefault),
                DnsNameService::isOfThisMachine);
    }

    DnsNameService(
            Path resolverFile,
            Supplier<HostsFileEntriesProvider> hostsOfMachine,
            @Nullable String onlyHostsFile,
            DnsQueries queries,
            Predicate<InetAddress> isOwn) {
        this.resolverFile = resolverFile;
        this.hostsOfMachine = hostsOfMachine;
        this.onlyHostsFile = onlyHostsFile;
        this.queries = queries;
        this.isOwn = isOwn;
    }

    @Override
    public Mono<List<String>> lookUp(String name) {
        return Mono.fromCallable(() -> inHostsFile(name))
                .flatMap(
                        found -> isWhole(found) ? Mono.just(found) : inDns(name).map(more -> together(found, more)))
                .map(found ->
                        found.stream().map(NetUtil::toAddressString).distinct().toList())
                .subscribeOn(RaftSchedulers.blocking());
    }

    /**
     * Whether the result from the hosts file is complete without DNS. A container whose host name equals the service name finds only its
     * own addresses there, one for each network. Without asking DNS, it would bootstrap a separate group.
     */
    private boolean isWhole(List<InetAddress> inHostsFile) {
        return onlyHostsFile != null
                || (Set.copyOf(inHostsFile).size() > 1 && !inHostsFile.stream().allMatch(isOwn))
                || inHostsFile.stream().anyMatch(InetAddress::isLoopbackAddress);
    }

    /** Merges both results. If DNS lists an address from the hosts file, the file's others are omitted, as peers may not reach them. */
    private static List<InetAddress> together(List<InetAddress> inHostsFile, List<InetAddress> inDns) {
        List<InetAddress> inBoth = inHostsFile.stream().filter(inDns::contains).toList();
        return Stream.concat((inBoth.isEmpty() ? inHostsFile : inBoth).stream(), inDns.stream())
                .toList();
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException unknown) {
            return true; // so that DNS is queried too
        }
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

    /** Tries the search domains in order. The result is empty only if all of them report that the name does not exist. */
    private Mono<List<InetAddress>> inDns(String name) {
        List<Throwable> passedOver = new ArrayList<>();
        return Flux.fromIterable(SearchDomains.read(resolverFile).candidates(name))
                .concatMap(fullName -> addressesOf(fullName, passedOver), 0)
                .next()
                .switchIfEmpty(Mono.defer(() -> passedOver.isEmpty()
                        ? Mono.fromRunnable(queries::returnToFirstServer)
                        : Mono.error(passedOver.get(0))))
                .doOnError(failed -> queries.turnToNextServer())
                .defaultIfEmpty(List.of());
    }

    /**
     * Completes empty if the next search domain should be tried. A domain that returns an error is skipped, unless the name has resolved in
     * that domain before. In that case, the same name in a later domain would be a different service.
     */
    private Mono<List<InetAddress>> addressesOf(String fullName, List<Throwable> passedOver) {
        return queries.addresses(fullName)
                .filter(found -> !found.isEmpty())
                .doOnNext(found -> existed.add(fullName))
                .onErrorResume(
                        error -> error instanceof DnsQueries.ErrorAnswerException && !existed.contains(fullName),
                        error -> Mono.fromRunnable(() -> passedOver.add(error)));
    }

    @Override
    public List<String> spellings(String name) {
        return SearchDomains.read(resolverFile).spellings(name);
    }
}
