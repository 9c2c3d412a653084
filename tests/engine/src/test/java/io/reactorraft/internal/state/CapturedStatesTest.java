package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class CapturedStatesTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final List<String> released = new ArrayList<>();

    @Test
    void aCancelBeforeTheFirstBufferReleasesEachCapture() {
        Flux<ByteBuffer> content = CapturedStates.content(Flux.never(), List.of(capture("part")), capture("machine"));

        StepVerifier.create(content).thenCancel().verify(SOON);

        assertThat(released).containsExactly("part", "machine");
    }

    @Test
    void aPartThatFailsReleasesTheCapturesAfterItAndNoneTwice() {
        Flux<ByteBuffer> broken = Flux.error(new IllegalStateException("broken"));
        Flux<ByteBuffer> content =
                CapturedStates.content(Flux.empty(), List.of(capture("part"), broken), capture("machine"));

        StepVerifier.create(content).expectNextCount(1).expectError().verify(SOON);

        assertThat(released).containsExactly("part", "machine");
    }

    private Flux<ByteBuffer> capture(String name) {
        return Flux.using(() -> name, held -> Flux.just(ByteBuffer.allocate(1)), released::add);
    }
}
