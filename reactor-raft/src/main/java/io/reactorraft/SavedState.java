package io.reactorraft;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Reads a file written by {@link RaftNode#backup} or listed in {@link DiscoveryStatus#savedStates}. Pass the result to
 * {@link StateMachine#restore} on a new state machine, or to {@link RaftNodeBuilder#found}.
 *
 * <p>The file is a ZIP archive with one entry for each buffer of {@link StateMachine#snapshot}, named
 * {@code application/N} or {@code parts/NAME/N}. A backup instead has one entry for each state machine, such as
 * {@code backup-1/application/buffers}, in which each buffer has a four-byte length prefix. The entry {@code version}
 * beside it holds the {@linkplain Committed#version version} in effect as decimal text, unless release 0.7 or earlier wrote
 * the backup. The returned streams signal on a thread that may block.
 */
public final class SavedState {

    /** Matches the entry that begins the state of a part. */
    private static final Pattern PART = Pattern.compile("(?:backup-1/)?parts/(.+)/(?:buffers|0)");

    private static final Flux<ByteBuffer> DROP = Flux.<ByteBuffer>empty().hide();

    private SavedState() {}

    /**
     * Returns the value that tells {@link RaftNodeBuilder#found(Flux, java.util.Map)} to drop a part's saved state. The builder need not have
     * that part. If it does, the part starts empty.
     */
    public static Flux<ByteBuffer> drop() {
        return DROP;
    }

    /** Emits the snapshot buffers of the application's main state machine. */
    public static Flux<ByteBuffer> read(Path file) {
        return buffers(file, "application/");
    }

    /** Emits the snapshot buffers of a part. Fails with {@link IllegalArgumentException} if the part is missing. */
    public static Flux<ByteBuffer> read(Path file, String part) {
        return buffers(file, "parts/" + part + "/");
    }

    private static Flux<ByteBuffer> buffers(Path file, String folder) {
        return Flux.using(
                        () -> new ZipFile(file.toFile()),
                        zip -> {
                            ZipEntry all = zip.getEntry("backup-1/" + folder + "buffers");
                            Flux<ByteBuffer> buffers = all != null
                                    ? requireKnownVersion(zip, folder).thenMany(ofBackup(zip, all))
                                    : Flux.fromIterable(entries(zip, folder))
                                            .concatMap(entry -> Mono.fromCallable(() -> bytes(zip, entry)), 0);
                            return Flux.deferContextual(subscriber -> {
                                OmittedParts.requireNone(subscriber, zip.getName(), parts(zip));
                                return buffers;
                            });
                        },
                        SavedState::close)
                .subscribeOn(RaftSchedulers.blocking());
    }

    private static List<String> parts(ZipFile zip) {
        return zip.stream()
                .map(entry -> PART.matcher(entry.getName()))
                .filter(Matcher::matches)
                .map(part -> part.group(1))
                .toList();
    }

    private static Mono<Void> requireKnownVersion(ZipFile zip, String folder) {
        return Mono.justOrEmpty(zip.getEntry("backup-1/" + folder + "version"))
                .flatMap(entry -> Mono.fromCallable(() -> bytes(zip, entry)))
                .map(text -> Integer.parseInt(Codec.utf8().decode(text)))
                .flatMap(version -> Mono.deferContextual(subscriber -> {
                    KnownVersion.require(subscriber, zip.getName(), version);
                    return Mono.empty();
                }));
    }

    /** Reads one state machine's buffers from a backup. The entry's input stream is closed together with the ZIP file. */
    private static Flux<ByteBuffer> ofBackup(ZipFile zip, ZipEntry all) {
        return Flux.generate(() -> new CheckedInputStream(zip.getInputStream(all), new CRC32()), (in, sink) -> {
            try {
                ByteBuffer next = next(in);
                if (next != null) {
                    sink.next(next);
                } else if (in.getChecksum().getValue() == all.getCrc()) {
                    sink.complete();
                } else {
                    throw new IOException("its bytes do not match their checksum");
                }
            } catch (IOException failed) {
                sink.error(new IOException(zip.getName() + " cannot be read: " + failed.getMessage(), failed));
            }
            return in;
        });
    }

    private static @Nullable ByteBuffer next(InputStream in) throws IOException {
        byte[] head = in.readNBytes(Integer.BYTES);
        if (head.length == 0) {
            return null;
        }
        int length = head.length == Integer.BYTES ? ByteBuffer.wrap(head).getInt() : -1;
        byte[] bytes = in.readNBytes(Math.max(length, 0));
        if (bytes.length != length) {
            throw new IOException("it ends within a buffer");
        }
        return ByteBuffer.wrap(bytes);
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

    /**
     * Finds the parts whose saved state {@code found} would lose, because they are not {@code listed}. Like {@link KnownVersion}, it travels
     * here in the subscriber's context.
     */
    record OmittedParts(Set<String> listed) {
        /** Returns the same state. If it comes from a file that also has the state of such a part, it fails. */
        Flux<ByteBuffer> guard(Flux<ByteBuffer> state) {
            return state.contextWrite(context -> context.put(OmittedParts.class, this));
        }

        /** Throws if the subscriber founds a group without the state of one of the file's parts. */
        static void requireNone(ContextView subscriber, String file, Collection<String> parts) {
            OmittedParts omitted = subscriber.getOrDefault(OmittedParts.class, null);
            List<String> lost = omitted == null
                    ? List.of()
                    : parts.stream()
                            .filter(name -> !omitted.listed.contains(name))
                            .toList();
            if (!lost.isEmpty()) {
                throw new StartRefusedException(
                        StartRefusedException.Kind.FOREIGN,
                        file + " also holds the state of the parts " + lost
                                + ", which would be lost. Add each with part(...), and pass SavedState.read(file, name) for it in"
                                + " found(state, ofParts). To drop a part's state, pass SavedState.drop() for it");
            }
        }
    }
}
