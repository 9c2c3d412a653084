package io.reactorraft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The campaign's checks can fail. */
class LedgerTest {

    @Test
    void aKilledHolderOverlapsNobodyAndLeavesAGap() {
        Ledger ledger = new Ledger(List.of(begin("a", 1, 0), end("a", 1, 50), begin("a", 1, 60), begin("b", 2, 90)));

        assertThat(ledger.violations()).isEmpty();
        assertThat(ledger.longestGap(Ledger.LOCK, 0)).isEqualTo(Duration.ofNanos(30));
    }

    @Test
    void twoHoldersAreFound() {
        Ledger ledger = new Ledger(List.of(begin("a", 1, 0), begin("b", 2, 1), end("b", 2, 2), end("a", 1, 3)));

        assertThat(ledger.violations()).singleElement().asString().startsWith("two holders");
    }

    @Test
    void aTokenThatRepeatsIsFound() {
        Ledger ledger = new Ledger(List.of(begin("a", 2, 0), end("a", 2, 1), begin("b", 2, 2)));

        assertThat(ledger.violations()).singleElement().asString().startsWith("a token did not rise");
    }

    private static Ledger.Line begin(String pod, long token, long nanos) {
        return new Ledger.Line(Ledger.LOCK, pod, token, false, nanos);
    }

    private static Ledger.Line end(String pod, long token, long nanos) {
        return new Ledger.Line(Ledger.LOCK, pod, token, true, nanos);
    }
}
