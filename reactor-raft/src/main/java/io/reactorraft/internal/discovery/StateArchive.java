package io.reactorraft.internal.discovery;

import io.reactorraft.spi.RaftSchedulers;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SortedMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Writes a state in the format that {@code SavedState} reads. One step at a time, on Reactor's threads for blocking work. */
final class StateArchive {

    private final Path file;
    private final FileChannel channel;
    private final ZipOutputStream zip;
    private volatile boolean isWhole;

    /** Only the owner can read the file. */
    private StateArchive(Path directory, String prefix) throws IOException {
        file = Files.createTempFile(directory, prefix, ".zip");
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        zip = new ZipOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    }

    /** Emits the new file once it is durable. A file that is not whole is removed. */
    static Mono<Path> write(Path directory, String prefix, SortedMap<String, Flux<ByteBuffer>> states) {
        return Mono.usingWhen(
                Mono.fromCallable(() -> new StateArchive(directory, prefix)).subscribeOn(RaftSchedulers.blocking()),
                archive -> Flux.fromIterable(states.entrySet())
                        .concatMap(state -> archive.add(state.getKey(), state.getValue()))
                        .then(step(archive::finish))
                        .thenReturn(archive.file),
                archive -> step(archive::close));
    }

    private Mono<Void> add(String part, Flux<ByteBuffer> buffers) {
        String folder = part.isEmpty() ? "application/" : "parts/" + part + "/";
        return step(() -> zip.putNextEntry(new ZipEntry(folder)))
                .thenMany(buffers.index().concatMap(each -> step(() -> put(folder + each.getT1(), each.getT2()))))
                .then();
    }

    private void put(String name, ByteBuffer buffer) throws IOException {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        zip.putNextEntry(new ZipEntry(name));
        zip.write(bytes);
    }

    private void finish() throws IOException {
        zip.finish();
        zip.flush();
        channel.force(true);
        isWhole = true;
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
