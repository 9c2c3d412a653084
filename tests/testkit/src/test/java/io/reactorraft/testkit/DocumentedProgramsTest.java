package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** What the documentation shows is compiled and run from its own text. */
class DocumentedProgramsTest {
    private static final Path STATE_MACHINE = Path.of("../../server/docs/embedding/state-machines.md");
    private static final Path THIS_PAGE = Path.of("../../server/docs/embedding/testing.md");

    @TempDir
    Path directory;

    @BeforeEach
    void makeTheStateMachine() throws IOException {
        compile("Counter", programNamed("Counter", STATE_MACHINE));
    }

    @Tag("campaign")
    @Test
    void theCounterSurvivesEveryFault() throws Exception {
        run("CounterTest");
    }

    @Test
    void leaderOnlyWorkEndsWithLeadership() throws Exception {
        run("LeaderWorkTest");
    }

    @Test
    void aDeposedLeaderIsReplaced() throws Exception {
        run("DeposedCounterTest", example("testing/DeposedCounterTest.java"));
    }

    @Test
    void timeAdvances() throws Exception {
        run("LaterTest", example("testing/LaterTest.java"));
    }

    /** The page's classes are in a class loader of their own, as with some build tools. */
    @Tag("slow")
    @Test
    void theCounterIsReadyForItsSecondRelease() throws Exception {
        compile("CounterV1", programNamed("Counter", STATE_MACHINE).replace("class Counter", "class CounterV1"));
        run("ReleaseTest");
    }

    @Test
    void aPartIsUsedFromAnyNode() throws Exception {
        compile("Visitors", example("parts/Visitors.java"));
        try (URLClassLoader loader = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                TestRaft raft = new TestRaft().part("visitors", () -> counter(loader))) {
            RaftNode<Void, Void> node = raft.node();
            node.start().block();
            Constructor<?> made = loader.loadClass("Visitors").getDeclaredConstructor(RaftNode.class);
            made.setAccessible(true);
            Object visitors = made.newInstance(node);
            for (String method : List.of("count", "latest")) {
                Method called = visitors.getClass().getDeclaredMethod(method);
                called.setAccessible(true);
                assertThat(((Mono<?>) called.invoke(visitors)).block()).isEqualTo(1L);
            }
        }
    }

    static StateMachine<?, ?> counter(ClassLoader loader) {
        try {
            Constructor<?> made = loader.loadClass("Counter").getDeclaredConstructor();
            made.setAccessible(true);
            return (StateMachine<?, ?>) made.newInstance();
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("the page has no Counter", missing);
        }
    }

    /** Runs each of its tests. */
    private void run(String name) throws Exception {
        run(name, programNamed(name, THIS_PAGE));
    }

    private void run(String name, String source) throws Exception {
        compile(name, source);
        int tests = 0;
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> type = loader.loadClass(name);
            for (Method method : type.getDeclaredMethods()) {
                if (method.isAnnotationPresent(Test.class)) {
                    var constructor = type.getDeclaredConstructor();
                    constructor.setAccessible(true);
                    method.setAccessible(true);
                    method.invoke(constructor.newInstance());
                    tests++;
                }
            }
        }
        assertThat(tests).as("tests of " + name).isPositive();
    }

    /** A file that the pages link to. */
    static String example(String file) throws IOException {
        return Files.readString(Path.of("../../server/examples", file));
    }

    /** The Java block of the page that declares this class. */
    static String programNamed(String name, Path page) throws IOException {
        Matcher blocks = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(page));
        while (blocks.find()) {
            if (blocks.group(1).contains("class " + name + " ")) {
                return blocks.group(1);
            }
        }
        throw new AssertionError(page + " shows no program " + name);
    }

    private void compile(String name, String source) throws IOException {
        compile(directory, name, source);
    }

    static void compile(Path directory, String name, String source) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".java"), source);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter said = new StringWriter();
        String classes = directory + ":" + System.getProperty("java.class.path");
        boolean done = compiler.getTask(
                        said,
                        null,
                        null,
                        List.of("-d", directory.toString(), "-cp", classes),
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjects(file.toFile()))
                .call();
        assertThat(done).as(said.toString()).isTrue();
    }
}
