package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.spring.boot.RaftLockProvider;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.Tag;
import org.springframework.context.support.GenericApplicationContext;

/** ShedLock's own tests of a lock provider, through the client. The starter's {@code ShedLockTest} runs them embedded. */
@Tag("slow")
class ShedLockClientTest extends AbstractExtensibleLockProviderIntegrationTest {
    private static final Form FORM = Clients.shared();
    private static final RaftLockProvider PROVIDER = provider();

    private static RaftLockProvider provider() {
        GenericApplicationContext context = new GenericApplicationContext();
        context.getBeanFactory().registerSingleton("coordination", FORM.one());
        context.refresh();
        return new RaftLockProvider(context);
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return PROVIDER;
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(lasting(name)).isEmpty();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(lasting(name)).isPresent();
    }

    /** The end of the lock, as another instance reads it. */
    private static Optional<Instant> lasting(String name) {
        return FORM.two()
                .map("shedlock", Codec.bytes())
                .get(name)
                .map(entry -> ByteBuffer.wrap(entry.value()))
                .map(bytes -> Instant.ofEpochSecond(bytes.getLong(), bytes.getLong()))
                .blockOptional(Form.PATIENCE)
                .filter(until -> until.isAfter(ClockProvider.now()));
    }
}
