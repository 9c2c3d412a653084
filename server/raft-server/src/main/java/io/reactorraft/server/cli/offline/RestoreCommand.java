package io.reactorraft.server.cli.offline;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.store.proto.BackupHeader;
import io.reactorraft.server.backup.BackupReader;
import io.reactorraft.server.backup.Compression;
import io.reactorraft.server.backup.Predecessor;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.cli.console.Unfinished;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.serve.MemberFile;
import io.reactorraft.server.cli.serve.ServeSettings;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.text.SettingText;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code restore}: a new cluster that begins with what a backup holds. Run once for each of its first members, each with its
 * own directory; then they are started as ever.
 */
@Command(
        name = "restore",
        sortOptions = false,
        description = "Checks a backup, or makes an empty data directory that of a member of a new cluster which begins"
                + " with it. Run it for each of --initial-cluster, with the same file, and then start all of them: the cluster"
                + " begins once each has answered.")
public final class RestoreCommand extends Subcommand implements Callable<Integer> {

    /** The clock of the member that wrote the backup may be this far behind the cluster's. */
    private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(1);

    private static final Path STANDARD_INPUT = Path.of("-");

    @Option(
            names = "--from",
            paramLabel = "FILE",
            required = true,
            description = "The backup, plain or packed with gzip; - is standard input.")
    private Path from = Path.of("");

    @Option(
            names = "--check",
            fallbackValue = FlagValues.YES,
            description = "Only says whether the backup is whole, and what it holds.")
    private boolean check;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The member's data directory: empty, or not there.")
    private @Nullable Path dataDir;

    @Option(names = "--id", paramLabel = "ID", description = "The member.")
    private @Nullable String id;

    @Option(names = "--cluster-id", paramLabel = "NAME", description = "Of the new cluster: not that of the old one.")
    private @Nullable String clusterId;

    @Option(
            names = "--initial-cluster",
            paramLabel = "ID=HOST:PORT,...",
            description = "The members that start the new cluster, alike on each.")
    private String initialCluster = "";

    @Override
    public Integer call() throws IOException {
        Path directory = dataDir;
        String member = id == null ? null : SettingText.clean(id);
        String cluster = clusterId == null ? null : SettingText.clean(clusterId);
        if (check) {
            if (directory != null || member != null || cluster != null) {
                throw wrongUsage("--check writes nothing: leave the others out");
            }
            tell(load(new KeyValueStore()), "whole");
            return ExitCode.DONE;
        }
        if (directory == null || member == null || cluster == null || initialCluster.isEmpty()) {
            throw wrongUsage("--data-dir, --id, --cluster-id and --initial-cluster are needed, or --check");
        }
        List<Member> members = accepted(() -> ServeSettings.initialMembers(member, cluster, initialCluster));
        restore(directory, member, cluster, members);
        return ExitCode.DONE;
    }

    private void restore(Path directory, String member, String cluster, List<Member> members) throws IOException {
        if (Files.exists(directory.resolve(MemberFile.NAME))) {
            throw new RequestFailedException(
                    ExitCode.REFUSED, directory + " is in use by a member: restore into an empty directory");
        }
        KeyValueStore store = new KeyValueStore();
        BackupHeader header = load(store);
        if (header.getClusterId().equals(cluster)) {
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    "the backup was taken from cluster '" + cluster
                            + "': give the new one another --cluster-id, so that members of the old one stay apart");
        }
        store.prepareNewCluster();
        correctTime(store, header);
        try (Unfinished unfinished = Unfinished.filled(directory)) {
            RaftNode.builder(member, store)
                    .dataDir(directory)
                    .clusterId(cluster)
                    .members(members)
                    .found(store.snapshot().doOnNext(part -> unfinished.requireGoingOn()))
                    .block();
            Predecessor.write(directory, header);
            unfinished.finish(() -> MemberFile.of(member, cluster, members).write(directory));
        }
        tell(header, "restored into " + directory + " as " + member + " of " + cluster);
    }

    /**
     * The backup may be of a time when the cluster's clock was ahead. Its idempotency keys would then refuse new ones. Goes by the
     * backup alone, so that all members begin alike. Deadlines stay: keys would expire early if the writer's clock was behind.
     */
    static void correctTime(KeyValueStore store, BackupHeader header) {
        store.setBackIdempotencyKeys(
                Instant.ofEpochMilli(header.getTimeMillis()).plus(CLOCKS_DIFFER));
    }

    /** Reads all of it; what does not fit together is refused. */
    private BackupHeader load(KeyValueStore store) throws IOException {
        boolean isPiped = from.equals(STANDARD_INPUT);
        if (!isPiped && (!Files.exists(from) || Files.isDirectory(from))) {
            throw new RequestFailedException(ExitCode.REFUSED, from + " is no file");
        }
        String name = isPiped ? "standard input" : from.toString();
        try (InputStream file = isPiped ? System.in : Files.newInputStream(from);
                InputStream in = Compression.unpacked(file)) {
            BackupReader reader = new BackupReader(name, in);
            reader.into(store);
            return reader.header();
        } catch (EOFException | ZipException ofGzip) {
            String why = ofGzip instanceof EOFException ? "it breaks off" : String.valueOf(ofGzip.getMessage());
            throw new RequestFailedException(ExitCode.REFUSED, name + " is packed with gzip, and is damaged: " + why);
        }
    }

    private void tell(BackupHeader header, String what) {
        root.out.println(SettingText.shown(from + ": revision " + header.getRevision() + " of cluster "
                + header.getClusterId() + ", written " + Instant.ofEpochMilli(header.getTimeMillis()) + "; " + what));
    }
}
