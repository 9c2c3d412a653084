package io.reactorraft.server.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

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
                "\"n1=h:1\",\"n2=h:2\""
            })
    void aListHasItsPartsHoweverTheyAreSeparated(String typed) {
        assertThat(FlagValues.list(typed)).containsExactly("n1=h:1", "n2=h:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ttl=6M", "--wait=6M", "--name=6M"})
    void aCapitalMIsRefusedInEveryDuration(String flag) {
        CommandSpec spec = CommandSpec.create()
                .addOption(OptionSpec.builder("--ttl")
                        .type(String.class)
                        .converters(new FlagValues.TimeToLive())
                        .build())
                .addOption(OptionSpec.builder("--wait").type(Duration.class).build())
                .addOption(OptionSpec.builder("--timeout").type(Duration.class).build())
                .addOption(OptionSpec.builder("--name").type(String.class).build());
        // The name is no duration, so in that case the variable is at fault.
        Map<String, String> variables = flag.startsWith("--name") ? Map.of("RAFT_TIMEOUT", "6M") : Map.of();
        CommandLine command =
                FlagValues.readBy(new CommandLine(spec)).setDefaultValueProvider(new LayeredDefaults(variables, null));

        assertThatThrownBy(() -> command.parseArgs(flag)).hasMessageContaining("minutes or months");
    }

    /** A variable was empty, for instance: the cluster would begin with one member too few. */
    @Test
    void whatIsMissingIsNotPassedOver() {
        assertThat(FlagValues.list("a,,b")).containsExactly("a", "", "b");
        assertThat(FlagValues.list("a,")).containsExactly("a", "");
        assertThat(FlagValues.list("a b, c")).containsExactly("a b", "c");
    }
}
