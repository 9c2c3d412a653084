package io.reactorraft.server.cli.serve;

import io.reactorraft.Member;
import io.reactorraft.server.text.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code member} of a data directory: whose it is, and how its cluster started. Written once the member started
 * for the first time; from then on it says so itself, and {@code --initial-cluster} is not asked for.
 *
 * @param initialCluster as the flag has it
 */
public record MemberFile(String id, String clusterId, String initialCluster) {

    public static final String NAME = "member";

    private static final int MAX_BYTES = 1 << 20;

    /** Of a member whose cluster started with these members. */
    public static MemberFile of(String id, String clusterId, List<Member> members) {
        return new MemberFile(
                id,
                clusterId,
                members.stream().map(each -> each.id() + "=" + each.address()).collect(Collectors.joining(",")));
    }

    /** What the directory says; null where it has no such file, as an empty one. */
    static @Nullable MemberFile read(Path directory) {
        Path file = directory.resolve(NAME);
        return Files.exists(file) ? parse(file, SavedText.read(file, MAX_BYTES)) : null;
    }

    /** A value may hold line ends, since a stored cluster id may have any character; so the names tell where each begins. */
    private static MemberFile parse(Path file, String text) {
        String lines = text;
        int end = lines.indexOf('\n');
        if (end > 0 && lines.charAt(end - 1) == '\r') {
            lines = lines.replace("\r\n", "\n"); // an editor changed all line ends: no id has one
        }
        return new MemberFile(
                value(file, lines, "id", "cluster-id"),
                value(file, lines, "cluster-id", "initial-cluster"),
                value(file, lines, "initial-cluster", ""));
    }

    private static String value(Path file, String lines, String name, String next) {
        int at = ("\n" + lines).indexOf("\n" + name + " ");
        if (at < 0) {
            throw new IllegalArgumentException(
                    file + " has no line '" + name + "': remove the file and give --initial-cluster again");
        }
        int from = at + name.length() + 1;
        int to = next.isEmpty() ? lines.indexOf('\n', from) : lines.indexOf("\n" + next + " ", from);
        return lines.substring(from, to < 0 ? lines.length() : to);
    }

    /** Writes it, durably, or not at all. */
    public void write(Path directory) {
        String text = "id " + id + "\ncluster-id " + clusterId + "\ninitial-cluster " + initialCluster + "\n";
        Path temporary = directory.resolve(NAME + ".new");
        try {
            Files.write(
                    temporary,
                    text.getBytes(StandardCharsets.UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.SYNC);
            Files.move(temporary, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel folder = FileChannel.open(directory)) {
                folder.force(true);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(directory.resolve(NAME) + " cannot be written (" + failed + ")", failed);
        }
    }
}
