package io.reactorraft.internal.discovery;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SortedMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The place for the files of an instance: a data directory for each membership, and states that are saved before
 * another group's state replaces them. {@link TemporaryDirectories} is the real implementation. The interface lets
 * standalone nodes and simulations run without a file system.
 *
 * <p><b>Threads.</b> Any. No method blocks its caller.
 */
public interface Workspace {

    /** The workspace of a node whose log and snapshots need no files. It creates nothing, and cannot save a state. */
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

    /** Removes the directory of a membership. Its log and its snapshot store should be closed first. */
    Mono<Void> remove(String id);

    /**
     * Saves a state where it outlasts the process, and emits the name of the file.
     *
     * @param states the content of each state machine, by the name of its part. The application's own state machine has
     *     the empty name.
     */
    Mono<String> save(String id, SortedMap<String, Flux<ByteBuffer>> states);
}
