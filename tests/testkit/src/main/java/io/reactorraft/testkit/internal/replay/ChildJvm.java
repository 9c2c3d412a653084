package io.reactorraft.testkit.internal.replay;

import io.reactorraft.testkit.internal.world.DataDirectory;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Runs one task in a new JVM, with this one's Java and class path and with the {@link RedirectingAgent}. No process and no file outlasts the call. */
public final class ChildJvm {
    private static final String TASK = "task";
    private static final String ANSWER = "answer";
    private static final String PROGRESS = "progress";
    private static final int SHOWN_OUTPUT_BYTES = 4_000;

    /** Agents, debuggers and JMX are not passed on, since they hold ports and files. */
    private static final String PASSED_ON =
            "(?s)(--add-(opens|exports|modules)=|--enable-(preview|native-access)|-Xss|-Xmx|-ea"
                    + "|-D(?!com\\.sun\\.management|java\\.(class\\.path|security\\.manager))).*";

    /** In a child, a file that grows by one byte with each step. */
    private static volatile OutputStream progress = OutputStream.nullOutputStream();

    private ChildJvm() {}

    /** What a child does. */
    interface Task<T extends Serializable> extends Serializable {
        T run();
    }

    /**
     * The task's answer.
     *
     * @param loader finds the classes of the test
     * @throws IllegalStateException if the child fails, or neither ends nor {@linkplain #progressed progresses} within the limit
     */
    @SuppressWarnings("unchecked") // the task has written it
    static <T extends Serializable> T run(Task<T> task, ClassLoader loader, List<String> options, Duration limit) {
        DataDirectory files = new DataDirectory();
        try {
            Path directory = files.path();
            write(task, directory.resolve(TASK));
            ProcessBuilder child = new ProcessBuilder(command(directory, loader, options))
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("output").toFile());
            child.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
            await(child.start(), directory, limit);
            return (T) read(directory.resolve(ANSWER));
        } catch (NotSerializableException captured) {
            throw new IllegalArgumentException(
                    "the factory of inOtherJvms uses a " + captured.getMessage() + ", which cannot be sent to another"
                            + " JVM. Pass a constructor reference, or a reference to a static method",
                    captured);
        } catch (IOException failed) {
            throw new UncheckedIOException("could not run a child JVM: " + failed, failed);
        } finally {
            files.delete();
        }
    }

    /** A task calls this after each of its steps, so that a slow child is not taken for one that hangs. */
    static void progressed() {
        try {
            progress.write(0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Waits for the end as long as each wait sees more steps. Returns false if one wait sees none. */
    static boolean endsInSteps(Wait end, LongSupplier steps) throws InterruptedException {
        long before = 0;
        while (!end.hasCome()) {
            long now = steps.getAsLong();
            if (now == before) {
                return false;
            }
            before = now;
        }
        return true;
    }

    /** A wait with a time limit. */
    interface Wait {
        boolean hasCome() throws InterruptedException;
    }

    private static void await(Process child, Path directory, Duration limit) throws IOException {
        try {
            File steps = directory.resolve(PROGRESS).toFile();
            if (!endsInSteps(() -> child.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS), steps::length)) {
                throw failure("has made no progress for " + limit.toSeconds() + " s, and was killed", directory);
            }
            if (child.exitValue() != 0 || !Files.exists(directory.resolve(ANSWER))) {
                throw failure("has ended without an answer, with the status " + child.exitValue(), directory);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the test was interrupted while it waited for a child JVM", stopped);
        } finally {
            child.descendants().forEach(ProcessHandle::destroyForcibly);
            child.destroyForcibly().onExit().join();
        }
    }

    private static IllegalStateException failure(String what, Path directory) throws IOException {
        Path output = directory.resolve("output");
        try (InputStream in = Files.newInputStream(output)) {
            in.skipNBytes(Math.max(0, Files.size(output) - SHOWN_OUTPUT_BYTES));
            return new IllegalStateException("a child JVM of inOtherJvms " + what + ". The end of its output:\n"
                    + new String(in.readNBytes(SHOWN_OUTPUT_BYTES), Charset.defaultCharset()));
        }
    }

    private static List<String> command(Path directory, ClassLoader loader, List<String> options) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.matches(PASSED_ON))
                .forEach(command::add);
        command.addAll(List.of(
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-XX:ErrorFile=" + directory.resolve("crash"),
                "-Djava.io.tmpdir=" + directory));
        command.addAll(options);
        Path launcher = launcher(directory, loader);
        command.addAll(List.of(
                "-Xbootclasspath/a:" + bootJar(directory),
                "-javaagent:" + launcher,
                "-cp",
                launcher.toString(),
                ChildJvm.class.getName(),
                directory.toString()));
        return command;
    }

    private static Path bootJar(Path directory) throws IOException {
        Path jar = directory.resolve("boot.jar");
        String name = RedirectingAgent.REPLACEMENT + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                InputStream in = Objects.requireNonNull(ChildJvm.class.getResourceAsStream("/" + name))) {
            out.putNextEntry(new JarEntry(name));
            in.transferTo(out);
        }
        return jar;
    }

    /** A jar with only a manifest, because a class path may be too long for a command line. */
    private static Path launcher(Path directory, ClassLoader loader) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(Attributes.Name.CLASS_PATH, String.join(" ", classPath(loader)));
        main.putValue("Premain-Class", RedirectingAgent.class.getName());
        main.putValue("Can-Retransform-Classes", "true");
        Path jar = directory.resolve("launcher.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    /** A build tool puts the tests on the JVM's class path, or into a class loader of its own. */
    private static Set<String> classPath(ClassLoader loader) {
        Set<String> urls = new LinkedHashSet<>();
        for (ClassLoader each = loader; each != null; each = each.getParent()) {
            if (each instanceof URLClassLoader listed) {
                for (URL url : listed.getURLs()) {
                    urls.add(url.toString().replace(" ", "%20"));
                }
            }
        }
        for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toAbsolutePath().toUri().toASCIIString());
        }
        return urls;
    }

    private static void write(Serializable value, Path file) throws IOException {
        try (ObjectOutputStream out = new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            out.writeObject(value);
        }
    }

    /** Only this JVM and its child write into the directory. */
    private static Object read(Path file) throws IOException {
        try (ObjectInputStream in = new ObjectInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return in.readObject();
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException("the class path lacks " + missing.getMessage(), missing);
        }
    }

    /** The child. It halts at its end, since a state machine may have started threads. */
    @SuppressWarnings("CatchAndPrintStackTrace") // the parent shows the output
    public static void main(String[] arguments) {
        Thread orphaned = new Thread(ChildJvm::haltWithParent, "raft-testkit-parent");
        orphaned.setDaemon(true);
        orphaned.start();
        int status = 1;
        try {
            Path directory = Path.of(arguments[0]);
            progress = Files.newOutputStream(directory.resolve(PROGRESS));
            write(((Task<?>) read(directory.resolve(TASK))).run(), directory.resolve(ANSWER));
            status = 0;
        } catch (IOException | RuntimeException | Error failed) {
            failed.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** The parent writes nothing, so the input ends when the parent does, even if it was killed. */
    private static void haltWithParent() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException ended) {
            System.err.println("the connection to the test has failed: " + ended);
        }
        Runtime.getRuntime().halt(2);
    }
}
