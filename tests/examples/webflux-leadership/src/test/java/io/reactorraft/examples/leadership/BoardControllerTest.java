package io.reactorraft.examples.leadership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.test.AutoConfigureTestRaft;
import io.reactorraft.testkit.TestRaft;
import io.reactorraft.testkit.internal.fixtures.NothingBlocks;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.http.MediaType;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.test.StepVerifier;

/** The board's routes in one process. No thread that must not block does. */
@Tag("slow")
@Order(1)
@ExtendWith(NothingBlocks.class)
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = "reactor-raft.jobs.memory=false",
        classes = {BoardController.class, BoardInTestRaft.class})
@EnableAutoConfiguration
@AutoConfigureTestRaft
class BoardControllerTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @Autowired
    private TestRaft raft;

    private WebClient http;
    private BoardClient board;

    @BeforeEach
    void client(@Value("${local.server.port}") int port) {
        http = WebClient.create("http://localhost:" + port);
        board = new BoardClient(http);
    }

    @Test
    void theBoardComesFirstAndThenEachMessageThatWasNotRejected() {
        post("earlier");
        String[] position = new String[1];
        BoardClient.Event[] received = new BoardClient.Event[1];
        board.events(null)
                .as(StepVerifier::create)
                .assertNext(
                        whole -> assertThat(whole.text()).startsWith("reset [").endsWith("earlier]"))
                .then(() -> {
                    assertThat(answer(board.posting(" "))).startsWith("409 ").contains("1 to 280 characters");
                    assertThat(answer(board.posting("x".repeat(Board.MAX_CHARACTERS + 1))))
                            .startsWith("409 ");
                    raft.moveLeadershipTo("n2");
                    position[0] = post(" two\n\nid: lines ü");
                })
                .consumeNextWith(next -> received[0] = next)
                .thenCancel()
                .verify(SOON);

        // The event may arrive before the answer to its post, so the two are compared at the end.
        assertThat(received[0]).isEqualTo(new BoardClient.Event(position[0], "next [ two\n\nid: lines ü]"));
    }

    @Test
    void aStreamContinuesAfterTheLastEventId() {
        String seen = post("seen");
        post("missed");
        post("missed, too");
        assertThat(board.events(seen)
                        .take(2)
                        .map(BoardClient.Event::text)
                        .collectList()
                        .block(SOON))
                .containsExactly("next [missed]", "next [missed, too]");
    }

    @Test
    void aGapBringsTheWholeBoard() {
        post("latest");
        assertThat(requireNonNull(board.events("0123456789abcdef-1").blockFirst(SOON))
                        .text())
                .startsWith("reset [")
                .endsWith("latest]");
    }

    @Test
    void textThatIsNoPositionIsRefused() {
        assertThat(answer(events("").header("Last-Event-ID", "17")))
                .startsWith("400 ")
                .contains("Last-Event-ID", "'17' is no position");
        assertThat(answer(events("?after=yesterday"))).startsWith("400 ").contains("'yesterday' is no position");
    }

    /** After any other status a browser would give up for good. */
    @Test
    void withoutALeaderTheStreamSaysSoAndEndsInOrder() {
        raft.loseLeadership();
        assertThat(answer(events("")))
                .startsWith("200 ")
                .contains("\"noMajority\":true")
                .doesNotContain("event:");
    }

    private WebClient.RequestHeadersSpec<?> events(String query) {
        return http.get().uri("/board/events" + query).accept(MediaType.TEXT_EVENT_STREAM);
    }

    private String post(String text) {
        return requireNonNull(board.post(text).block(SOON));
    }

    /** Status and body. */
    private static String answer(WebClient.RequestHeadersSpec<?> request) {
        return String.valueOf(request.exchangeToMono(response -> response.bodyToMono(String.class)
                        .defaultIfEmpty("")
                        .map(body -> response.statusCode().value() + " " + body))
                .block(SOON));
    }
}
