package io.reactorraft.spi.internal;

import java.util.List;
import reactor.core.publisher.Mono;

/** Resolves DNS names for {@code Discovery.dns}. Loaded by {@link java.util.ServiceLoader}. Must be thread-safe. */
public interface NameService {

    /**
     * Emits all IP addresses of the name without using a cache, or an empty list if the name does not exist. Must fail
     * rather than emit a partial list. A host with both IPv4 and IPv6 addresses is listed once.
     */
    Mono<List<String>> lookUp(String name);

    /** Returns the forms of the name, from the fully qualified name down to the name as given. May read a file. */
    List<String> spellings(String name);
}
