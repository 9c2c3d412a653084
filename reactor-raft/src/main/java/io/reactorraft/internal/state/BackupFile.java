package io.reactorraft.internal.state;

import io.reactorraft.Codec;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Writes a state in the format that {@code SavedState} reads. One step at a time, on Reactor's threads for blocking work. */
public final class BackupFile {

    private static final int BUFFER_BYTES = 64 << 10;

    private final Path file;
    private final FileChannel channel;
    private final ZipOutputStream zip;
    private volatile boolean isWhole;

    /**
     * What a backup holds, by the name of the part.
     *
     * @param versions of the rules that were in effect when the states were captured
     */
    public record Backup(SortedMap<String, Flux<ByteBuffer>> states, Map<String, Integer> versions) {

        public Flux<ByteBuffer> application() {
            return states.getOrDefault("", Flux.empty());
        }

        public SortedMap<String, Flux<ByteBuffer>> parts() {
            return states.tailMap("\0");
        }
    }

    /** Only the owner can read the file. */
    private BackupFile(Path directory, String prefix) throws IOException {
        file = Files.createTempFile(directory, prefix, ".zip");
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        zip = new ZipOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES));
        zip.setLevel(Deflater.BEST_SPEED);
    }

    /** Emits the new file once it is durable. A file that is not whole is removed. */
    public static Mono<Path> write(Path directory, String prefix, SortedMap<String, Flux<ByteBuffer>> states) {
        return write(directory, prefix, archive -> CapturedStates.readEach(states, archive::add), null);
    }

    /** Replaces this file by a whole, durable backup. The states are captured only if a file can be made. */
    public static Mono<Void> writeTo(Path file, Mono<Backup> backup) {
        return write(
                        directoryOf(file),
                        file.getFileName() + ".unfinished-",
                        archive -> backup.flatMap(archive::addBackup),
                        file)
                .then();
    }

    private static Mono<Path> write(
            Path directory, String prefix, Function<BackupFile, Mono<Void>> fill, @Nullable Path backup) {
        return Mono.usingWhen(
                Mono.fromCallable(() -> new BackupFile(directory, prefix))
                        .subscribeOn(RaftSchedulers.blocking())
                        .doOnDiscard(
                                BackupFile.class,
                                unused -> step(unused::close).onErrorComplete().subscribe()),
                archive -> fill.apply(archive)
                        .then(step(() -> archive.finish(backup == null ? archive.file : backup)))
                        .thenReturn(archive.file),
                archive -> step(archive::close));
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent(), "a root directory is no file");
    }

    private Mono<Void> add(String part, Flux<ByteBuffer> buffers) {
        String folder = part.isEmpty() ? "application/" : "parts/" + part + "/";
        return step(() -> zip.putNextEntry(new ZipEntry(folder)))
                .thenMany(buffers.index().concatMap(each -> step(() -> put(folder + each.getT1(), each.getT2()))))
                .then();
    }

    private void put(String name, ByteBuffer buffer) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        put(buffer);
    }

    private Mono<Void> addBackup(Backup backup) {
        return CapturedStates.readEach(
                backup.states, (part, buffers) -> addAsOne(part, backup.versions.getOrDefault(part, 0), buffers));
    }

    /** Whoever writes or reads an archive keeps all its entries in memory, and a store may emit millions of buffers. */
    private Mono<Void> addAsOne(String part, int version, Flux<ByteBuffer> buffers) {
        String folder = "backup-1/" + (part.isEmpty() ? "application/" : "parts/" + part + "/");
        return step(() -> {
                    put(folder + "version", Codec.utf8().encode(String.valueOf(version)));
                    zip.putNextEntry(new ZipEntry(folder + "buffers"));
                })
                .thenMany(buffers.concatMap(buffer -> step(() -> putWithLength(buffer))))
                .then();
    }

    private void putWithLength(ByteBuffer buffer) throws IOException {
        put(ByteBuffer.allocate(Integer.BYTES).putInt(0, buffer.remaining()));
        put(buffer);
    }

    private void put(ByteBuffer buffer) throws IOException {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        zip.write(bytes);
    }

    private void finish(Path target) throws IOException {
        zip.finish();
        zip.flush();
        channel.force(true);
        zip.close();
        Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        isWhole = true;
        Folders.sync(directoryOf(target));
    }

    private void close() throws IOException {
        try (channel) {
            zip.close();
        } finally {
            if (!isWhole) {
                Files.deleteIfExists(file);
            }
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static Mono<Void> step(Step step) {
        return Mono.<Void>fromCallable(() -> {
                    step.run();
                    return null;
                })
                .subscribeOn(RaftSchedulers.blocking());
    }
}
