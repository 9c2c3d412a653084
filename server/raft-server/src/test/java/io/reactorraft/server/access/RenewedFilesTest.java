package io.reactorraft.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslContext;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RenewedFilesTest {

    @Test
    void anExpiredCertificateNeverReplacesAValidOne(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        Reloaded<SslContext> contexts = new Reloaded<>(new ServerTls.Files(authority.issue("n1", "localhost")));
        SslContext valid = contexts.first().block(Duration.ofMinutes(1));

        authority.expired("n1", "localhost");
        contexts.look();
        assertThat(contexts.now()).isSameAs(valid);

        authority.issue("n1", "localhost");
        contexts.look();
        assertThat(contexts.now()).isNotSameAs(valid);
    }
}
