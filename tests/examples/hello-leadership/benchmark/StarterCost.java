import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Measures what the starter adds to a WebFlux application: the time until it answers a request and until it is ready, and two seconds
 * later its CPU time, resident memory and threads.
 *
 * <p>Starts an application with and without the starter in turns, and prints medians. The first one is hello-leadership as a group of
 * one. The second one has a job, and joins a running instance by discovery. Needs Linux and the
 * built example. Run it at the root of the project. Its arguments are passed to the JVM of both applications.
 */
class StarterCost {
    private static final int STARTS = 15;
    private static final long SETTLE_MILLIS = 2_000;
    private static final Path JAR = Path.of("tests/examples/hello-leadership/target/hello-leadership.jar");

    /** The jars that only the starter brings. */
    private static final String OF_THE_STARTER =
            "(reactor-raft|rsocket|chronicle|affinity|posix|jnr|jffi|asm|protobuf).*";

    /** The jars of the example's profile "database". The measured applications have no database. */
    private static final String OF_THE_DATABASE =
            "(spring.*-(jdbc|tx|sql|transaction|persistence)|HikariCP|postgresql|checker-qual)-.*";

    /** Takes the name of its package, an annotation of the class, and those of a method. */
    private static final String APPLICATION = """
            package %s;

            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.web.bind.annotation.*;
            import reactor.core.publisher.Flux;

            @RestController
            @SpringBootApplication(proxyBeanMethods = false)
            %s
            public class Application {
                %s
                public void job() {}

                @GetMapping(path = "/leadership", produces = "text/event-stream")
                public Flux<String> leadership() {
                    return Flux.never();
                }

                public static void main(String[] args) {
                    SpringApplication.run(Application.class, args);
                }
            }
            """;

    /** What the applications log. */
    private static final String READY = "ACCEPTING_TRAFFIC";

    private static final String LEADS = " is leader in term ";

    private static final List<String> COLUMNS =
            List.of("answers, ms", "ready, ms", "CPU, ms", "resident, MB", "threads");

    private final Path work;
    private final List<String> jvmFlags;
    private final String with;
    private final String without;

    private StarterCost(Path work, List<String> jvmFlags) throws IOException {
        this.work = work;
        this.jvmFlags = jvmFlags;
        List<Path> jars = unpack(work);
        with = path(work.resolve("classes"), jars);
        without = path(
                work.resolve("classes"),
                jars.stream()
                        .filter(jar -> !jar.getFileName().toString().matches(OF_THE_STARTER))
                        .toList());
    }

    public static void main(String[] jvmFlags) throws Exception {
        Path work = Files.createTempDirectory("starter-cost");
        try {
            StarterCost cost = new StarterCost(work, List.of(jvmFlags));
            cost.alone();
            cost.joining();
        } finally {
            delete(work);
        }
    }

    private void alone() throws Exception {
        String members = "--reactor-raft.members=n1=127.0.0.1:" + freePort();
        compare(
                "a group of one",
                compile("plain", "", ""),
                List.of("io.reactorraft.examples.hello.HelloLeadership", "--reactor-raft.id=n1", members));
    }

    private void joining() throws Exception {
        Files.delete(work.resolve("classes/application.yaml")); // it names fixed members
        String schedule = "@Scheduled(cron = \"0 * * * * *\")";
        String member = compile("member", "@EnableScheduling", "@io.reactorraft.spring.LeaderOnly " + schedule);
        Path hosts = Files.writeString(work.resolve("hosts"), "127.0.0.1 localhost group\n");
        int port = freePort();
        Function<String, List<String>> at = host -> List.of(
                "-Djdk.net.hosts.file=" + hosts,
                member,
                "--reactor-raft.discovery.name=group",
                "--reactor-raft.discovery.state-may-be-lost=true",
                "--reactor-raft.discovery.port=" + port,
                "--reactor-raft.address=" + host + ":" + port);
        Process first = launch(with, at.apply("127.0.0.1"), freePort());
        try {
            await(first, LEADS);
            Files.writeString(hosts, "127.0.0.2 group\n", StandardOpenOption.APPEND);
            compare("a job, and joins", compile("scheduled", "@EnableScheduling", schedule), at.apply("127.0.0.2"));
        } finally {
            first.destroyForcibly().waitFor();
        }
    }

