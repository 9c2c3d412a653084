package io.reactorraft.server.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizesTest {

    @ParameterizedTest
    @CsvSource({
        "65536,65536",
        "64KiB,65536",
        "512Mi,536870912",
        "512 mib,536870912",
        "1.5GiB,1610612736",
        "0.25Ti,274877906944",
        "100 bytes,100",
        "'\"64KiB\"',65536",
    })
    void areANumberAndABinaryUnit(String text, long bytes) {
        assertThat(Sizes.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1.5GB | write 1.5GiB, or 1500000000",
                "300KB | write 300KiB, or 300000",
                "64m | write 64MiB, or 64000000",
                "64M | write 64MiB, or 64000000",
                "2T | write 2TiB, or 2000000000000",
                "1,5GiB | write a fraction with a point",
                "1.024GiB | separator of thousands",
                "64,000 | separator of thousands",
                "1_000_000 | separator of thousands",
                "0.3KiB | is not a whole number of bytes",
                "1.5 | is not a whole number of bytes",
                "9999999999TiB | is too large",
                "much | is not a size like",
                "-1 | is not a size like",
                "64PiB | is not a size like",
                "'' | is not a size like",
            })
    void whatIsAmbiguousIsAskedFor(String text, String named) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Sizes.parse(text))
                .withMessageStartingWith("'" + text + "' ")
                .withMessageContaining(named);
    }
}
