package io.reactorraft.internal.discovery;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SortedMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The files of an instance. No method blocks its caller. */
public interface Workspace {

    /** For stores that keep no files. It cannot save a state. */
    Workspace NONE = new Workspace() {
        @Override
        public Mono<Path> create(String id) {
            return Mono.just(Path.of(id));
        }

        @Override
        public Mono<Void> remove(String id) {
            return Mono.empty();
        }

        @Override
        public Mono<String> save(String id, SortedMap<String, Flux<ByteBuffer>> states) {
            return Mono.error(new IllegalStateException("this node has no directory"));
        }
    };

    /** Makes the empty data directory of a membership. */
    Mono<Path> create(String id);

    /** Removes that directory, whose stores are closed. */
    Mono<Void> remove(String id);

    /**
     * Saves a state where it outlasts the process, and emits the name of the file.
     *
     * @param states by the name of each part; the application's own has the empty name
     */
    Mono<String> save(String id, SortedMap<String, Flux<ByteBuffer>> states);
}
