package io.reactorraft.examples.leadership;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Calls the board of one instance as a browser does. */
record BoardClient(WebClient http) {

    /** The text is the event's name and its messages, such as {@code next [hello]}. */
    record Event(String id, String text) {}

    /** A reset has the state, and each other update a command. */
    record Data(@Nullable List<String> state, @Nullable String command) {
        List<String> messages() {
            return state == null ? List.of(requireNonNull(command)) : state;
        }
    }

    /** Without the heartbeats and the cluster. */
    Flux<Event> events(@Nullable String lastEventId) {
        return http.get()
                .uri("/board/events")
                .accept(MediaType.TEXT_EVENT_STREAM)
                .headers(headers -> {
                    if (lastEventId != null) {
                        headers.set("Last-Event-ID", lastEventId);
                    }
                })
                .retrieve()
                .bodyToFlux(new ParameterizedTypeReference<ServerSentEvent<Data>>() {})
                .filter(event -> event.id() != null)
                .map(event -> new Event(
                        requireNonNull(event.id()),
                        event.event() + " " + requireNonNull(event.data()).messages()));
    }

    /** Emits the position. */
    Mono<String> post(String text) {
        return posting(text).retrieve().bodyToMono(String.class);
    }

    WebClient.RequestHeadersSpec<?> posting(String text) {
        return http.post().uri("/board").contentType(MediaType.TEXT_PLAIN).bodyValue(text);
    }
}
