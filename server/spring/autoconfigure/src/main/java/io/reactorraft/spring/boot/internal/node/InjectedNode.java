package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Consistency;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Fits the node into the life of the application. A bean may wait for {@code ready()}, a write or a read while it is made. The node's streams of leadership,
 * and its leader-only work, end when a shutdown begins.
 */
public record InjectedNode(LeadershipStreams streams, EarlyStart early) {

    public RaftNode<?, ?> of(RaftNode<?, ?> node) {
        return (RaftNode<?, ?>) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (proxy, method, arguments) -> call(node, proxy, method, arguments));
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object call(RaftNode<?, ?> node, Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        try {
            Object result = method.invoke(node, arguments);
            return switch (method.getName()) {
                case "leadership" -> streams.untilTheEnd((Flux<Leadership>) result);
                case "whileLeader" -> ((Flux<?>) result).takeUntilOther(streams.ended());
                case "ready" -> early.ifBlockedOn(((Mono<Void>) result).flux()).then();
                case "propose", "session", "read", "readIndex" ->
                    arguments != null && arguments[0] == Consistency.STALE
                            ? result
                            : early.afterFirstGroup((Mono<?>) result);
                case "proposeAll" -> early.afterFirstGroup((Flux<?>) result);
                default -> result;
            };
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }
}
