package io.reactorraft.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * What a directory held at one moment, and so what a process that was killed then would have left behind.
 *
 * @param files the contents, by the path within the directory
 */
record DirectoryImage(Set<Path> folders, Map<Path, ByteString> files) {
    private static final int MAX_IMAGES = 8;

    /** Waits for a moment in which nobody writes to the directory. */
    static DirectoryImage of(Path directory, Duration patience) throws IOException {
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < patience.toNanos()) {
            Optional<DirectoryImage> image = ifStill(directory);
            if (image.isPresent()) {
                return image.get();
            }
        }
        throw new AssertionError("the files in " + directory + " have changed without a pause for " + patience);
    }

    /** Does the work on this thread, and answers what another thread has seen in the directory meanwhile. */
    static Set<DirectoryImage> during(Callable<?> work, Path directory) throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        CountDownLatch watching = new CountDownLatch(1);
        FutureTask<Set<DirectoryImage>> watch = new FutureTask<>(() -> {
            Set<DirectoryImage> images = new LinkedHashSet<>();
            watching.countDown();
            while (!over.get() && images.size() < MAX_IMAGES) {
                ifStill(directory).ifPresent(images::add);
            }
            return images;
        });
        new Thread(watch, "directory-watch").start();
        try {
            watching.await();
            work.call();
        } finally {
            over.set(true);
        }
        return watch.get();
    }

    /** Nothing if the directory changed meanwhile: files that were read at different moments may never have been there together. */
    private static Optional<DirectoryImage> ifStill(Path directory) throws IOException {
        try {
            DirectoryImage first = read(directory);
            return first.equals(read(directory)) ? Optional.of(first) : Optional.empty();
        } catch (NoSuchFileException deleted) {
            return Optional.empty();
        } catch (UncheckedIOException failed) {
            if (failed.getCause() instanceof NoSuchFileException) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    private static DirectoryImage read(Path directory) throws IOException {
        Set<Path> folders = new TreeSet<>();
        Map<Path, ByteString> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                if (Files.isDirectory(path)) {
                    folders.add(directory.relativize(path));
                } else {
                    files.put(directory.relativize(path), UnsafeByteOperations.unsafeWrap(Files.readAllBytes(path)));
                }
            }
        }
        return new DirectoryImage(folders, files);
    }

    /** The files that both images have, with different contents. */
    List<Path> changedSince(DirectoryImage earlier) {
        return files.keySet().stream()
                .filter(file ->
                        earlier.files.containsKey(file) && !content(file).equals(earlier.content(file)))
                .toList();
    }

    ByteString content(Path file) {
        return files.getOrDefault(file, ByteString.EMPTY);
    }

    DirectoryImage with(Path file, ByteString content) {
        Map<Path, ByteString> changed = new TreeMap<>(files);
        changed.put(file, content);
        return new DirectoryImage(folders, changed);
    }

    void writeTo(Path directory) throws IOException {
        for (Path folder : folders) {
            Files.createDirectories(directory.resolve(folder));
        }
        for (Map.Entry<Path, ByteString> file : files.entrySet()) {
            try (OutputStream out = Files.newOutputStream(directory.resolve(file.getKey()))) {
                file.getValue().writeTo(out);
            }
        }
    }
}
