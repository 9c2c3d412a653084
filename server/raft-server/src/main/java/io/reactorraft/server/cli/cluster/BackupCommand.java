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
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
            description = "The file; there must be none yet. - is standard output.")
    private Path to = Path.of("");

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
            BackupReader written = write(root.out);
            root.err.println(
                    "backup of revision " + written.header().getRevision() + ", " + written.offset() + " bytes");
            return ExitCode.DONE;
        }
        if (Files.exists(to)) {
            throw new RequestFailedException(ExitCode.REFUSED, to + " exists: give another name, or remove it");
        }
        BackupReader written = writtenTo(to.resolveSibling(to.getFileName() + ".part"));
        long revision = written.header().getRevision();
        long bytes = written.offset();
        return show(
                Json.object().put("revision", revision).put("bytes", bytes),
                "backup of revision " + revision + ", " + bytes + " bytes, in " + to);
    }

    /** What another one is writing under this name is left to that one. */
    private BackupReader writtenTo(Path temporary) throws IOException {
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
                written = write(Channels.newOutputStream(channel));
                channel.force(true);
            }
            unfinished.finish(() -> Files.move(temporary, to)); // refuses to take the place of another file
            return written;
        }
    }

    private BackupReader write(OutputStream output) throws IOException {
        String fresh = consistency.toLowerCase(Locale.ROOT);
        // Servers of release 0.2 and before know no other, and refuse the parameter.
        String path = "/v1/backup" + (fresh.equals(LINEARIZABLE) ? "" : "?consistency=" + KeyPath.encoded(fresh));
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
