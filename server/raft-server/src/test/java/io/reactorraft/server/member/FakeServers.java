package io.reactorraft.server.member;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Servers around a {@link FakeNode}, for tests in other packages. */
public final class FakeServers {

    private FakeServers() {}

    /** A server on a free port whose node applies to its own store, by the real clock; not yet started. */
    public static Server whole() {
        return whole(SecurityFiles.NONE);
    }

    /** The same behind these files. */
    public static Server whole(SecurityFiles security) {
        return new Server(config(security), "1.2.3", (ignored, tags, store, locks, metrics) -> {
            FakeNode node = new FakeNode(store, locks);
            node.time(Instant.now());
            return node;
        });
    }

    /** A server on a free port, not yet started. */
    public static Server around(FakeNode node) {
        return new Server(config(SecurityFiles.NONE), "1.2.3", (ignored, tags, store, locks, metrics) -> node);
    }

    static ServerConfig config(SecurityFiles security) {
        return new ServerConfig(
                "n1",
                Path.of("unused"),
                "test",
                HostPort.parse("127.0.0.1:7001"),
                null,
                HostPort.parse("127.0.0.1:0"),
                null,
                List.of(Member.voter("n1", "127.0.0.1:7001")),
                ServerConfig.Timing.DEFAULTS,
                new ServerConfig.Ports(null, null, null, Set.of(), security),
                ServerConfig.Snapshots.DEFAULTS,
                ServerConfig.Sync.BATCH,
                ServerConfig.Join.NONE,
                null,
                0,
                true);
    }
}
