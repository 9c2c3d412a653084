package io.reactorraft.spring.boot.internal.lifecycle;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.Role;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Ends the streams of leadership and of committed commands when the application begins to stop. They would otherwise go on while the node
 * does, and the web server would wait in vain for the requests that show them.
 */
public final class LeadershipStreams {
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Sinks.Empty<Void> commandsEnded = Sinks.empty();
    private volatile boolean over;

    void end() {
        over = true;
        ended.tryEmitEmpty();
        commandsEnded.tryEmitEmpty(); // last, so that leader-only work is cancelled before a stream within it fails
    }

    /** A stream of commands must not complete, since its subscriber would believe that it has seen all commands. */
    public <T> Flux<T> failAtTheEnd(Flux<T> commands) {
        return commands.takeUntilOther(commandsEnded.asMono())
                .concatWith(Mono.error(() -> new RaftException.Stopped(
                        "the application stops, and ends its watches and its streams of committed commands: continue on"
                                + " another member",
                        null)));
    }

    public <T> Flux<T> completeAtTheEnd(Flux<T> stream) {
        return stream.takeUntilOther(ended.asMono());
    }

    /** The changes until then, and a last one to no leader. */
    public Flux<Leadership> untilTheEnd(Flux<Leadership> changes) {
        return Flux.defer(() -> {
            Leadership[] seen = new Leadership[1];
            return changes.doOnNext(change -> seen[0] = change)
                    .takeUntilOther(ended.asMono())
                    .concatWith(Mono.fromSupplier(() -> over ? last(seen[0]) : null));
        });
    }

    private static @Nullable Leadership last(@Nullable Leadership seen) {
        return seen == null || seen.leaderId() == null
                ? null
                : new Leadership(seen.groupId(), seen.term(), Role.FOLLOWER, null);
    }

    public Mono<Void> ended() {
        return ended.asMono();
    }
}
