package io.reactorraft.internal.state;

import io.reactorraft.SavedState;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out what a backup holds, and whether a program can restore all of it. The states are read by {@link SavedState}. */
public final class BackupContents {

    /** Matches the entry that begins a state, in a backup or in the file of a state that was set aside. The group is a part's name. */
    private static final Pattern STATE = Pattern.compile("(?:backup-1/)?(?:application|parts/(.+))/(?:buffers|0)");

    private BackupContents() {}

    /**
     * Signals on a thread that may block. A version is that of the program if the file names none. The application's version is 0 if
     * the file has no bytes for it.
     */
    public static Mono<BackupFile.Backup> read(Path file, Program program) {
        return Mono.fromCallable(() -> {
                    try (ZipFile zip = new ZipFile(file.toFile())) {
                        return read(file, zip, program);
                    } catch (IOException unreadable) {
                        throw new StartRefusedException(
                                StartRefusedException.Kind.DAMAGED,
                                file
                                        + (Files.exists(file)
                                                ? " is no backup: " + unreadable.getMessage()
                                                : " does not exist"),
                                unreadable);
                    }
                })
                .subscribeOn(RaftSchedulers.blocking());
    }

    private static BackupFile.Backup read(Path file, ZipFile zip, Program program) throws IOException {
        SortedMap<String, Flux<ByteBuffer>> states = new TreeMap<>();
        Map<String, Integer> versions = new HashMap<>();
        boolean isBackup = false;
        for (ZipEntry entry : Collections.list(zip.entries())) {
            Matcher state = STATE.matcher(entry.getName());
            isBackup |= state.matches();
            String part = state.matches() ? Objects.requireNonNullElse(state.group(1), "") : null;
            if (part == null || (part.isEmpty() && entry.getSize() == 0)) {
                continue;
            }
            int known = part.isEmpty() ? program.stateVersion() : program.latest(part);
            ZipEntry written = zip.getEntry(entry.getName().replaceFirst("[^/]+$", "version"));
            int version = written == null ? known : versionIn(zip, written);
            if (known == 0 || version > known) {
                throw new StartRefusedException(
                        StartRefusedException.Kind.NEWER,
                        file + " holds the state of " + Machine.describe(part)
                                + (known == 0
                                        ? ", which this program lacks"
                                        : " under version " + version + ", and this program knows only version "
                                                + known));
            }
            states.put(part, part.isEmpty() ? SavedState.read(file) : SavedState.read(file, part));
            versions.put(part, Math.max(version, RuntimeState.FIRST_RULES));
        }
        if (!isBackup) {
            throw new IOException("it holds no state");
        }
        return new BackupFile.Backup(states, versions);
    }

    private static int versionIn(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream text = zip.getInputStream(entry)) {
            return Integer.parseInt(new String(text.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
