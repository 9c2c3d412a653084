package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.Java;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code raft-server lock} with real processes: what runs under a lock runs alone, and ends with it. */
@Tag("campaign")
class LockCommandTest {
    private static final Duration SOON = ServerCluster.SOON;

    /** Ends by itself once the process that started it has gone. */
    private static final String AS_LONG_AS_THE_PARENT = "echo up; while kill -0 $PPID 2>/dev/null; do sleep 0.1; done";

    /** Writes its id into the file {@code $0}, and works as long as that file is there. */
    private static final String WORKER = "sh -c 'echo $$ > $0; while [ -e $0 ]; do sleep 0.05; done' ";

    private static final Path PAGE = Path.of("../../server/docs/operating/locks.md");

    @TempDir
    static Path directory;

    private static ServerCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ServerCluster.start(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void theCommandHasTheStreamsAndTheNumberAndItsExitCodeCounts() {
        String command = quoted(lock("streams", "sh", "-c", "cat; echo $RAFT_FENCING_TOKEN; echo wrong >&2; exit 7"));
        try (ServerProcess ran = run("sh", "-c", "echo hello | " + command)) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(7);
            assertThat(ran.outLines()).hasSize(2).startsWith("hello");
            assertThat(Long.parseLong(ran.outLines().get(1))).isPositive();
            assertThat(ran.errLines()).containsExactly("wrong");
        }
    }

