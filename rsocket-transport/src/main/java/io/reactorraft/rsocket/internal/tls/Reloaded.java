package io.reactorraft.rsocket.internal.tls;

import io.reactorraft.spi.internal.RaftSchedulers;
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
 * A value that is built from files, and is rebuilt when the files change. If the new files are unusable, the previous value stays in use,
 * and one warning is logged.
 *
 * <p>Files are read on a scheduler that may block. Any thread may call {@link #now}.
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
     * Builds the value from its files, on threads that may block. Log messages identify the source by its {@code toString}.
     *
     * @param <T> the type of the value
     */
    public interface Source<T> {

        /** Returns an object that equals the previous result as long as the source has not changed. */
        Object version();

        /** Builds the value. The message of an exception should name the file and the problem. */
        T make() throws IOException;

        /** Builds a replacement for a working value. It should also fail for a value that cannot work, such as an expired certificate. */
        default T makeAnew() throws IOException {
            return make();
        }
    }

    private record Made<T>(Object version, T value) {}

    /** Creates the holder. Nothing is read until {@link #first} is subscribed to. */
    public Reloaded(Source<T> source) {
        this.source = source;
        first = Mono.fromCallable(() -> use(source.version(), source.make()))
                .subscribeOn(RaftSchedulers.blocking())
                .cache();
    }

    /** Returns a version that changes when one of the files is replaced or modified. A missing file is not an error here. */
    public static Object versionOf(Collection<Path> files) {
        return files.stream().map(Reloaded::versionOf).toList();
    }

    private static List<Object> versionOf(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(now.lastModifiedTime(), now.size(), String.valueOf(now.fileKey()));
        } catch (IOException unreadable) { // the error is reported when the file is read
            return List.of();
        }
    }

    /** Emits the initial value, or an error if the files are unusable. */
    public Mono<T> first() {
        return first;
    }

    /** Returns the current value. Call it only after {@link #first} has completed. */
    public T now() {
        return Objects.requireNonNull(made, "nothing is used before the files are read").value;
    }

    /** Checks the files for changes every second, until disposed. No thread is held between checks. */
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
        } catch (RuntimeException away) { // an application's source may fail temporarily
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
