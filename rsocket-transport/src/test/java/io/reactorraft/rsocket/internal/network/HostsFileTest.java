package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.ResolvedAddressTypes;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsFileTest {
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private final AtomicLong nanoTime = new AtomicLong();

    @TempDir
    private Path directory;

    @Tag("campaign")
    @Test
    void aNameHasItsNewAddressOnceTheFileIsOldEnoughToBeReadAgain() throws IOException {
        Path file = directory.resolve("hosts");
        Files.writeString(file, "127.0.0.13 c.test\n");
        HostsFile hosts = new HostsFile(
                () -> HostsFileEntriesProvider.parser().parseSilently(file.toFile()),
                Runnable::run,
                nanoTime::get,
                MAX_AGE);
        assertThat(address(hosts, "C.test", ResolvedAddressTypes.IPV4_ONLY)).isEqualTo("127.0.0.13");

        Files.writeString(file, "127.0.0.23 c.test\n::1 c.test\n");
        assertThat(address(hosts, "c.test", ResolvedAddressTypes.IPV4_ONLY)).isEqualTo("127.0.0.13");
        nanoTime.addAndGet(MAX_AGE.toNanos());
        assertThat(address(hosts, "c.test", ResolvedAddressTypes.IPV4_PREFERRED))
                .isEqualTo("127.0.0.23");
        assertThat(address(hosts, "c.test", ResolvedAddressTypes.IPV6_PREFERRED))
                .isEqualTo("0:0:0:0:0:0:0:1");

        Files.writeString(file, "");
        nanoTime.addAndGet(MAX_AGE.toNanos());
        assertThat(address(hosts, "c.test", ResolvedAddressTypes.IPV6_ONLY)).isNull();
    }

    private static @Nullable String address(HostsFile hosts, String name, ResolvedAddressTypes types) {
        InetAddress found = hosts.address(name, types);
        return found == null ? null : found.getHostAddress();
    }
}
