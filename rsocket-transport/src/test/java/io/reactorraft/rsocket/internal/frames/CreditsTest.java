package io.reactorraft.rsocket.internal.frames;

import static org.assertj.core.api.Assertions.assertThat;

import io.rsocket.Payload;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;

class CreditsTest {
    private static final Payload CHUNK = DefaultPayload.create(new byte[1]);
    private static final int BUDGET = Credits.MAX_AHEAD_BYTES / Chunk.MAX_BYTES;

    private long nanos;
    private final Credits credits = new Credits(() -> nanos);

    @Test
    void aWindowDoublesWithEachRoundTripUpToItsLimit() {
        Transfer transfer = new Transfer();

        assertThat(Stream.generate(transfer::roundTrip).limit(6))
                .satisfies(windows -> assertThat(windows).element(0).isEqualTo(Credits.FIRST_WINDOW))
                .satisfies(windows -> assertThat(windows.get(1)).isBetween(30, 32))
                .satisfies(windows -> assertThat(windows.get(5)).isBetween(120, Credits.MAX_WINDOW));
    }

    @Test
    void aSlowTransferHasASmallWindowAndIsAskedForMoreAfterEachChunk() {
        Transfer transfer = new Transfer().fast();

        for (int i = 0; i < 2 * Credits.MAX_WINDOW; i++) {
            nanos += Duration.ofMillis(640).toNanos();
            transfer.send(1);
        }
        long asked = transfer.asked;
        transfer.send(1);

        assertThat(transfer.asked).isGreaterThan(asked);
        assertThat(transfer.window()).isLessThan(Credits.FIRST_WINDOW + 4);
    }

    @Test
    void aWindowShrinksWithoutLeavingItsSenderWithoutASignOfProgress() {
        Transfer transfer = new Transfer().fast();

        for (int i = 0; i < Credits.MAX_WINDOW; i++) {
            long asked = transfer.asked;
            for (int chunk = 0; chunk < 8; chunk++) {
                nanos += Duration.ofMillis(640).toNanos();
                transfer.send(1);
            }
            assertThat(transfer.asked).isGreaterThan(asked);
        }
    }

    @Test
    void eightTransfersComeToEqualSharesOfTheBudget() {
        List<Transfer> all =
                Stream.generate(() -> new Transfer().fast()).limit(8).toList();

        for (int i = 0; i < 5; i++) {
            all.forEach(Transfer::roundTrip);
            assertThat(all.stream().mapToInt(Transfer::window).sum()).isLessThanOrEqualTo(BUDGET);
        }

        assertThat(all).allSatisfy(each -> assertThat(each.window()).isBetween(BUDGET / 8 - 1, BUDGET / 8));
    }

    @Test
    void aTransferMovesWhileOthersHoldTheWholeBudgetAndStandStill() {
        List<Transfer> stuck = Stream.generate(Transfer::new).limit(BUDGET).toList();
        assertThat(stuck).allSatisfy(each -> assertThat(each.window()).isPositive());

        Transfer late = new Transfer();

        assertThat(Stream.generate(late::roundTrip).limit(3)).containsExactly(1, 1, 1);
    }

    @Test
    void chunksThatTheGroupHasNotTakenKeepTheirCredits() {
        Transfer transfer = new Transfer(0);

        transfer.roundTrip();
        assertThat(transfer.window()).isZero();
        transfer.group.request(3);

        assertThat(transfer.window()).isPositive();
    }

    @Test
    void creditsComeBackAfterAnEndAnErrorAndACancel() {
        for (int i = 0; i < 5; i++) {
            new Transfer().fast().sender.tryEmitComplete();
            new Transfer().fast().sender.tryEmitError(new IllegalStateException("broken"));
            Transfer cancelled = new Transfer().fast();
            cancelled.group.cancel();
            assertThat(cancelled.sender.currentSubscriberCount()).isZero();
        }

        assertThat(new Transfer().fast().window()).isBetween(120, Credits.MAX_WINDOW);
    }

    @Test
    void aChunkThatIsLargerThanItsCreditIsRefused() {
        Flux<Payload> chunks =
                Flux.just(Chunk.MAX_BYTES, Chunk.MAX_BYTES + 1).map(bytes -> DefaultPayload.create(new byte[bytes]));

        StepVerifier.create(credits.ahead(chunks))
                .expectNextCount(1)
                .expectError(HostilePeerException.class)
                .verify(Duration.ofMinutes(1));
    }

    private final class Transfer {
        final Sinks.Many<Payload> sender = Sinks.many().multicast().directBestEffort();
        final TestSubscriber<Payload> group;
        long asked;
        long sent;

        Transfer() {
            this(Long.MAX_VALUE);
        }

        Transfer(long takes) {
            group = TestSubscriber.builder().initialRequest(takes).build();
            credits.ahead(sender.asFlux().doOnRequest(more -> asked += more)).subscribe(group);
        }

        int window() {
            return (int) (asked - sent);
        }

        void send(int chunks) {
            for (int i = 0; i < chunks; i++) {
                sent++;
                assertThat(sender.tryEmitNext(CHUNK)).isEqualTo(Sinks.EmitResult.OK);
            }
        }

        /** Sends all that was asked for, and answers how many chunks that were. */
        int roundTrip() {
            int window = window();
            send(window);
            return window;
        }

        Transfer fast() {
            for (int i = 0; i < 6; i++) {
                roundTrip();
            }
            return this;
        }
    }
}
