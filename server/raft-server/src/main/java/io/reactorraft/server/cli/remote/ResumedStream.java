package io.reactorraft.server.cli.remote;

import io.reactorraft.server.cli.console.OutputLostException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Server-sent events, from whichever member has them: a stream that ends, breaks off or stalls is resumed behind its last
 * event. Blocks: for the main thread.
 */
public final class ResumedStream {

    /** Something comes every 15 s, if only a comment: from whom nothing does has lost its power, or its network. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** What servers ask for, {@code retry: 1000}: one that is stopping would be asked without end. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    private final Endpoints endpoints;
    private final Duration patience;
    private final Duration pause;
    private final BooleanSupplier readerHasGone;

    /** Takes the events of the stream. */
    @FunctionalInterface
    public interface Reader {
        /** Takes one; answers whether it wants more. */
        boolean read(EventLines.Event event) throws IOException;
    }

    /** {@code readerHasGone}: whether nobody will see the events; asked about once a second. */
    public ResumedStream(Endpoints endpoints, BooleanSupplier readerHasGone) {
        this(endpoints, readerHasGone, TIMEOUT, PAUSE);
    }

    ResumedStream(Endpoints endpoints, BooleanSupplier readerHasGone, Duration patience, Duration pause) {
        this.endpoints = endpoints;
        this.patience = patience;
        this.pause = pause;
        this.readerHasGone = readerHasGone;
    }

    /** Hands them on until the reader has enough, or has gone: then it fails with an {@link OutputLostException}. */
    public void read(String path, Reader reader) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>(Map.of("Accept", "text/event-stream"));
        boolean more = true;
        while (more) {
            Endpoints.Request request = new Endpoints.Request("GET", path, Map.copyOf(headers), null, true);
            InputStream body = endpoints.open(request).body();
            try (EventLines events = new EventLines(new Watchdog(body, patience, readerHasGone))) {
                more = read(events, reader);
                String lastId = events.lastId();
                if (lastId != null) {
                    headers.put("Last-Event-ID", lastId);
                }
            }
            if (readerHasGone.getAsBoolean()) {
                throw new OutputLostException("nobody reads the result any more", true);
            }
            if (more) {
                endpoints.passOver(); // a member that is cut off would take the stream again
                Endpoints.pause(pause);
            }
        }
    }

    /** Returns whether more is wanted than this stream had. */
    private static boolean read(EventLines events, Reader reader) throws IOException {
        EventLines.Event event = next(events);
        while (event != null && reader.read(event)) {
            event = next(events);
        }
        return event == null;
    }

    private static EventLines.@Nullable Event next(EventLines events) {
        try {
            return events.next();
        } catch (IOException lost) {
            return null;
        }
    }
}
