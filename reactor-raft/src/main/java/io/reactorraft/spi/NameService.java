package io.reactorraft.spi;

import java.util.List;
import reactor.core.publisher.Mono;

/** Looks up DNS names for {@code Discovery.dns}. Found by {@link java.util.ServiceLoader}. Any thread. */
public interface NameService {

    /**
     * All IP addresses of the name, from no cache; an empty list if the name does not exist. Fails rather than answer in part. A host
     * that has addresses of both families is listed once.
     */
    Mono<List<String>> lookUp(String name);

    /** The spellings of the name, from its full name down to the name as it is given. May read a file. */
    List<String> spellings(String name);
}
