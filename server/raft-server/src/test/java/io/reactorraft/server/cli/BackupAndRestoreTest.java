package io.reactorraft.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.member.FakeServers;
import io.reactorraft.server.member.Server;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a server that answers, and what a restore makes of them. */
class BackupAndRestoreTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final Server server = FakeServers.whole();
    private final String endpoint =
            "http://" + requireNonNull(server.start().block(SOON)).http();

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    @Test
    void aBackupIsWrittenAndChecked() throws IOException {
        run("put", "a", "1");
        run("put", "b", "2");
        String file = directory.resolve("store.backup").toString();
        assertThat(run("backup", "--to", file).out())
                .startsWith("backup of revision 2, ")
                .contains(file);
        Ran again = run("backup", "--to", file);
        assertThat(again.code()).isEqualTo(1);
        assertThat(again.err()).contains("exists: give another name").hasLineCount(1);

        Ran checked = Ran.run(Map.of(), "restore", "--from", file, "--check");
        assertThat(checked.code()).as(checked.err()).isZero();
        assertThat(checked.out()).contains("revision 2 of cluster test", "whole");

        byte[] bytes = Files.readAllBytes(Path.of(file));
        bytes[bytes.length / 2] ^= 1;
        Path damaged = Files.write(directory.resolve("damaged"), bytes);
        Ran refused = Ran.run(Map.of(), "restore", "--from", damaged.toString(), "--check");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains(damaged + ":", "is damaged").hasLineCount(1);
        try (var files = Files.list(directory)) {
            assertThat(files.toList()).as("nothing is left half written").hasSize(2);
        }
    }

    @Test
    void aBackupIsReadThroughGzipAndAnotherFormatIsRefused() throws IOException {
        run("put", "a", "1");
        Path plain = directory.resolve("store.backup");
        run("backup", "--to", plain.toString());
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            Files.copy(plain, gzip);
        }

        assertThat(check(packed.toByteArray()).out()).contains("revision 1 of cluster test", "whole");
        for (int length : new int[] {5, packed.size() / 2, packed.size() - 1}) {
            assertThat(check(Arrays.copyOf(packed.toByteArray(), length)).err())
                    .contains("gzip, and is damaged: it breaks off");
        }
        assertThat(check(HexFormat.of().parseHex("28b52ffd00000000")).err()).contains("not with gzip, unpack it first");
    }

    private Ran check(byte[] file) throws IOException {
        return Ran.run(
                Map.of(),
                "restore",
                "--check",
                "--from",
                Files.write(directory.resolve("copy"), file).toString());
    }

    @Test
    void whatAnotherBackupIsWritingIsLeftToThatOne() throws IOException {
        Path part = Files.writeString(directory.resolve("store.backup.part"), "another's");
        Ran refused = run("backup", "--to", directory.resolve("store.backup").toString());
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("another backup is being written").hasLineCount(1);
        assertThat(part).hasContent("another's");
    }

    @Test
    @Tag("slow")
    void aBackupFromAMemberThatStallsEnds() throws Exception {
        try (ServerSocket stalling = new ServerSocket(0)) {
            Thread once = new Thread(() -> {
                try (Socket asked = stalling.accept()) {
                    asked.getOutputStream()
                            .write("HTTP/1.1 200 OK\r\ncontent-length: 1000\r\n\r\nRRBA"
                                    .getBytes(StandardCharsets.US_ASCII));
                    while (asked.getInputStream().read() >= 0) {
                        Thread.onSpinWait(); // what is asked for
                    }
                } catch (IOException closed) {
                    throw new UncheckedIOException(closed);
                }
            });
            once.setDaemon(true);
            once.start();
            String file = directory.resolve("stalled.backup").toString();
            Ran ran = Ran.at("http://127.0.0.1:" + stalling.getLocalPort(), "backup", "--to", file, "--timeout", "4s");
            assertThat(ran.code()).isEqualTo(ExitCode.NOT_APPLIED);
            assertThat(ran.err()).contains("nothing came for 4000 ms").hasLineCount(1);
        }
        try (var files = Files.list(directory)) {
            assertThat(files.toList()).as("nothing is left half written").isEmpty();
        }
    }

    @Test
    void aRestoreSaysWhatItNeeds() {
        run("put", "a", "1");
        String file = directory.resolve("store.backup").toString();
        run("backup", "--to", file);
        String into = directory.resolve("n1").toString();
        assertThat(Ran.run(Map.of(), "restore", "--from", file).err()).contains("--data-dir, --id, --cluster-id");
        assertThat(Ran.run(Map.of(), "restore", "--from", file, "--check", "--id", "n1")
                        .code())
                .isEqualTo(2);
        Ran same = Ran.run(
                Map.of(),
                "restore",
                "--from",
                file,
                "--data-dir",
                into,
                "--id",
                "n1",
                "--cluster-id",
                "test",
                "--initial-cluster",
                "n1=127.0.0.1:7001");
        assertThat(same.code()).isEqualTo(1);
        assertThat(same.err()).contains("another --cluster-id");
        Ran stranger = Ran.run(
                Map.of(),
                "restore",
                "--from",
                file,
                "--data-dir",
                into,
                "--id",
                "n9",
                "--cluster-id",
                "next",
                "--initial-cluster",
                "n1=127.0.0.1:7001");
        assertThat(stranger.code()).isEqualTo(2);
        assertThat(stranger.err()).contains("--id n9 is not in --initial-cluster");
        assertThat(Ran.run(Map.of(), "restore", "--from", into, "--check").err())
                .contains(into);
    }

    private Ran run(String... arguments) {
        return Ran.at(endpoint, arguments);
    }
}
