package io.reactorraft.internal.context;

import io.reactorraft.RaftException;
import io.reactorraft.spi.LogStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps a node that has stopped from writing to a log that stays open. The next node of the group reads that log at its start, and a late
 * write of the old node could take back a vote of the new one.
 *
 * <p><b>Threads.</b> Any.
 */
public final class LogFence {

    private static final Set<String> WRITES = Set.of("append", "mark", "compact");

    private final AtomicInteger outstanding = new AtomicInteger();
    private final Sinks.Empty<Void> drained = Sinks.empty();
    private volatile boolean isClosed;

    /** The same services, with the log behind this fence unless the node closes the log itself. */
    public NodeServices around(NodeServices services) {
        if (services.ownsLog()) {
            return services;
        }
        LogStore log = services.log();
        LogStore fenced = (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) -> call(log, method, arguments));
        return new NodeServices(
                services.transport(),
                services.ownsTransport(),
                fenced,
                false,
                services.snapshots(),
                services.ownsSnapshots(),
                services.metrics(),
                services.tracing());
    }

    private @Nullable Object call(LogStore log, Method method, Object @Nullable [] arguments) throws Throwable {
        Object answer;
        try {
            answer = WatchedService.opened(method).invoke(log, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
        return WRITES.contains(method.getName()) ? counted((Mono<?>) Objects.requireNonNull(answer)) : answer;
    }

    /** A cancel does not reach the log, which goes on with a write that it has taken. */
    private Mono<Void> counted(Mono<?> write) {
        return Mono.create(sink -> {
            outstanding.incrementAndGet(); // before the check, so that a later close waits for this write
            if (isClosed) {
                ended();
                sink.error(new RaftException.Stopped("the node has stopped, and writes nothing more", null));
                return;
            }
            write.doFinally(end -> ended()).subscribe(nothing -> {}, sink::error, sink::success);
        });
    }

    private void ended() {
        if (outstanding.decrementAndGet() == 0 && isClosed) {
            drained.tryEmitEmpty();
        }
    }

    /** Refuses further writes. Completes once the log has answered all earlier ones. */
    public Mono<Void> close() {
        return Mono.defer(() -> {
            outstanding.incrementAndGet();
            isClosed = true;
            ended();
            return drained.asMono();
        });
    }
}
