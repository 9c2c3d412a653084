package io.reactorraft.sql;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/** A connection that answers as the test says, and notes what happens to it. */
final class FakeLink implements Link {

    final List<String> events = new CopyOnWriteArrayList<>();
    Mono<Void> answer = Mono.empty();
    Dialect dialect = Dialect.POSTGRESQL;
    Predicate<String> findsNothing = sql -> false;

    @Override
    public Dialect dialect() {
        return dialect;
    }

    @Override
    public Optional<String> host() {
        return Optional.empty();
    }

    @Override
    public Mono<Long> update(String sql, Object... parameters) {
        return note(sql).then(answer).thenReturn(1L);
    }

    @Override
    public Mono<List<Row>> query(String sql, List<Class<?>> columns, Object... parameters) {
        Row row = new Row(List.of(Optional.of("primary"), Optional.empty()));
        return update(sql).map(answered -> findsNothing.test(sql) ? List.of() : List.of(row));
    }

    @Override
    public Fault faultOf(Throwable error) {
        return dialect().faultOf(error.getMessage(), 0);
    }

    @Override
    public Mono<Void> release() {
        return note("release").then(answer);
    }

    @Override
    public Mono<Void> abort() {
        return note("abort").then(answer);
    }

    private Mono<Void> note(String event) {
        return Mono.fromRunnable(() -> events.add(event));
    }
}
