package io.reactorraft.sql;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Another instance is creating the table in H2, which shows the table before its key. */
class TableCreationTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @Test
    void anInstanceWaitsForTheKeyOfATableThatAnotherInstanceCreates() {
        StepVerifier.create(createAndCheck(3)).expectComplete().verify(SOON);
    }

    @Test
    void aKeyThatIsStillMissingAfterTheLastPollIsReported() {
        StepVerifier.create(createAndCheck(2 * Table.MAX_KEY_POLLS))
                .expectErrorMessage(requireNonNull(Diagnosis.noKey().getMessage()))
                .verify(SOON);
    }

    private static Mono<Void> createAndCheck(int queriesWithoutKey) {
        String keyQuery = Dialect.H2.keyQuery().orElseThrow();
        AtomicInteger queries = new AtomicInteger();
        FakeLink link = new FakeLink();
        link.dialect = Dialect.H2;
        link.findsNothing = sql -> sql.equals(keyQuery) && queries.incrementAndGet() <= queriesWithoutKey;
        Table table = new Table(threads -> Mono.just(link)) {};
        return Mono.usingWhen(Mono.just(table), store -> store.createTable().then(store.check()), Table::close);
    }
}
