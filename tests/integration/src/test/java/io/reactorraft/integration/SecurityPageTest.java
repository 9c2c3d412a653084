package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code server/docs/operating/security.md} from its first command to its last. Each member is a real process in a network of its own,
 * and strangers try all ports.
 */
@FullCampaign
class SecurityPageTest {

    private static final Path PAGE = Path.of("../../server/docs/operating/security.md");
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String STRANGER = "stranger";
    private static final Pattern SERVES = Pattern.compile("raft-server serve --config (n\\d)/.*");
    private static final Pattern TERM = Pattern.compile("term (\\d+)");

    @TempDir
    private Path directory;

    private final Map<String, ServerProcess> members = new LinkedHashMap<>();
    private final Lock clientFiles = new ReentrantLock(true); // a running put trusts the authorities that it has read
    private Namespaces machines;
    private Path home;

    @BeforeEach
    void make() throws IOException {
        machines = new Namespaces(
                Map.of("n1", "10.0.0.1", "n2", "10.0.0.2", "n3", "10.0.0.3", "n4", "10.0.0.4", STRANGER, "10.0.0.9"));
        home = Files.createDirectories(directory.resolve("home"));
        Path program = Files.writeString(
                Files.createDirectories(directory.resolve("bin")).resolve("raft-server"),
                QuickStart.jar().stream()
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n")));
        Path copies = Files.writeString(
                directory.resolve("bin/scp"),
                "#!/bin/sh\nfor to; do :; done\nto=${to#*:}\nwhile [ $# -gt 1 ]; do cp \"$1\" '" + directory
                        + "'/${to%%/*}/$to || exit; shift; done\n");
        for (Path each : List.of(program, copies)) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @AfterEach
    void end() {
        members.values().forEach(ServerProcess::close);
        if (machines != null) {
            machines.close();
        }
    }

    @Test
    void everyCommandOfThePageDoesWhatItSaysAndStrangersStayOutside() throws IOException {
        String page = Files.readString(PAGE);
        int authority = page.indexOf("### Change the authority");
        int next = page.indexOf("\n## ", authority);
        List<String> commands = commands(page.substring(0, authority) + page.substring(next));
        for (String command : commands) {
            Matcher serves = SERVES.matcher(command);
            if (serves.matches()) {
                String id = serves.group(1);
                copy(home.resolve("certs").resolve(id), directory.resolve(id).resolve(id));
                members.put(id, start(id, directory.resolve(id), command));
                members.get(id).awaitOut(line -> line.startsWith("ready id=" + id + " "), SOON);
            } else {
                done(command);
            }
            if (command.startsWith("raft-server status")) {
                strangersStayOutside();
            }
        }
        assertThat(commands.subList(0, 5))
                .as("a cluster takes four commands")
                .last()
                .asString()
                .contains("status");
        awaitVoters("n1", "n2", "n3", "n4");
        underLoad(this::replaceCertificates);
        Files.copy(home.resolve("certs/ca/ca.pem"), home.resolve("former.pem"));
        underLoad(() -> {
            for (String command : commands(page.substring(authority, next))) {
                Map<String, Long> before = reloads();
                if (command.contains("certs/client/")) {
                    betweenPuts(command);
                } else {
                    done(command);
                }
                if (command.contains("scp ")) {
                    awaitReloads(before, 1);
                }
            }
        });
        refused("raft-server get load --token-file certs/client/read.token --endpoints https://10.0.0.1:8001"
                + " --tls-ca former.pem");
        member("n2").close();
        members.put(
                "n2",
                start("n2", directory.resolve("n2"), "raft-server serve --config n2/server.yaml --data-dir data"));
        member("n2").awaitOut(line -> line.startsWith("ready "), SOON);
        done("raft-server put again x --profile certs/client/profile.yaml");
    }

    /** How often each member has said that it uses new files. */
    private Map<String, Long> reloads() {
        return members.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        member -> member.getValue().errLines().stream()
                                .filter(line -> line.contains(".pem from now on"))
                                .count()));
    }

