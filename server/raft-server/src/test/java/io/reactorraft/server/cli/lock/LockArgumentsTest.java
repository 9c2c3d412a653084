package io.reactorraft.server.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.Ran;
import io.reactorraft.server.cli.console.ExitCode;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

class LockArgumentsTest {

    @ParameterizedTest
    @CsvSource({
        "lock job ./dump -h db1, lock job -- ./dump -h db1",
        "lock --wait 1m job -o json ./dump --profile x, lock --wait 1m job -o json -- ./dump --profile x",
        "lock job --wait=1m git log -- file, lock job --wait=1m -- git log -- file",
        "lock -1 ./dump --version, lock -1 -- ./dump --version",
        "lock job -- ./dump -- -h, lock job -- ./dump -- -h",
        "lock job -h, lock job -h",
        "register key --timeout 1m -5 ./serve -h, register key --timeout 1m -5 -- ./serve -h",
        "put lock value -o json, put lock value -o json",
    })
    void ourFlagsEndAtTheFirstWordOfTheCommand(String typed, String read) {
        assertThat(JobCommand.withEndOfFlags(typed.split(" "))).containsExactly(read.split(" "));
    }

    @Test
    void theCommandIsNotTakenForAValueThatIsMissing() {
        Ran ran = Ran.run(Map.of(), "register", "key", "--endpoints", ",", "--", "nice", "true");
        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("give a KEY and a VALUE before --");
    }

    /** The search for the command's first word counts on that. */
    @Test
    void everyFlagHasOneValue() {
        assertThat(Stream.of(new LockCommand(), new RegisterCommand())
                        .flatMap(each -> CommandSpec.forAnnotatedObject(each).options().stream()))
                .isNotEmpty()
                .allMatch(flag -> flag.arity().min() == 1 && flag.arity().max() == 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"./reports/daily", "reports/../daily", "reports//daily"})
    void aNameThatClientsWouldRewriteIsRefused(String name) {
        Ran ran = Ran.run(Map.of(), "lock", name, "--endpoints", ",", "true");
        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("rewrite such paths");
    }
}
