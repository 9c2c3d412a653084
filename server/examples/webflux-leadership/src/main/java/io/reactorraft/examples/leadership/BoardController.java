package io.reactorraft.examples.leadership;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Profile;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ServerWebInputException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A message that is posted to any instance appears in the browsers of all. */
@Profile("!client")
@CrossOrigin // a page goes on at another instance. Behind a load balancer, leave this out
@RestController
class BoardController {
    /** A comment opens a quiet stream for the browser, and keeps it open through proxies. */
    private static final Flux<ServerSentEvent<List<String>>> HEARTBEATS = Flux.interval(
                    Duration.ZERO, Duration.ofSeconds(15))
            .onBackpressureDrop()
            .map(beat ->
                    ServerSentEvent.<List<String>>builder().comment("alive").build());

    private final RaftNode<?, ?> node;
    private final RaftPart<Board, String, Long> board;

    BoardController(RaftNode<?, ?> node) {
        this.node = node;
        this.board = node.part(Board.class);
    }

    @GetMapping(path = "/", produces = MediaType.TEXT_HTML_VALUE)
    Resource page() {
        return new ClassPathResource("board.html");
    }

    /** The URLs at which a page can go on. */
    @GetMapping("/board/instances")
    List<String> instances() {
        return node.membership().members().stream()
                .map(member -> member.tags().get("http"))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Answers with the position of the message. */
    @PostMapping(path = "/board", consumes = MediaType.TEXT_PLAIN_VALUE)
    Mono<String> post(@RequestBody String text) {
        return board.proposeAt(text).map(written -> written.position().toString());
    }

    /**
     * The messages after a position. Without a position, and after a gap, the whole board comes first. A browser sends the header by itself
     * when it connects to the same URL again. For another URL a page needs the parameter.
     */
    @GetMapping(path = "/board/events", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<ServerSentEvent<List<String>>> events(
            @RequestHeader(name = "Last-Event-ID", required = false) @Nullable String header,
            @RequestParam(name = "after", required = false) @Nullable String parameter) {
        String last = header == null ? parameter : header;
        Flux<ServerSentEvent<List<String>>> anew = board.readAt(Board::messages)
                .flatMapMany(
                        now -> after(now.position()).startWith(Mono.just(event("board", now.position(), now.value()))));
        return (last == null ? anew : after(position(last)).onErrorResume(GapException.class, gap -> anew))
                .mergeWith(HEARTBEATS)
                // The browser then connects again, with the id of its last event.
                .onErrorComplete(error -> error instanceof RaftException || error instanceof GapException);
    }

    private Flux<ServerSentEvent<List<String>>> after(Position position) {
        return board.committed(position)
                .map(next -> event("message", position.at(next.index()), List.of(next.command())));
    }

    /** The messages go as JSON, which keeps their line breaks and spaces. */
    private static ServerSentEvent<List<String>> event(String name, Position id, List<String> messages) {
        return ServerSentEvent.builder(messages).event(name).id(id.toString()).build();
    }

    private static Position position(String text) {
        try {
            return Position.parse(text);
        } catch (IllegalArgumentException bad) {
            throw new ServerWebInputException("Last-Event-ID, or the parameter 'after': " + bad.getMessage());
        }
    }
}
