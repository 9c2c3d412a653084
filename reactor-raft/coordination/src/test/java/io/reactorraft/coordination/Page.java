package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import reactor.core.publisher.Flux;

/** Compiles the Java blocks of {@code embedding/locks.md} as they stand there, each into a subclass of {@link PageScope}. */
final class Page {
    private static final Path PAGE = Path.of("../../server/docs/embedding/locks.md");
    private static final String IMPORTS = """
            import io.reactorraft.*;
            import io.reactorraft.coordination.*;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.List;
            import java.util.concurrent.locks.Lock;
            import reactor.core.Disposable;
            import reactor.core.publisher.*;
            import reactor.core.scheduler.Schedulers;
            import reactor.util.retry.Retry;
            """;

    private final Path directory;
    private final List<String> blocks;
    private final List<Path> sources = new ArrayList<>();

    Page(Path directory) throws IOException {
        this.directory = directory;
        this.blocks = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Takes the one block with this text. */
    String block(String text) {
        List<String> found =
                blocks.stream().filter(block -> block.contains(text)).toList();
        assertThat(found).as("blocks with '%s'", text).hasSize(1);
        blocks.removeAll(found);
        return found.get(0);
    }

    /** Adds a class with these members, whose {@link PageScope#run} has this body. */
    void add(String name, String members, String body) throws IOException {
        addSource(name, IMPORTS, members + "public Object run() {\n" + body + "\n}");
    }

    /** Adds a program, whose {@code main} gets the node of the scope in place of the node that it builds. */
    void addProgram(String name, String program) throws IOException {
        int start = program.indexOf("class ");
        String nested = program.substring(start)
                .replaceFirst("(?s)RaftNode\\.builder.*?\\.build\\(\\)", "given")
                .replace(
                        "new RandomAccessFile(\"stock\"",
                        "new RandomAccessFile(\"" + directory.resolve("stock") + "\"");
        sources.add(Files.writeString(directory.resolve("AsPrinted.java"), program));
        addSource(
                name,
                program.substring(0, start) + "import io.reactorraft.coordination.PageScope;\n",
                "static RaftNode<Void, Void> given;\nstatic " + nested
                        + "public Object run() { given = node; Shop.main(new String[0]); return \"ended\"; }");
    }

    private void addSource(String name, String imports, String members) throws IOException {
        String source = imports + "public class " + name + " extends PageScope {\n" + members + "\n}";
        sources.add(Files.writeString(directory.resolve(name + ".java"), source));
    }

    URLClassLoader compile() throws IOException {
        assertThat(blocks).as("blocks of the page without a test").isEmpty();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter said = new StringWriter();
        List<String> options = List.of("-proc:none", "-d", directory.toString(), "-cp", classPath());
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            said, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
            assertThat(compiled).as(said.toString()).isTrue();
        }
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, Page.class.getClassLoader());
    }

    private static String classPath() {
        return Stream.of(PageScope.class, Coordination.class, RaftNode.class, Flux.class, Publisher.class, Logger.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
