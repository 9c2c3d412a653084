package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.reactorraft.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that were written for a release go on working: no public type, member or property is gone. */
class ReleasedProgramsTest {

    private static final Path RELEASED = Path.of("../released");
    private static final String AUTO_CONFIGURATION = "server/spring/autoconfigure";

    private static final JavaClasses PRESENT = new ClassFileImporter()
            .importPaths(Stream.of(
                            "reactor-raft",
                            "rsocket-transport",
                            "wal",
                            "tests/testkit",
                            "server/micrometer",
                            "server/sql",
                            "server/coordination",
                            "server/client",
                            AUTO_CONFIGURATION,
                            "server/spring/starter-test")
                    .map(ReleasedProgramsTest::classes)
                    .toList());

    /** Each of the first releases added one of these files, and every later release has them all. */
    private static final List<String> TYPE_FILES =
            List.of("types.txt", "spring-types.txt", "coordination-types.txt", "client-types.txt", "sql-types.txt");

    static List<String> commits() throws IOException {
        return Files.readAllLines(RELEASED.resolve("releases.txt")).stream()
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
    }

    /** The first release had no starter. */
    static Stream<String> commitsWithStarter() throws IOException {
        return commits().stream().skip(1);
    }

    @ParameterizedTest
    @MethodSource("commits")
    void everyPublicTypeAndMemberIsThere(String commit) throws IOException {
        List<String> released = new ArrayList<>();
        int files = Math.min(commits().indexOf(commit) + 1, TYPE_FILES.size());
        for (String file : TYPE_FILES.subList(0, files)) {
            List<String> lines = Files.readAllLines(RELEASED.resolve(commit).resolve(file));
            assertThat(lines).as(file).isNotEmpty();
            released.addAll(lines);
        }
        assertThat(ReleasedTypes.missing(released, PRESENT)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("commitsWithStarter")
    void everyPropertyIsThereWithItsType(String commit) throws IOException {
        Path metadata = classes(AUTO_CONFIGURATION).resolve("META-INF/spring-configuration-metadata.json");
        List<String> present = new ArrayList<>();
        new ObjectMapper()
                .readTree(metadata.toFile())
                .path("properties")
                .forEach(each -> present.add(
                        each.path("name").asText() + " " + each.path("type").asText()));
        assertThat(Files.readAllLines(RELEASED.resolve(commit).resolve("properties.txt")))
                .hasSizeGreaterThan(30)
                .isSubsetOf(present);
    }

    @Test
    void whatIsGoneIsSeen() {
        JavaClasses present = new ClassFileImporter().importClasses(Supplier.class, String.class);
        List<String> released = List.of(
                "public interface java.util.function.Supplier<T>",
                "public class java.lang.String extends java.lang.Number implements java.lang.CharSequence",
                " length ()I",
                " length ()J",
                " static length ()I",
                " <init> (Ljava/lang/String;)V",
                " <init> (Ljava/lang/Thread;)V",
                " static CASE_INSENSITIVE_ORDER Ljava/util/Comparator;",
                " NO_ORDER Ljava/util/Comparator;",
                "public final class java.lang.Strings");
        assertThat(ReleasedTypes.missing(released, present))
                .containsExactly(
                        "java.lang.String is final",
                        "java.lang.String is no java.lang.Number",
                        "java.lang.String length ()J",
                        "java.lang.String static length ()I",
                        "java.lang.String <init> (Ljava/lang/Thread;)V",
                        "java.lang.String NO_ORDER Ljava/util/Comparator;",
                        "java.lang.Strings");
    }

    @Test
    void aNewMethodWithoutABodyIsSeen() {
        assertThat(ReleasedTypes.missing(List.of("public interface " + StateMachine.class.getName()), PRESENT))
                .contains("a body of io.reactorraft.StateMachine.snapshot(), which implementations lack");
    }

    private static Path classes(String module) {
        Path classes = Path.of("../..", module, "target/classes");
        assertThat(classes).as("build all modules first").isDirectory();
        return classes;
    }
}
