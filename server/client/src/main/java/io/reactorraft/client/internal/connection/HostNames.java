package io.reactorraft.client.internal.connection;

import io.netty.util.NetUtil;
import io.reactorraft.rsocket.internal.network.DnsNameService;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.NameService;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Resolves host names. Java knows every source of names that the system has, but keeps an answer for 30 s. DNS shows at
 * once where a pod is.
 */
public record HostNames(Source java, Source dns) {

    private static final Duration DNS_TIMEOUT = Duration.ofSeconds(2);

    /** Gives the addresses of a host. */
    public interface Source {
        Mono<List<String>> lookUp(String host);
    }

    static HostNames ofThisMachine() {
        Mono<NameService> dns = Mono.<NameService>fromSupplier(DnsNameService::new)
                .subscribeOn(RaftSchedulers.blocking())
                .cache();
        return new HostNames(HostNames::askJava, host -> dns.flatMap(service -> service.lookUp(host)));
    }

    private static Mono<List<String>> askJava(String host) {
        return Mono.fromCallable(() -> Stream.of(InetAddress.getAllByName(host))
                        .map(InetAddress::getHostAddress)
                        .toList())
                .subscribeOn(RaftSchedulers.blocking());
    }

    Flux<InetSocketAddress> resolve(HostPort address) {
        return targets(java, address)
                .onErrorMap(error -> Failure.unreachable("the host cannot be looked up: " + error.getMessage()));
    }

    /** As {@link Network#moved}. A failure of DNS is not told, since {@link #resolve} decides whether the name is known. */
    public Flux<InetSocketAddress> moved(HostPort address) {
        if (NetUtil.isValidIpV4Address(address.host()) || NetUtil.isValidIpV6Address(address.host())) {
            return Flux.empty();
        }
        return resolve(address)
                .onErrorComplete()
                .collectList()
                .flatMapMany(cached -> targets(dns, address).filter(target -> !cached.contains(target)))
                .timeout(DNS_TIMEOUT, RaftSchedulers.timers())
                .onErrorComplete();
    }

    private static Flux<InetSocketAddress> targets(Source names, HostPort address) {
        return names.lookUp(address.host())
                .flatMapIterable(all -> all)
                .map(literal -> new InetSocketAddress(literal, address.port()));
    }
}