    @ParameterizedTest
    @CsvSource({"no-such-command, 127", "/, 126"})
    void aCommandThatCannotRunIsToldAsShellsDo(String command, int code) {
        try (ServerProcess ran = run(lock("none", command))) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(code);
            assertThat(ran.errLines()).singleElement().asString().startsWith("raft-server lock: '" + command + "'");
        }
    }

    @Test
    void aScriptThatMayNotBeRunIsNamedWithoutAWarning() throws IOException {
        Files.writeString(directory.resolve("plain.sh"), "true");
        List<String> command = lock("newer", "./plain.sh");
        command.subList(0, command.indexOf("-jar")).clear();
        command.add(0, Java.program());
        try (ServerProcess ran = run(command)) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(126);
            assertThat(ran.errLines()).singleElement().asString().contains("may not be run");
        }
    }

    /** The shell that becomes {@code lock} has a child of its own, which is no part of the job. */
    @Test
    void aSignalReachesAllProcessesAndTheLockOutlastsAStepThatBeginsAfterATrap() throws IOException {
        String job = "(setsid " + WORKER + "orphan &); trap : TERM; " + WORKER + "step; " + WORKER + "cleanup & exit 4";
        try (ServerProcess ran = run("sh", "-c", WORKER + "stranger & exec " + quoted(lock("all", "sh", "-c", job)))) {
            List<ProcessHandle> before = List.of(worker("orphan"), worker("step"));
            ran.signal("TERM");
            ProcessHandle cleanup = worker("cleanup");
            await(() -> before.stream().noneMatch(ProcessHandle::isAlive));
            await(() -> ran.everything().contains("is kept for its processes " + cleanup.pid()) || !ran.alive());
            assertThat(isHeld("all")).as(ran.everything()).isTrue();
            Files.delete(directory.resolve("cleanup"));
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(4);
            assertThat(isHeld("all")).isFalse();
            assertThat(worker("stranger").isAlive()).isTrue();
        }
    }

    @Test
    void withoutANativeLibraryAnOrphanIsKnownByItsEnvironment() throws IOException {
        String job = "grep -c jffi /proc/$PPID/maps; (setsid " + WORKER + "marked &); " + WORKER + "main";
        List<String> command = lock("marked", "sh", "-c", job);
        command.add(1, "-Djffi.extract.dir=" + directory.resolve("none"));
        try (ServerProcess ran = run(command)) {
            List<ProcessHandle> all = List.of(worker("marked"), worker("main"));
            ran.signal("USR1");
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isGreaterThan(128);
            assertThat(ran.outLines()).as("mappings of the library").containsExactly("0");
            assertThat(all).noneMatch(LockCommandTest::works);
        }
    }

    /** {@code setsid} makes {@code lock} the leader of a group that has no other processes than its own. */
    @Test
    void aSigkillForTheWholeProcessGroupEndsAProcessThatHasLeftTheGroup() throws IOException {
        String job = "setsid " + WORKER + "apart & " + WORKER + "fuse; kill -s KILL -- -$PPID";
        List<String> command = lock("group", "sh", "-c", job);
        command.add(0, "setsid");
        try (ServerProcess ran = run(command)) {
            ProcessHandle apart = worker("apart");
            worker("fuse");
            Files.delete(directory.resolve("fuse"));
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(137);
            await(() -> !works(apart));
        }
    }

    @Test
    void asProcessOneItWaitsForOrphans() {
        List<String> command = new ArrayList<>(List.of("unshare", "--pid", "--kill-child", "--mount-proc"));
        try (ServerProcess probe = run("sh", "-c", quoted(command) + " true")) {
            assumeTrue(probe.awaitExit(SOON) == 0, "needs root and unshare");
        }
        command.addAll(lock("init", "sh", "-c", "echo $PPID; (setsid sh -c 'sleep 1; echo late' &)"));
        try (ServerProcess ran = run(command)) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(ran.outLines()).containsExactly("1", "late");
        }
    }

    /** The orphan has left the terminal, so its SIGINT comes from {@code lock}. */
    @Test
    void theCommandReadsTheTerminalAndGetsCtrlCOnce() throws IOException {
        Files.writeString(directory.resolve("asks.sh"), """
                trap 'echo interrupted' INT
                read answer < /dev/tty; echo "read $answer"
                setsid -f %s away
                until [ -s away ]; do sleep 0.05; done
                touch listening
                while kill -0 "$(cat away)" 2> /dev/null; do sleep 0.05; done
                exit 0 # Ctrl-C may have ended the last sleep
                """.formatted(WORKER));
        String keys = "echo yes; until [ -e listening ]; do sleep 0.05; done; printf '\\003'";
        String command = quoted(List.of("exec " + quoted(lock("terminal", "sh", "asks.sh"))));
        try (ServerProcess ran = run("sh", "-c", "(" + keys + ") | script -qec " + command + " /dev/null")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(String.join("\n", ran.outLines())).contains("read yes").containsOnlyOnce("interrupted");
        }
    }

    @Test
    void severalAtOnceExcludeEachOther() {
        Path held = directory.resolve("held");
        String alone = "mkdir " + held + " && sleep 0.3 && rmdir " + held;
        List<ServerProcess> all = Stream.generate(() -> run(lock("alone", "sh", "-c", alone)))
                .limit(3)
                .toList();
        all.forEach(
                each -> assertThat(each.awaitExit(SOON)).as(each.everything()).isZero());
    }

    @Test
    void whoDoesNotGetItInTimeRunsNothing() {
        try (ServerProcess holder = holder("busy")) {
            List<String> hasty = lock("busy", "echo", "ran");
            hasty.add(hasty.indexOf("--"), "--wait=0s");
            try (ServerProcess late = run(hasty)) {
                assertThat(late.awaitExit(SOON)).as(late.everything()).isEqualTo(5);
                assertThat(late.outLines()).isEmpty();
            }
            assertThat(holder.alive()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"TERM", "INT", "HUP", "USR2"})
    void aSignalGoesToTheCommandWhichDecides(String signal) {
        String decides = "trap 'echo heard; exit 3' " + signal + "; echo up; while :; do sleep 0.05; done";
        List<String> command = lock(signal, "sh", "-c", decides, "-h", "--profile", "none");
        command.remove("--"); // the flags behind the command are its own all the same
        try (ServerProcess ran = run(command)) {
            ran.awaitOut("up"::equals, SOON);
            ran.signal(signal);
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(3);
            assertThat(ran.outLines()).containsExactly("up", "heard");
        }
    }

    @Test
    void allProcessesEndWithASessionThatOthersEnd() throws IOException {
        String job = "(env -i setsid " + WORKER + "bare &); trap : TERM; " + WORKER + "first; " + WORKER + "second";
        try (ServerProcess ran = run(lock("ended", "sh", "-c", job + " & trap '' TERM; wait"))) {
            List<ProcessHandle> all = List.of(worker("bare"), worker("first"));
            endSessionOf("ended");
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(6);
            assertThat(ran.errLines())
                    .last()
                    .asString()
                    .contains("the lock 'ended' was lost, and the command was ended");
            assertThat(all).noneMatch(LockCommandTest::works);
            assertThat(ProcessHandle.of(pid("second"))).isEmpty();
        }
    }

    @Test
    void aLossJustBeforeTheEndOfTheCommandIsTold() throws IOException {
        try (ServerProcess ran = started("late")) {
            endSessionOf("late");
            Files.delete(directory.resolve("late"));
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(6);
        }
    }

    @Test
    void theLinesOfThePageGiveTheLockBackAfterAFailure() throws IOException {
        script("backup.sh", "curl -fsS " + cluster.uri("n1", "/v1/locks/backup") + "; exit 3");
        try (ServerProcess ran = paste("sh", "raft-server lock backup")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(3);
            assertThat(ran.outLines()).singleElement().asString().contains("\"fence\"");
        }
        try (ServerProcess ran = paste("sh", "/v1/locks/backup")) {
            assertThat(ran.awaitExit(SOON)).isZero();
            assertThat(ran.outLines()).singleElement().asString().contains("nobody has");
        }
    }

    @Test
    void theCronLineOfThePageRunsOnceAlthoughTheJobIsShortAndFails() throws IOException {
        script("backup.sh", "echo ran; exit 3");
        try (ServerProcess first = paste("sh", "0 3 * * *")) {
            first.awaitOut("ran"::equals, SOON);
            try (ServerProcess second = paste("sh", "0 3 * * *")) {
                assertThat(second.awaitExit(SOON)).as(second.everything()).isEqualTo(5);
                assertThat(second.outLines()).isEmpty();
            }
            first.signal("TERM");
            assertThat(first.awaitExit(SOON)).as(first.everything()).isEqualTo(3);
            assertThat(isHeld("nightly-backup")).isFalse();
        }
    }

    /** What the first step does, and which steps run then. */
    @ParameterizedTest
    @CsvSource({
        "sh, true, 0, north south",
        "bash, exit 3, 3, north",
        "sh, kill -TERM $(ps -o ppid= -p $PPID), 1, north",
        "sh, curl -s -o /dev/null -X DELETE URL/v1/sessions/$(curl -s URL/v1/locks/stock | grep -o 'session.:[0-9]*' | tr -dc 0-9), 22, north"
    })
    void theRecipeOfThePageEndsItsWorkAndItsSession(String shell, String step, int code, String steps)
            throws IOException {
        script(
                "count-stock.sh",
                "echo $1; " + step.replace("URL", cluster.uri("n1", "").toString()));
        try (ServerProcess ran = paste(shell, "/v1/locks/stock")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(code);
            assertThat(String.join(" ", ran.outLines())).matches("fence [0-9]+ " + steps);
            assertThat(isHeld("stock")).isFalse();
        }
    }

    /** The new leader gives every session its whole time once more. */
    @Test
    void theEndOfALeaderEndsNoCommandAndAKilledOrPausedHolderFreesItsLock() throws IOException {
        List<String> piped = lock("kept", "sh", "-c", AS_LONG_AS_THE_PARENT);
        piped.add(piped.indexOf("--"), "--token-file=/dev/stdin"); // a pipe can be read once
        try (ServerProcess kept = run("bash", "-c", "exec " + quoted(piped) + " < <(echo token)");
                ServerProcess paused = started("paused");
                ServerProcess killed = started("killed");
                ServerProcess next = run(lock("killed", "echo", "mine"))) {
            kept.awaitOut("up"::equals, SOON);
            paused.signal("STOP");
            Files.delete(directory.resolve("paused"));
            String leader = cluster.awaitLeader(SOON);
            ProcessHandle left = worker("killed");
            long begun = System.nanoTime();
            cluster.node(leader).kill();
            killed.kill();
            assertThat(next.awaitExit(SOON)).as(next.everything()).isZero();
            assertThat(next.outLines()).containsExactly("mine");
            await(() -> !works(left));
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(14));
            assertThat(kept.alive()).as(kept.everything()).isTrue();
            cluster.restart(leader);
            cluster.awaitServing(leader);
            await(() -> !isHeld("paused"));
            paused.signal("CONT");
            assertThat(paused.awaitExit(SOON)).as(paused.everything()).isEqualTo(6);
        }
    }

    @Test
    void theWriteOfThePageIsMadeUnderItsLock() throws IOException {
        try (ServerProcess ran = paste("sh", "--if-held")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(cluster.get("n1", "/v1/kv/prices/tea").status()).isEqualTo(200);
        }
    }

    @Test
    void aRegisteredServiceOutlivesItsSessionAndTakesItsKeyAlong() throws IOException {
        script("orders.sh", WORKER + "orders; exit 7");
        try (ServerProcess ran = paste("sh", "raft-server register")) {
            ProcessHandle service = worker("orders");
            String first = registeredSessions().get(0);
            endSession(first);
            await(() -> ran.everything().contains("is registered again") || !ran.alive());
            assertThat(registeredSessions()).as(ran.everything()).hasSize(1).doesNotContain(first);
            assertThat(works(service)).isTrue();
            Files.delete(directory.resolve("orders"));
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isEqualTo(7);
            assertThat(cluster.get("n1", "/v1/kv/services/orders/i1").status()).isEqualTo(404);
        }
    }

    @ParameterizedTest
    @CsvSource({"leave, is not registered again, false", "put-back, is being put back, true"})
    void aRegistrationOutlastsASecondStartAndTellsOfADelete(String onDelete, String warning, boolean comesBack)
            throws IOException {
        String path = "/v1/kv/twice/" + onDelete;
        try (ServerProcess first = run(register(onDelete, "sh", "-c", WORKER + onDelete))) {
            worker(onDelete);
            try (ServerProcess second = run(register(onDelete, "false"))) {
                assertThat(second.awaitExit(SOON)).as(second.everything()).isOne();
            }
            await(() -> first.everything().contains("has ended with another session") && status(path) == 200);

            delete(path);

            await(() -> first.everything().contains("was deleted, and " + warning));
            await(() -> status(path) == (comesBack ? 200 : 404));
            Files.delete(directory.resolve(onDelete));
            assertThat(first.awaitExit(SOON)).as(first.everything()).isZero();
        }
    }

    private static List<String> register(String onDelete, String... command) {
        List<String> words = lock("twice/" + onDelete, command);
        words.set(words.indexOf("lock"), "register");
        words.addAll(words.indexOf("--"), List.of("here", "--on-delete", onDelete));
        return words;
    }

    private static List<String> registeredSessions() throws IOException {
        return cluster.get("n1", "/v1/kv?prefix=services/").json().findValuesAsString("session");
    }

    /** Runs the block of the page that has this text, with the addresses of the cluster. */
    private static ServerProcess paste(String shell, String text) throws IOException {
        script("raft-server", "exec " + quoted(QuickStart.jar()) + " \"$@\"");
        List<String> blocks = Pattern.compile("(?s)```\\w*\\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as("each block has a test").hasSize(6);
        String lines = blocks.stream()
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow()
                .replace("0 3 * * *", "exec")
                .replace("http://127.0.0.1:8001", cluster.uri("n1", "").toString())
                .replace("http://127.0.0.1:8002", cluster.uri("n2", "").toString());
        return run("env", "PATH=" + directory + ":" + System.getenv("PATH"), shell, "-c", lines);
    }

    private static void script(String name, String lines) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + lines + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private static String quoted(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Waits until the {@link #WORKER} with this file runs. */
    private static ProcessHandle worker(String file) throws IOException {
        await(() -> directory.resolve(file).toFile().length() > 0);
        return ProcessHandle.of(pid(file)).orElseThrow();
    }

    private static long pid(String file) throws IOException {
        return Long.parseLong(Files.readString(directory.resolve(file)).strip());
    }

    /** Java takes a zombie for alive, but finds no program in it. */
    private static boolean works(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private static boolean isHeld(String lock) {
        return status("/v1/locks/" + lock) != 404;
    }

    private static int status(String path) {
        try {
            return cluster.get("n1", path).status();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + SOON.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new TooSlow("did not come about within " + SOON);
            }
            ServerProcess.pause();
        }
    }

    private static void endSessionOf(String lock) throws IOException {
        endSession(cluster.get("n1", "/v1/locks/" + lock).json().path("session").asString());
    }

    private static void endSession(String session) throws IOException {
        delete("/v1/sessions/" + session);
    }

    private static void delete(String path) throws IOException {
        try {
            cluster.http()
                    .send(
                            HttpRequest.newBuilder(cluster.uri("n1", path))
                                    .DELETE()
                                    .build(),
                            BodyHandlers.discarding());
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    /** Has the lock for a {@link #WORKER} with the file of the same name. */
    private static ServerProcess started(String lock) throws IOException {
        ServerProcess holder = run(lock(lock, "sh", "-c", WORKER + lock));
        worker(lock);
        return holder;
    }

    /** Has the lock as long as it runs. */
    private static ServerProcess holder(String lock) {
        ServerProcess holder = run(lock(lock, "sh", "-c", AS_LONG_AS_THE_PARENT));
        holder.awaitOut("up"::equals, SOON);
        return holder;
    }

    private static List<String> lock(String name, String... command) {
        String endpoints = Objects.requireNonNull(cluster).ids().stream()
                .map(id -> Objects.requireNonNull(cluster).uri(id, "").toString())
                .collect(Collectors.joining(","));
        List<String> words = new ArrayList<>(QuickStart.jar());
        words.addAll(List.of("lock", name, "--endpoints", endpoints, "--"));
        words.addAll(List.of(command));
        return words;
    }

    private static ServerProcess run(String... command) {
        return run(List.of(command));
    }

    private static ServerProcess run(List<String> command) {
        List<String> hears = new ArrayList<>(List.of("env", "--default-signal=INT,HUP"));
        hears.addAll(command);
        return ServerProcess.runIn(directory, directory.resolve("logs"), "lock", hears);
    }
}