    private void awaitReloads(Map<String, Long> before, int more) {
        long end = System.nanoTime() + SOON.toNanos();
        for (Map.Entry<String, Long> member : before.entrySet()) {
            while (reloads().getOrDefault(member.getKey(), 0L) < member.getValue() + more) {
                assertThat(System.nanoTime())
                        .as(() -> member(member.getKey()).everything())
                        .isLessThan(end);
                ServerProcess.pause();
            }
        }
    }

    private void strangersStayOutside() throws IOException {
        awaitVoters("n1", "n2", "n3");
        String client = "certs/client/";
        done("raft-server put greeting hello --profile " + client + "profile.yaml");
        String before = done("raft-server status --profile " + client + "profile.yaml");
        Files.writeString(home.resolve("guess"), "a-token-that-nobody-gave-out");
        String secured = " --endpoints https://10.0.0.1:8001 --tls-ca " + client + "ca.pem";
        refused("raft-server get greeting --endpoints http://10.0.0.1:8001 --timeout 1s");
        refused("raft-server get greeting" + secured);
        refused("raft-server get greeting --token-file guess" + secured);
        refused("raft-server put greeting bye --token-file " + client + "read.token" + secured);
        refused("raft-server member remove n1 --token-file " + client + "write.token" + secured);
        done("raft-server certs --out theirs n9=10.0.0.9");
        String join = " --join 10.0.0.1:7001 --initial-cluster ''";
        String foreign = "raft-server serve --config theirs/n9/server.yaml --data-dir foreign --peer-tls-ca " + client
                + "ca.pem";
        try (ServerProcess process = start(STRANGER, home, foreign + join)) {
            awaitWarning(process, "no authority that we trust has issued its certificate");
        }
        String plain =
                "raft-server serve --id n8 --data-dir plain --peer-listen 10.0.0.9:7008 --http-listen 127.0.0.1:8008"
                        + " --insecure";
        try (ServerProcess process = start(STRANGER, home, plain + join)) {
            awaitWarning(process, "failed at TLS: it does not speak TLS");
        }
        awaitRefusals("peer", "tls", 2);
        awaitRefusals("http", "tls", 1);
        awaitRefusals("http", "unauthenticated", 2);
        awaitRefusals("http", "forbidden", 2);
        assertThat(member("n1").errLines())
                .anyMatch(line -> line.contains("read-token has read"))
                .noneMatch(line -> line.contains("a-token-that-nobody-gave-out"));
        String after = done("raft-server status --profile " + client + "profile.yaml");
        assertThat(after).doesNotContain("n8", "n9");
        assertThat(term(after)).as("nobody noticed").isEqualTo(term(before));
        assertThat(done("raft-server get greeting --profile " + client + "profile.yaml"))
                .isEqualTo("hello");
    }

    private void awaitWarning(ServerProcess stranger, String text) {
        long end = System.nanoTime() + SOON.toNanos();
        while (member("n1").errLines().stream().noneMatch(line -> line.contains(text))) {
            assertThat(System.nanoTime())
                    .as(() -> "'" + text + "' in " + member("n1").everything() + stranger.everything())
                    .isLessThan(end);
            ServerProcess.pause();
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** No write may fail meanwhile. Each has a connection of its own. */
    private void underLoad(Step step) throws IOException {
        AtomicBoolean enough = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    do {
                        put();
                    } while (!enough.get());
                },
                work -> new Thread(work).start());
        try {
            step.run();
        } finally {
            enough.set(true);
        }
        writer.join(); // each put has a time limit
    }

    private void put() {
        clientFiles.lock();
        try (ServerProcess put =
                start(STRANGER, home, "raft-server put load x --timeout 60s --profile certs/client/profile.yaml")) {
            assertThat(put.awaitExit(SOON)).as(put.everything()).isZero();
        } finally {
            clientFiles.unlock();
        }
    }

