package io.reactorraft.rsocket.internal.network;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.util.concurrent.Future;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.netty.resources.LoopResources;

/**
 * Queries DNS for all addresses of a fully qualified name. It sends individual queries, because Netty's own resolution accepts a truncated
 * response if TCP fails, and does not report which search domain failed.
 *
 * <p>Thread-safe. One thread, {@code raft-dns}, serves all queries of the process.
 */
public final class DnsQueries {

    private static final long TIMEOUT_MILLIS = 1_500;
    private static final LoopResources THREAD = LoopResources.create("raft-dns", 1, true);

    private final Supplier<DnsServerAddressStreamProvider> servers;
    private final AtomicInteger failures = new AtomicInteger();

    /** Creates a client of the DNS servers that {@code servers} supplies. The supplier may block. */
    public DnsQueries(Supplier<DnsServerAddressStreamProvider> servers) {
        this.servers = servers;
    }

    /** Emits the addresses of the name, or an empty list if it has none. */
    public Mono<List<InetAddress>> addresses(String name) {
        return Mono.using(
                        this::resolver,
                        resolver -> {
                            InetSocketAddress server = server(name);
                            return query(resolver, server, name, DnsRecordType.A)
                                    .flatMap(found -> found.isEmpty()
                                            ? query(resolver, server, name, DnsRecordType.AAAA)
                                            : Mono.just(found));
                        },
                        DnsNameResolver::close)
                .subscribeOn(RaftSchedulers.blocking());
    }

    /** Switches to the next DNS server after a failed lookup. */
    public void turnToNextServer() {
        failures.incrementAndGet();
    }

    /** Returns to the first DNS server if a name is not found. A fallback may be public: it never fails, but knows no internal names. */
    public void returnToFirstServer() {
        failures.set(0);
    }

    private InetSocketAddress server(String name) {
        DnsServerAddressStream stream = servers.get().nameServerAddressStream(name);
        List<InetSocketAddress> all = new ArrayList<>();
        for (int left = stream.size(); left > 0; left--) {
            all.add(stream.next());
        }
        return all.get(Math.floorMod(failures.get(), all.size()));
    }

    /** Creates a resolver for each lookup, because the name service has no close method that could release a shared one. */
    private DnsNameResolver resolver() {
        return new DnsNameResolverBuilder(THREAD.onServer(false).next())
                .datagramChannelType(NioDatagramChannel.class)
                .socketChannelType(NioSocketChannel.class)
                .nameServerProvider(servers.get())
                .queryTimeoutMillis(TIMEOUT_MILLIS)
                .build();
    }

    private static Mono<List<InetAddress>> query(
            DnsNameResolver resolver, InetSocketAddress server, String name, DnsRecordType type) {
        String asked = "the DNS server " + server.getHostString() + ", asked for " + name + ", ";
        return Mono.create(sink -> {
            Future<AddressedEnvelope<DnsResponse, InetSocketAddress>> answer =
                    resolver.query(server, new DefaultDnsQuestion(name + ".", type));
            var _ = answer.addListener(done -> {
                if (done.isSuccess()) {
                    take(answer.getNow(), type, asked, sink);
                } else {
                    sink.error(new IOException(asked + "does not answer", done.cause()));
                }
            });
        });
    }

    private static void take(
            AddressedEnvelope<DnsResponse, InetSocketAddress> answer,
            DnsRecordType type,
            String asked,
            MonoSink<List<InetAddress>> sink) {
        try {
            sink.success(addressesIn(answer.content(), type, asked));
        } catch (IOException unusable) {
            sink.error(unusable);
        } finally {
            answer.release();
        }
    }

    private static List<InetAddress> addressesIn(DnsResponse response, DnsRecordType type, String asked)
            throws IOException {
        if (!response.code().equals(DnsResponseCode.NOERROR) && !response.code().equals(DnsResponseCode.NXDOMAIN)) {
            throw new ErrorAnswerException(asked + "answers " + response.code());
        }
        if (response.isTruncated()) {
            throw new IOException(asked + "has more addresses than fit into UDP, and does not answer by TCP");
        }
        List<InetAddress> addresses = new ArrayList<>();
        for (int place = 0; place < response.count(DnsSection.ANSWER); place++) {
            DnsRecord record = response.recordAt(DnsSection.ANSWER, place);
            if (record.type().equals(type) && record instanceof DnsRawRecord raw) {
                addresses.add(InetAddress.getByAddress(ByteBufUtil.getBytes(raw.content())));
            }
        }
        return addresses;
    }

    /** The DNS server responded with an error code, such as SERVFAIL. */
    public static final class ErrorAnswerException extends IOException {
        private static final long serialVersionUID = 1;

        ErrorAnswerException(String message) {
            super(message);
        }
    }
}
