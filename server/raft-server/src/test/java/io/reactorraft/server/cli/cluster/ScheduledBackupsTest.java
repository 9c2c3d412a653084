package io.reactorraft.server.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.BackupHeader;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import io.reactorraft.server.backup.BackupReader;
import io.reactorraft.server.backup.BackupStream;
import io.reactorraft.server.cli.Ran;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.member.FakeServers;
import io.reactorraft.server.member.Server;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import reactor.core.publisher.Flux;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The commands of the unit and of the CronJob, against a server with the files that {@code certs} makes. */
@Tag("slow")
class ScheduledBackupsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static Server server;
    private static String endpoint;
    private static Path client;
    private static BackupHeader own;

    @TempDir
    Path backups;

    @BeforeAll
    static void start() throws IOException {
        Path certs = directory.resolve("certs");
        assertThat(Ran.run(Map.of(), "certs", "--out", certs.toString(), "n1=127.0.0.1")
                        .code())
                .isZero();
        client = certs.resolve("client");
        Files.delete(client.resolve("admin.token")); // the profile names it, and the jobs do not get it
        ClientTls tls = new ClientTls(certs.resolve("n1/cert.pem"), certs.resolve("n1/key.pem"), null, null);
        server = FakeServers.whole(new SecurityFiles(null, tls, certs.resolve("n1/tokens"), Set.of()));
        endpoint =
                "https://" + Objects.requireNonNull(server.start().block(SOON)).http();
        Path sample = directory.resolve("sample.backup");
        Ran.at(
                endpoint,
                "backup",
                "--to=" + sample,
                "--profile=" + client.resolve("profile.yaml"),
                "--token-file=" + client.resolve("read.token"));
        own = new BackupReader("the sample", new ByteArrayInputStream(Files.readAllBytes(sample))).header();
    }

    @AfterAll
    static void stop() {
        server.stop().block(SOON);
    }

    private Ran unit(int keep, String minFree) throws IOException {
        String unit =
                Files.readString(Path.of("deploy/systemd/raft-backup.service")).replace("\\\n", "");
        return Ran.at(
                endpoint,
                Stream.of(unit.replaceFirst("(?s).*\nExecStart=\\S+ ([^\n]*).*", "$1")
                                .split(" +"))
                        .map(word -> word.replace("${KEEP}", Integer.toString(keep))
                                .replace("${MIN_FREE}", minFree)
                                .replace("/var/lib/raft-backup", backups.toString())
                                .replace("/etc/raft-backup", client.toString()))
                        .toArray(String[]::new));
    }

    private Path old(int year, String suffix) throws IOException {
        return old(year, suffix, own);
    }

    private Path old(int year, String suffix, BackupHeader header) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuffer piece : BackupStream.of(header, Flux.empty()).toIterable()) {
            bytes.write(ByteString.copyFrom(piece).toByteArray());
        }
        return Files.write(backups.resolve("raft-" + year + "0101T000000.000Z.backup" + suffix), bytes.toByteArray());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(each -> !each.toString().endsWith(".lock")).toList();
        }
    }

    /** Returns the file that the command names, which must be a whole backup. */
    private static Path written(Ran ran) {
        assertThat(ran.code()).as(ran.err()).isZero();
        String file = ran.out().strip().replaceFirst(".*? bytes, in ", "");
        assertThat(Ran.run(Map.of(), "restore", "--from", file, "--check").code())
                .isZero();
        return Path.of(file);
    }

    @Test
    void theCronJobWritesABackup() throws IOException {
        List<String> command = new ArrayList<>();
        for (Object document : new Yaml().loadAll(Files.readString(Path.of("deploy/kubernetes/backup.yaml")))) {
            for (JsonNode word :
                    new ObjectMapper().<JsonNode>valueToTree(document).findPath("args")) {
                command.add(word.asString()
                        .replace("=/backups", "=" + backups)
                        .replace("=/client", "=" + client)
                        .replace("https://raft:8001", endpoint));
            }
        }
        assertThat(written(Ran.run(Map.of(), command))).hasParent(backups);
    }

    @Test
    void theOldestBackupAndAPartialFileGoAndOtherFilesStay() throws IOException {
        old(2001, "");
        old(2003, ".part");
        List<Path> expected = List.of(old(2002, ""), old(2000, ".gz"), written(unit(2, "1MiB")));
        assertThat(files()).hasSameElementsAs(expected);
    }

    @Test
    void onlyBackupsOfThisClusterAreDeletedAndEachIsNamed() throws IOException {
        Path otherName = old(2001, "", own.toBuilder().setClusterId("staging").build());
        Path sameName = old(2002, "", own.toBuilder().setHistoryId("another").build());
        Path unreadable = Files.writeString(old(2003, ""), "damaged");
        Path deleted = old(2000, "");

        Ran ran = unit(1, "1MiB");

        assertThat(files()).containsExactlyInAnyOrder(otherName, sameName, unreadable, written(ran));
        assertThat(ran.err()).contains("deleted " + deleted, "of another cluster or cannot be read: 3");
    }

    @Test
    void aBackupFromTheFutureDisplacesNoOther() throws IOException {
        Path future = old(9999, "");
        Path previous = old(2002, "");
        old(2001, "");
        Path written = written(unit(2, "1MiB"));
        assertThat(files()).containsExactlyInAnyOrder(previous, written, future);
    }

    @Test
    void aFailedBackupRemovesNoOther() throws IOException {
        List<Path> kept = List.of(old(2001, ""), old(2002, ""), old(2003, ""));
        Ran ran = unit(2, Files.getFileStore(backups).getTotalSpace() + "B");
        assertThat(ran.code()).as(ran.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(ran.err()).contains("no room for the backup").hasLineCount(1);
        assertThat(unit(0, "1MiB").code()).isEqualTo(ExitCode.USAGE);
        assertThat(files()).hasSameElementsAs(kept);
    }

    @Test
    void aBackupThatHasGrownStopsBeforeTheReserve() {
        ByteArrayOutputStream disk = new ByteArrayOutputStream();
        DiskReserve file = new DiskReserve(disk, () -> 2L * DiskReserve.STEP_BYTES - disk.size(), 1, 0);
        assertThatThrownBy(() -> {
                    file.write(new byte[DiskReserve.STEP_BYTES]);
                    file.write(1);
                })
                .hasMessageContaining("no room for the backup");
        assertThat(disk.size()).isEqualTo(DiskReserve.STEP_BYTES);
    }

    @Test
    void aSecondCommandLeavesTheFileOfTheFirstAlone() throws IOException {
        try (BackupFolder first = new BackupFolder(backups, 1)) {
            Path partial = Files.createFile(Path.of(first.begin(Instant.EPOCH) + ".part"));
            assertThat(unit(1, "1MiB").err()).contains("another backup is being written");
            assertThat(files()).containsExactly(partial);
        }
    }
}
