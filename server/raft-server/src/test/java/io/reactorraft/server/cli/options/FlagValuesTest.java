package io.reactorraft.server.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlagValuesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n1=h:1,n2=h:2",
                "n1=h:1, n2=h:2\r\n",
                "n1=h:1; n2=h:2",
                "n1=h:1 n2=h:2",
                "n1=h:1\nn2=h:2\n",
                "n1 = h:1 , n2 = h : 2",
                "\"n1=h:1,n2=h:2\"",
                "\"n1=h:1\",\"n2=h:2\"",
                "n1\uFF1Dh\uFF1A\uFF11\uFF0Cn2=h:2",
                "n1=h:1\u3001\u00A0n2=h:2\u200B"
            })
    void aListHasItsPartsHoweverTheyAreSeparated(String typed) {
        assertThat(FlagValues.list(typed)).containsExactly("n1=h:1", "n2=h:2");
    }

    /** A variable was empty, for instance: the cluster would begin with one member too few. */
    @Test
    void whatIsMissingIsNotPassedOver() {
        assertThat(FlagValues.list("a,,b")).containsExactly("a", "", "b");
        assertThat(FlagValues.list("a,")).containsExactly("a", "");
        assertThat(FlagValues.list("a b, c")).containsExactly("a b", "c");
    }
}
