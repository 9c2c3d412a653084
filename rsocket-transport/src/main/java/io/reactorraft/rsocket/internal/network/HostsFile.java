package io.reactorraft.rsocket.internal.network;

import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.HostsFileEntriesResolver;
import io.netty.resolver.ResolvedAddressTypes;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves names from the hosts file, and reloads the file when a lookup finds the cached copy too old. Netty reads the file only once, so
 * it would never see a member's changed address.
 *
 * <p>Thread-safe. Lookups never wait for the reload, so the first lookup after a change may still return the old address.
 */
final class HostsFile implements HostsFileEntriesResolver {
    private final Supplier<HostsFileEntriesProvider> file;
    private final Executor reader;
    private final LongSupplier nanoTime;
    private final long maxAgeNanos;
    private final AtomicLong readNanos;
    private volatile HostsFileEntriesProvider entries;

    /** Reads the file immediately. Later reloads run on {@code reader}, which must allow blocking. */
    HostsFile(Supplier<HostsFileEntriesProvider> file, Executor reader, LongSupplier nanoTime, Duration maxAge) {
        this.file = file;
        this.reader = reader;
        this.nanoTime = nanoTime;
        this.maxAgeNanos = maxAge.toNanos();
        this.readNanos = new AtomicLong(nanoTime.getAsLong());
        this.entries = file.get();
    }

    @Override
    public @Nullable InetAddress address(String name, ResolvedAddressTypes types) {
        refresh();
        HostsFileEntriesProvider now = entries;
        InetAddress four = first(now.ipv4Entries(), name);
        InetAddress six = first(now.ipv6Entries(), name);
        return switch (types) {
            case IPV4_ONLY -> four;
            case IPV6_ONLY -> six;
            case IPV4_PREFERRED -> four == null ? six : four;
            case IPV6_PREFERRED -> six == null ? four : six;
        };
    }

    private static @Nullable InetAddress first(Map<String, List<InetAddress>> entries, String name) {
        List<InetAddress> found = entries.get(name.toLowerCase(Locale.ENGLISH));
        return found == null || found.isEmpty() ? null : found.get(0);
    }

    private void refresh() {
        long now = nanoTime.getAsLong();
        long before = readNanos.get();
        if (now - before >= maxAgeNanos && readNanos.compareAndSet(before, now)) {
            reader.execute(() -> entries = file.get());
        }
    }
}
