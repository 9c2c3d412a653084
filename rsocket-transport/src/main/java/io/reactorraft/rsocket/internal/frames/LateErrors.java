package io.reactorraft.rsocket.internal.frames;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.util.context.Context;

/**
 * Keeps Reactor from logging an error that arrives after its stream has ended. A stream may time out or be cancelled at the moment when its
 * connection ends. RSocket then has an error without a subscriber, which Reactor would log as dropped although it is harmless.
 */
public final class LateErrors {

    private static final Logger LOG = LoggerFactory.getLogger(LateErrors.class);
    private static final String REACTORS_KEY = "reactor.onErrorDropped.local";

    private LateErrors() {}

    /** Adds a hook that logs dropped errors at DEBUG. Pass it to {@code contextWrite} at the end of every chain on an RSocket stream. */
    public static Context ignored(Context context) {
        Consumer<Throwable> ignored = error -> LOG.debug("after the end of a stream: {}", error.getMessage());
        return context.put(REACTORS_KEY, ignored);
    }
}
