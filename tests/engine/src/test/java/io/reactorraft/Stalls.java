package io.reactorraft;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Where requests and answers of a {@link MemoryNetwork} stand still, although the connections stay open. */
public final class Stalls {
    private final Map<String, Sinks.Empty<Void>> answers = new HashMap<>();
    private final Map<String, Sinks.Empty<Void>> connections = new HashMap<>();

    /** The node's answers to requests arrive only after the result was run. */
    public Runnable holdAnswers(String id) {
        return answers.computeIfAbsent(id, key -> Sinks.empty())::tryEmitEmpty;
    }

    /** The connections to this address have no room for proposals until the result is run. */
    public Runnable fill(String address) {
        return connections.computeIfAbsent(address, key -> Sinks.empty())::tryEmitEmpty;
    }

    /** How many proposals wait for room on the connections to this address. */
    public int waitingFor(String address) {
        return Objects.requireNonNull(connections.get(address)).currentSubscriberCount();
    }

    Mono<Void> untilAnswersPass(String id) {
        return end(answers.get(id));
    }

    Mono<Void> untilThereIsRoom(String address) {
        return end(connections.get(address));
    }

    private static Mono<Void> end(Sinks.@Nullable Empty<Void> stall) {
        return stall == null ? Mono.empty() : stall.asMono();
    }
}
