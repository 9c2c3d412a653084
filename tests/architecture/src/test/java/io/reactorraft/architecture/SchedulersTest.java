package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The application may fill Reactor's shared schedulers. By the sources, since the Spring modules are not on this class path. */
class SchedulersTest {
    private static final Pattern ELASTIC = Pattern.compile("Schedulers\\s*(\\.|::)\\s*(boundedElastic|\\*)");
    private static final Pattern PARALLEL = Pattern.compile("Schedulers\\s*(\\.|::)\\s*(parallel|single)");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(/\\*|\\*|//).*");

    @Test
    void noProductModuleUsesBoundedElastic() {
        assertThat(users(ELASTIC, "/src/main/", "reactor-raft", "wal", "rsocket-transport", "server"))
                .isEmpty();
        assertThat(users(ELASTIC, "/src/test/", "tests/integration")).contains("FullSchedulers.java");
    }

    /** {@code Workers} runs the application's own work there. */
    @Test
    void nodesAndClientsNameNoOtherSharedScheduler() {
        assertThat(users(PARALLEL, "/src/main/", "reactor-raft", "wal", "rsocket-transport", "server/client"))
                .containsExactly("Workers.java");
    }

    private static List<String> users(Pattern use, String folder, String... modules) {
        return Stream.of(modules)
                .flatMap(module -> Pages.files(Pages.ROOT.resolve(module), ".java").stream())
                .filter(file -> file.toString().contains(folder))
                .filter(file -> use.matcher(COMMENT.matcher(Pages.read(file)).replaceAll(""))
                        .find())
                .map(file -> file.getFileName().toString())
                .toList();
    }
}
