package io.reactorraft.server.cli.remote;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.OutputLostException;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Server-sent events, from whichever member has them: a stream that ends, breaks off or stalls is resumed behind its last
 * event. Once it was open, it outlasts any outage, and only a refusal ends it. Blocks: for the main thread.
 */
public final class ResumedStream {

    /** Something comes every 15 s, if only a comment: from whom nothing does has lost its power, or its network. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** What servers ask for, {@code retry: 1000}: one that is stopping would be asked without end. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration BETWEEN_WARNINGS = Duration.ofSeconds(10);

    private final Endpoints endpoints;
    private final Duration patience;
    private final Duration pause;
    private final BooleanSupplier readerHasGone;
    private final Consumer<String> warnings;
    private @Nullable Long warnedNanos;
    private boolean isOutage;

    /** Takes the events of the stream. */
    @FunctionalInterface
    public interface Reader {
        /** Takes one; answers whether it wants more. */
        boolean read(EventLines.Event event) throws IOException;
    }

    /** {@code readerHasGone} is asked about once a second. {@code warnings} takes the lines about outages. */
    public ResumedStream(Endpoints endpoints, BooleanSupplier readerHasGone, Consumer<String> warnings) {
        this(endpoints, readerHasGone, warnings, TIMEOUT, PAUSE);
    }

    ResumedStream(
            Endpoints endpoints,
            BooleanSupplier readerHasGone,
            Consumer<String> warnings,
            Duration patience,
            Duration pause) {
        this.warnings = warnings;
        this.endpoints = endpoints;
        this.patience = patience;
        this.pause = pause;
        this.readerHasGone = readerHasGone;
    }

    /** Hands them on until the reader has enough, or has gone: then it fails with an {@link OutputLostException}. */
    public void read(String path, Reader reader) throws IOException {
        read(path, reader, () -> {});
    }

    /** The same for a reader that buffers its output. {@code flush} runs before each wait, and at the end of a stream. */
    public void read(String path, Reader reader, Runnable flush) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>(Map.of("Accept", "text/event-stream"));
        InputStream body = open(path, headers);
        while (true) {
            boolean more;
            try (EventLines events = new EventLines(new Watchdog(body, patience, readerHasGone), flush)) {
                more = read(events, reader);
                String lastId = events.lastId();
                if (lastId != null) {
                    headers.put("Last-Event-ID", lastId);
                }
            } finally {
                flush.run();
            }
            requireReader();
            if (!more) {
                return;
            }
            endpoints.passOver(); // a member that is cut off would take the stream again
            body = reopen(path, headers);
        }
    }

    private InputStream open(String path, Map<String, String> headers) {
        Endpoints.Request request = new Endpoints.Request("GET", path, Map.copyOf(headers), null, true);
        return endpoints.open(request).body();
    }

    private InputStream reopen(String path, Map<String, String> headers) {
        while (true) {
            Endpoints.pause(pause);
            try {
                InputStream body = open(path, headers);
                if (isOutage) {
                    isOutage = false;
                    warnings.accept("connected again, to " + endpoints.current());
                }
                return body;
            } catch (RequestFailedException failed) {
                boolean mayPass = failed.exitCode() == ExitCode.NOT_APPLIED || failed.mayComeAbout();
                if (!mayPass || Thread.currentThread().isInterrupted()) {
                    throw failed;
                }
                requireReader();
                isOutage |= warn(failed.getMessage() + "; still trying");
            }
        }
    }

    /** Prints the warning unless another one was printed just before, and returns whether it did. */
    public boolean warn(String line) {
        long now = System.nanoTime();
        boolean isDue = warnedNanos == null || now - warnedNanos >= BETWEEN_WARNINGS.toNanos();
        if (isDue) {
            warnedNanos = now;
            warnings.accept(line);
        }
        return isDue;
    }

    private void requireReader() {
        if (readerHasGone.getAsBoolean()) {
            throw new OutputLostException("nobody reads the result any more", true);
        }
    }

    /** Returns whether more is wanted than this stream had. */
    private boolean read(EventLines events, Reader reader) throws IOException {
        EventLines.Event event = next(events);
        while (event != null && reader.read(event)) {
            event = next(events);
        }
        return event == null;
    }

    private EventLines.@Nullable Event next(EventLines events) {
        try {
            return events.next();
        } catch (IOException lost) {
            if (!readerHasGone.getAsBoolean()) {
                isOutage |= warn("lost the stream from " + endpoints.current() + "; reconnecting");
            }
            return null;
        }
    }
}
