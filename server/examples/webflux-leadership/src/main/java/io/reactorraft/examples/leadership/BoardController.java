package io.reactorraft.examples.leadership;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.spring.web.RaftEvents;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Update;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.context.annotation.Profile;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A message that is posted to any instance appears in the browsers of all. */
@Profile("!client")
@CrossOrigin // a page continues at another instance. Behind a load balancer, leave this out
@RestController
class BoardController {
    private final RaftNode<?, ?> node;
    private final RaftPart<Board, String, Integer> board;
    private final Flux<Cluster> cluster;

    BoardController(RaftNode<?, ?> node) {
        this.node = node;
        this.board = node.part(Board.class);
        // All pages share it, so a new page learns at once that a leader is overdue. A slow page delays no other.
        this.cluster = Flux.defer(() -> Cluster.changes(
                        node.id(), node.leadership(), node.membership().peers()))
                .cache(1)
                .onBackpressureLatest();
    }

    @GetMapping(path = "/", produces = MediaType.TEXT_HTML_VALUE)
    Resource page() {
        return new ClassPathResource("board.html");
    }

    /** The URLs at which a page can continue. */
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
     * The messages after a position, and the cluster. They share a stream, because a browser opens only six connections to a host.
     *
     * <p>A browser sends the header by itself when it connects to the same URL again. For another URL a page needs the parameter.
     */
    @GetMapping(path = "/board/events", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<ServerSentEvent<Object>> events(
            @RequestHeader(name = "Last-Event-ID", required = false) @Nullable Position header,
            @RequestParam(name = "after", required = false) @Nullable Position parameter) {
        Flux<Update<List<String>, String>> messages = board.follow(header == null ? parameter : header, Board::state);
        return RaftEvents.sse(Flux.<Object>merge(cluster, messages), node.leadership());
    }

    /** Spring's own answer would leave the reason out. */
    @ExceptionHandler
    ProblemDetail describe(TypeMismatchException bad) {
        String reason = bad.getMostSpecificCause().getMessage();
        return ProblemDetail.forStatusAndDetail(
                HttpStatus.BAD_REQUEST, "Last-Event-ID, or the parameter 'after': " + reason);
    }
}