    private void betweenPuts(String command) {
        clientFiles.lock();
        try {
            done(command);
        } finally {
            clientFiles.unlock();
        }
    }

    /** Copies what the page has made anew, member after member. */
    private void replaceCertificates() throws IOException {
        for (String id : List.of("n1", "n2", "n3")) {
            Map<String, Long> before = Map.of(id, reloads().getOrDefault(id, 0L));
            copy(home.resolve("renewed").resolve(id), directory.resolve(id).resolve(id));
            awaitReloads(before, 2); // for peers, and for clients
        }
    }

    private ServerProcess member(String id) {
        return Objects.requireNonNull(members.get(id), id);
    }

    private static String term(String status) {
        Matcher term = TERM.matcher(status);
        assertThat(term.find()).as(status).isTrue();
        return term.group(1);
    }

    private void awaitRefusals(String port, String reason, int least) {
        long end = System.nanoTime() + SOON.toNanos();
        String metrics;
        do {
            metrics = done("sed 's/^/Authorization: Bearer /' certs/client/read.token"
                    + " | curl -s --cacert certs/client/ca.pem -H @- https://10.0.0.1:8001/metrics");
            double counted = metrics.lines()
                    .filter(line -> line.startsWith("raft_refused_total")
                            && line.contains("\"" + port + "\"")
                            && line.contains("\"" + reason + "\""))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
            if (counted >= least) {
                return;
            }
            ServerProcess.pause();
        } while (System.nanoTime() < end);
        throw new AssertionError("fewer than " + least + " refusals at " + port + " for " + reason + ":\n" + metrics);
    }

    private void awaitVoters(String... ids) {
        long end = System.nanoTime() + SOON.toNanos();
        String listed;
        do {
            listed = done("raft-server member list --profile certs/client/profile.yaml");
            List<String> voters = listed.lines()
                    .filter(line -> line.matches("\\S+ +yes .*"))
                    .map(line -> line.substring(0, line.indexOf(' ')))
                    .sorted()
                    .toList();
            if (voters.equals(List.of(ids))) {
                return;
            }
            ServerProcess.pause();
        } while (System.nanoTime() < end);
        throw new AssertionError("not all are voters:\n" + listed);
    }

    private void refused(String command) {
        try (ServerProcess process = start(STRANGER, home, command)) {
            assertThat(process.awaitExit(SOON))
                    .as(command + "\n" + process.everything())
                    .isNotZero();
            assertThat(process.outLines()).isEmpty();
        }
    }

    /** Its output; asked again while it says that trying again helps, as during an election. */
    private String done(String command) {
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            try (ServerProcess process = start(STRANGER, home, command)) {
                int code = process.awaitExit(SOON);
                if ((code != 5 && code != 6) || System.nanoTime() > end) {
                    assertThat(code).as(command + "\n" + process.everything()).isZero();
                    return String.join("\n", process.outLines());
                }
            }
        }
    }

    /** As a shell on that machine runs it, in this folder. */
    private ServerProcess start(String machine, Path folder, String command) {
        String path = directory.resolve("bin") + ":" + System.getenv("PATH");
        List<String> shell =
                List.of("env", "PATH=" + path, "sh", "-c", (command.startsWith("for ") ? "" : "exec ") + command);
        return ServerProcess.runIn(folder, directory.resolve("logs"), machine, machines.in(machine, shell));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName().toString()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<String> commands(String page) {
        List<String> commands = new ArrayList<>();
        boolean inBox = false;
        for (String line : page.lines().toList()) {
            if (line.startsWith("```")) {
                inBox = !inBox;
            } else if (inBox) {
                commands.add(line);
            }
        }
        assertThat(commands).hasSizeGreaterThan(5);
        assertThat(commands)
                .as("all users of a machine see the arguments of its processes, so no secret may be among them")
                .noneMatch(command -> command.contains("$(") || command.contains("`"));
        return commands;
    }
}