    /** Answers the main class. */
    private String compile(String name, String onClass, String onJob) throws IOException {
        Path source = Files.writeString(work.resolve("Application.java"), APPLICATION.formatted(name, onClass, onJob));
        if (ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-d",
                                work.resolve("classes").toString(),
                                "-cp",
                                with,
                                source.toString())
                != 0) {
            throw new IllegalStateException("the application '" + name + "' does not compile");
        }
        return name + ".Application";
    }

    private void compare(String title, String plainMain, List<String> member) throws Exception {
        List<long[]> plain = new ArrayList<>();
        List<long[]> raft = new ArrayList<>();
        for (int i = 0; i <= STARTS; i++) {
            long[] one = start(without, List.of(plainMain));
            long[] other = start(with, member);
            if (i > 0) { // the first ones fill the disk cache
                plain.add(one);
                raft.add(other);
            }
        }
        print(title, COLUMNS::get);
        print("without", column -> median(plain, column));
        print("with", column -> median(raft, column));
        print(
                "the starter",
                column -> "%+.0f %%".formatted(100.0 * median(raft, column) / median(plain, column) - 100));
    }

    private static void print(String name, IntFunction<Object> cell) {
        System.out.printf("%-18s", name);
        for (int column = 0; column < COLUMNS.size(); column++) {
            System.out.printf(" %13s", cell.apply(column));
        }
        System.out.println();
    }

    /** Answers a value for each column. */
    private long[] start(String classPath, List<String> program) throws Exception {
        int port = freePort();
        Path data = Files.createTempDirectory(work, "n1");
        List<String> arguments = Stream.concat(program.stream(), Stream.of("--reactor-raft.data-dir=" + data))
                .toList();
        long begun = System.nanoTime();
        Process process = launch(classPath, arguments, port);
        try {
            CompletableFuture<Long> answers = CompletableFuture.supplyAsync(() -> firstAnswer(process, port, begun));
            await(process, READY);
            long ready = millisSince(begun);
            Thread.sleep(SETTLE_MILLIS);
            return new long[] {
                answers.get(),
                ready,
                process.info().totalCpuDuration().orElseThrow().toMillis(),
                status(process, "VmRSS") / 1024,
                status(process, "Threads")
            };
        } finally {
            process.toHandle().destroy(); // in order, so that the instance leaves its group
            process.waitFor();
            delete(data);
        }
    }

    private Process launch(String classPath, List<String> program, int port) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmFlags);
        command.addAll(List.of("-Djava.io.tmpdir=" + work, "-cp", classPath));
        command.addAll(program);
        command.addAll(List.of("--server.port=" + port, "--server.address=127.0.0.1"));
        command.add("--logging.level.org.springframework.boot.availability=debug");
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Reads the output up to a line with this text, and drops the rest. */
    private static void await(Process process, String text) throws IOException {
        BufferedReader output = process.inputReader();
        StringBuilder said = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains(text)) {
                CompletableFuture.runAsync(() -> output.lines().forEach(rest -> {}), task -> new Thread(task).start());
                return;
            }
            said.append(line).append('\n');
        }
        throw new IllegalStateException("the application did not start: " + said);
    }

    /** Asks again and again until somebody answers. */
    private static long firstAnswer(Process process, int port, long begun) {
        while (process.isAlive()) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write("GET /none HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                if (socket.getInputStream().read() >= 0) {
                    return millisSince(begun);
                }
            } catch (IOException notYet) {
                LockSupport.parkNanos(5_000_000);
            }
        }
        throw new IllegalStateException("the application ended without an answer");
    }

    private static long millisSince(long begun) {
        return (System.nanoTime() - begun) / 1_000_000;
    }

    private static long status(Process process, String field) throws IOException {
        String line = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(each -> each.startsWith(field))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(line.replaceAll("\\D", ""));
    }

    private static long median(List<long[]> starts, int column) {
        return starts.stream().mapToLong(start -> start[column]).sorted().toArray()[starts.size() / 2];
    }

    /** The classes of the example and its libraries. */
    private static List<Path> unpack(Path work) throws IOException {
        List<Path> libraries = new ArrayList<>();
        try (JarFile jar = new JarFile(JAR.toFile())) {
            for (var entry : (Iterable<JarEntry>) jar.stream()::iterator) {
                boolean library = entry.getName().startsWith("BOOT-INF/lib/");
                if (entry.isDirectory() || !(library || entry.getName().startsWith("BOOT-INF/classes/"))) {
                    continue;
                }
                Path file = work.resolve(entry.getName().replaceFirst("BOOT-INF/", ""));
                Files.createDirectories(file.getParent());
                Files.copy(jar.getInputStream(entry), file);
                if (library && !file.getFileName().toString().matches(OF_THE_DATABASE)) {
                    libraries.add(file);
                }
            }
        }
        return libraries;
    }

    private static String path(Path classes, List<Path> jars) {
        return classes
                + File.pathSeparator
                + String.join(
                        File.pathSeparator, jars.stream().map(Path::toString).toList());
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
