package io.reactorraft;

import io.reactorraft.spi.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads a file of {@link RaftNode#backup} or of {@link DiscoveryStatus#savedStates}, for {@link StateMachine#restore} of a new state machine or for {@link
 * RaftNodeBuilder#found}.
 *
 * <p>The file is a ZIP archive with one entry for each buffer of {@link StateMachine#snapshot}: {@code application/N}, or {@code
 * parts/NAME/N}. The streams signal on a thread that may block.
 */
public final class SavedState {

    private SavedState() {}

    /** The buffers of the application's own state machine. */
    public static Flux<ByteBuffer> read(Path file) {
        return buffers(file, "application/");
    }

    /** The buffers of a part. Errors: {@link IllegalArgumentException} if the file has no such part. */
    public static Flux<ByteBuffer> read(Path file, String part) {
        return buffers(file, "parts/" + part + "/");
    }

    private static Flux<ByteBuffer> buffers(Path file, String folder) {
        return Flux.using(
                        () -> new ZipFile(file.toFile()),
                        zip -> Flux.fromIterable(entries(zip, folder))
                                .concatMap(entry -> Mono.fromCallable(() -> bytes(zip, entry)), 0),
                        SavedState::close)
                .subscribeOn(RaftSchedulers.blocking());
    }

    private static List<? extends ZipEntry> entries(ZipFile zip, String folder) {
        if (zip.getEntry(folder) == null) {
            throw new IllegalArgumentException(zip.getName() + " holds no state under " + folder);
        }
        return zip.stream()
                .filter(entry -> entry.getName().startsWith(folder)
                        && entry.getName().substring(folder.length()).matches("[0-9]+"))
                .toList();
    }

    private static ByteBuffer bytes(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            return ByteBuffer.wrap(in.readAllBytes());
        }
    }

    private static void close(ZipFile zip) {
        try {
            zip.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
