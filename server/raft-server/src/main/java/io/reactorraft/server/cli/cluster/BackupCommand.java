package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.backup.BackupReader;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.OwnerOnly;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Unfinished;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.Watchdog;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code backup}: the whole store into a file or a pipe, checked on its way. */
@Command(
        name = "backup",
        sortOptions = false,
        description = "Writes the whole store, as it is now, to a file. Writes and reads go on meanwhile.",
        footer = {
            "",
            "Into a pipe: raft-server backup --to - | gzip > store.backup.gz. 'restore --check' says whether all of it is there."
        })
public final class BackupCommand extends ClientCommand {

    private static final String LINEARIZABLE = "linearizable";

    private static final long TELL_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Set<Path> STANDARD_OUTPUT = Set.of(Path.of("-"), Path.of("/dev/stdout"));

    private long toldNanos;

    @Option(
            names = "--to",
            paramLabel = "FILE",
            required = true,
            description = "The file; there must be none yet. - is standard output. With --keep, a folder.")
    private Path to = Path.of("");

    @Option(
            names = "--keep",
            paramLabel = "COUNT",
            description = "Names the backup by its time, in the existing folder of --to, and keeps so many backups"
                    + " of this cluster there. Backups of other clusters, and files with other names or with a time in"
                    + " the future, are never deleted.")
    private @Nullable Long keep;

    @Option(
            names = "--min-free",
            paramLabel = "SIZE",
            converter = FlagValues.Size.class,
            description =
                    "Fails with exit code 1 rather than leave less than this free on the disk. Default: no" + " limit.")
    private @Nullable Long minFreeBytes;

    @Option(
            names = "--consistency",
            paramLabel = LINEARIZABLE + "|lease|stale",
            converter = FlagValues.Word.class,
            defaultValue = LINEARIZABLE,
            description =
                    "How fresh. stale is what the member has, without a leader, too, or if it is quarantined. Default:"
                            + " ${DEFAULT-VALUE}.")
    private String consistency = "";

    @Override
    public Integer call() throws IOException {
        if (STANDARD_OUTPUT.contains(to)) {
            if (keep != null || minFreeBytes != null) {
                throw wrongUsage("--keep and --min-free do not apply to standard output");
            }
            BackupReader written = write(root.out);
            root.err.println(
                    "backup of revision " + written.header().getRevision() + ", " + written.offset() + " bytes");
            return ExitCode.DONE;
        }
        if (keep == null) {
            return show(to, writeFile(to, 0));
        }
        if (keep < 1) {
            throw wrongUsage("--keep must be at least 1");
        }
        try (BackupFolder folder = new BackupFolder(to, keep)) {
            Path file = folder.begin(Instant.now());
            BackupReader written = writeFile(file, folder.latestBytes());
            folder.finish(file, written.header(), root.err::println).forEach(old -> root.err.println("deleted " + old));
            return show(file, written);
        }
    }

    private int show(Path file, BackupReader written) {
        long revision = written.header().getRevision();
        long bytes = written.offset();
        ObjectNode result = Json.object().put("revision", revision).put("bytes", bytes);
        return show(
                keep == null ? result : result.put("file", file.toString()),
                "backup of revision " + revision + ", " + bytes + " bytes, in " + file);
    }

    /** What another one is writing under this name is left to that one. */
    private BackupReader writeFile(Path file, long expectedBytes) throws IOException {
        if (Files.exists(file)) {
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    file + " exists: give another name, or "
                            + (Files.isDirectory(file) ? "--keep to write into this folder" : "remove it"));
        }
        Path temporary = file.resolveSibling(file.getFileName() + ".part");
        FileChannel channel;
        try {
            channel = FileChannel.open(
                    temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OwnerOnly.file());
        } catch (FileAlreadyExistsException taken) {
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    temporary + " exists: another backup is being written to it, or was cut short; give another name,"
                            + " or remove it");
        }
        try (Unfinished unfinished = Unfinished.made(temporary)) {
            BackupReader written;
            try (channel) {
                OutputStream output = Channels.newOutputStream(channel);
                written = write(
                        minFreeBytes == null
                                ? output
                                : new DiskReserve(
                                        output, temporary.toFile()::getUsableSpace, minFreeBytes, expectedBytes));
                channel.force(true);
            }
            unfinished.finish(() -> Files.move(temporary, file)); // refuses to take the place of another file
            return written;
        }
    }

    private BackupReader write(OutputStream output) throws IOException {
        String fresh = consistency.toLowerCase(Locale.ROOT);
        String path = "/v1/backup?consistency=" + KeyPath.encoded(fresh);
        InputStream in = new Endpoints(client).open(Endpoints.Request.get(path)).body();
        try (Watchdog watched = new Watchdog(in, client.timeout, () -> false)) {
            return watched.orStalled(() -> {
                OutputStream copy = new BufferedOutputStream(output, 1 << 16);
                BackupReader reader = new BackupReader("the backup", new BufferedInputStream(watched, 1 << 16), copy);
                toldNanos = System.nanoTime();
                reader.toItsEnd(() -> tell(reader.offset()));
                copy.flush();
                return reader;
            });
        }
    }

    /** Now and then, how far it is. */
    private void tell(long bytes) {
        long now = System.nanoTime();
        if (now - toldNanos > TELL_EVERY_NANOS) {
            toldNanos = now;
            root.err.println(bytes + " bytes so far");
        }
    }
}
