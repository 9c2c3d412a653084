package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** A server stops while its clients leave: nothing of that may reach whoever stops it. */
@Tag("slow")
class EndingStreamsTest {

    @Test
    void clientsThatLeaveDoNotKeepTheServerFromStopping() {
        for (int round = 0; round < 20; round++) {
            HttpFixture http = new HttpFixture().running();
            List<Disposable> clients = new ArrayList<>();
            Sinks.Many<String> heard = Sinks.many().unicast().onBackpressureBuffer();
            for (int i = 0; i < 10; i++) {
                clients.add(http.client()
                        .get()
                        .uri("/v1/leadership")
                        .responseContent()
                        .asString(StandardCharsets.UTF_8)
                        .filter(text -> text.contains("data:"))
                        .subscribe(
                                text -> heard.emitNext(text, Sinks.EmitFailureHandler.busyLooping(HttpFixture.SOON)),
                                gone -> {}));
            }
            StepVerifier.create(heard.asFlux().take(10))
                    .expectNextCount(10)
                    .expectComplete()
                    .verify(HttpFixture.SOON);
            clients.forEach(Disposable::dispose);
            assertThatCode(http::close).doesNotThrowAnyException();
        }
    }
}
