package io.reactorraft.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.benchmarks.load.ResultLine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteLedgerTest {
    private final WriteLedger ledger = new WriteLedger(2, false);

    @ParameterizedTest
    @CsvSource({"4, 4, false", "5, 5, true", "6, 6, true", "7, 7, false", "5, 6, false"})
    void fiveAcknowledgedWritesAndAFailedOneAreFiveOrSixOnAllMembers(int first, int second, boolean isRight) {
        List<ResultLine> members = List.of(
                ResultLine.parse("acknowledged=9,2 failed=0,1 applied=9," + first),
                ResultLine.parse("acknowledged=0,3 failed=0,0 applied=9," + second));

        assertThat(ledger.difference(members).isEmpty()).isEqualTo(isRight);
    }

    @Test
    void theWritesOfAnEndedProcessStillCount() {
        ledger.keep(ResultLine.parse("acknowledged=0,1 failed=0,0"));

        assertThat(ledger.difference(List.of(ResultLine.parse("acknowledged=0,0 failed=0,0 applied=0,0"))))
                .contains("in group 1, 1 writes were acknowledged and 0 failed, but the members have applied [0]");
    }
}
