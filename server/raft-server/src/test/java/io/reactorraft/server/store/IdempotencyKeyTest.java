package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdempotencyKeyTest {

    /** Java reads these as UUIDs. Two of them would be one key, and the second change would be lost. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "1234567890-12-1234-1234-123456789012",
                "00000000-0000-0000-0000-1234567890123",
                "0197f3a0-1c2b-7d3e-8f4-0123456789abc"
            })
    void groupsOfOtherLengthsAreRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> IdempotencyKey.parse(text))
                .withMessageContaining("must be a UUID");
    }
}
