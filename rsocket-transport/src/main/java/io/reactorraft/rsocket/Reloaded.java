package io.reactorraft.rsocket;

import io.reactorraft.spi.RaftSchedulers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A value that is built from files, and is rebuilt when the files change. Where the new files cannot be used, what was
 * made before stays in use, and the log says so once.
 *
 * <p>Files are read on a scheduler that may block; {@link #now} may be called from any thread.
 */
public final class Reloaded<T> {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Reloaded.class);

    private final Source<T> source;
    private final Mono<T> first;
    private volatile @Nullable Made<T> made;
    private @Nullable Object unusable;
    private boolean said;

    /**
     * Builds the value from its files. Called on threads that may block; {@code toString} names it in the log.
     *
     * @param <T> what is made
     */
    public interface Source<T> {

        /** Equal to the last answer as long as there is nothing new. */
        Object version();

        /** Makes it; the message of an error names the file, and what is wrong with it. */
        T make() throws IOException;

        /** The same, in place of something that works: fails, too, if it is known not to work. */
        default T makeAnew() throws IOException {
            return make();
        }
    }

    private record Made<T>(Object version, T value) {}

    /** Reads nothing before {@link #first} is subscribed to. */
    public Reloaded(Source<T> source) {
        this.source = source;
        first = Mono.fromCallable(() -> use(source.version(), source.make()))
                .subscribeOn(RaftSchedulers.blocking())
                .cache();
    }

    /** A version of files: it changes when one of them is replaced or written. A file that is missing has one, too. */
    public static Object versionOf(Collection<Path> files) {
        return files.stream().map(Reloaded::versionOf).toList();
    }

    private static List<Object> versionOf(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(now.lastModifiedTime(), now.size(), String.valueOf(now.fileKey()));
        } catch (IOException unreadable) { // reading it tells why
            return List.of();
        }
    }

    /** What was made first; an error where the files cannot be used. */
    public Mono<T> first() {
        return first;
    }

    /** What is to be used now. Only after {@link #first} completed. */
    public T now() {
        return Objects.requireNonNull(made, "nothing is used before the files are read").value;
    }

    /** Looks for changed files every second, until disposed of. Holds no thread in between. */
    public Disposable watch() {
        return Flux.interval(POLL_INTERVAL, RaftSchedulers.timers())
                .onBackpressureDrop()
                .concatMap(tick -> Mono.fromRunnable(this::look).subscribeOn(RaftSchedulers.blocking()), 0)
                .subscribe(null, error -> LOG.warn("{} is no longer read again: {}", source, error.toString()));
    }

    /**
     * Checks the files once, and may block. Files are replaced one after the other, so unusable files are reported only
     * if they are still unusable at the next poll.
     */
    public synchronized void look() {
        Made<T> before = made;
        Object version;
        try {
            version = Objects.requireNonNull(source.version(), "it has no version");
        } catch (RuntimeException away) { // a program's own source may fail for a while
            if (!said) {
                said = true;
                LOG.warn("{} cannot be looked at, so what was read before counts: {}", source, away.toString());
            }
            return;
        }
        if (before == null || version.equals(before.version)) {
            unusable = null;
            said = false;
            return;
        }
        try {
            use(version, source.makeAnew());
            unusable = null;
            LOG.info("Uses {} from now on", source);
        } catch (IOException | RuntimeException wrong) {
            if (!version.equals(unusable)) {
                unusable = version;
                said = false;
            } else if (!said) {
                said = true;
                LOG.warn(
                        "{} changed and cannot be used, so what was read before counts: {}",
                        source,
                        wrong.getMessage());
            }
        }
    }

    private T use(Object version, T value) {
        made = new Made<>(version, value);
        return value;
    }
}
