package io.reactorraft.jobs;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A writer inside an application that puts a new key each time, so no later write can hide a lost one. It writes until its process
 * ends, and notes each acknowledged key in the log.
 */
class Ledger {
    /** Questions. {@link #LACKS} is followed by a space and keys, with commas between them. Its answer has the keys that the map lacks. */
    static final String BEGIN = "begin-ledger";

    static final String LACKS = "lacks";

    /** A line of the log, with the key. */
    static final String ACKNOWLEDGED = "acknowledged: ";

    private static final Duration PAUSE = Duration.ofMillis(50);

    private final SharedMap<String> map;
    private final AtomicLong writes = new AtomicLong();

    Ledger(Coordination coordination) {
        this.map = coordination.map("ledger", Codec.utf8());
    }

    String begin() {
        Mono.defer(this::write).then(Mono.delay(PAUSE)).repeat().subscribe(null, Throwable::printStackTrace);
        return "done";
    }

    private Mono<Long> write() {
        String key = ProcessHandle.current().pid() + "-" + writes.incrementAndGet();
        return map.put(key, key)
                .doOnNext(revision -> System.out.println(ACKNOWLEDGED + key))
                .onErrorComplete(RaftException.class);
    }

    String lacks(String keys) {
        return Application.insist(Flux.fromIterable(List.of(keys.split(",", -1)))
                .flatMapSequential(key -> map.get(key).hasElement().mapNotNull(isThere -> isThere ? null : key), 32)
                .collect(Collectors.joining(",")));
    }
}
