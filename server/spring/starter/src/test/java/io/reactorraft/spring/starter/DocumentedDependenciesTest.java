package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page about Spring Boot names every library that the starter brings beside Spring Boot and Netty. */
class DocumentedDependenciesTest {
    private static final Path PAGE = Path.of("../../docs/embedding/spring-boot.md");
    private static final Pattern JAR = Pattern.compile("(.+?)-\\d.*\\.jar");

    /** Our own jars, those of Spring Boot's starters, Netty, and what only tests need. */
    private static final Pattern OTHERS = Pattern.compile(
            "(reactor-raft|raft-test-harness|spring|snakeyaml|jakarta|logback|log4j|jul-to-slf4j|jackson|micrometer|HdrHistogram|LatencyUtils"
                    + "|commons-logging|netty|reactor-netty-http|junit|surefire|opentest4j|apiguardian|assertj|byte-buddy).*");

    @Test
    void thePageNamesTheLibrariesOfTheStarter() throws IOException {
        Set<String> brought = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(each -> JAR.matcher(new File(each).getName()))
                .filter(jar -> jar.matches() && !OTHERS.matcher(jar.group(1)).matches())
                .map(jar -> jar.group(1))
                .collect(Collectors.toSet());
        String page = Files.readString(PAGE);
        String tables = page.substring(page.indexOf("\n## Dependencies"));
        Set<String> named = tables.lines()
                .filter(line -> line.startsWith("| the "))
                .flatMap(line -> Pattern.compile("`(.+?)`").matcher(line).results())
                .map((MatchResult name) -> name.group(1))
                .collect(Collectors.toSet());
        assertThat(brought).hasSizeGreaterThan(10);
        assertThat(named).isEqualTo(brought);
    }
}
