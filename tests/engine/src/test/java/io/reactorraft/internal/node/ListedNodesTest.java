package io.reactorraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Ending;
import io.reactorraft.RaftNode;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Sinks;

class ListedNodesTest {
    private final ListedNodes listed = new ListedNodes();

    /** Lists a node that ends when the test says so. */
    private Sinks.One<Ending> add(String group) {
        Sinks.One<Ending> closed = Sinks.one();
        listed.add((RaftNode<?, ?>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (node, method, arguments) -> switch (method.getName()) {
                    case "groupId" -> group;
                    case "closed" -> closed.asMono();
                    case "equals" -> Proxy.getInvocationHandler(node).equals(Proxy.getInvocationHandler(arguments[0]));
                    default -> throw new UnsupportedOperationException(method.getName());
                }));
        return closed;
    }

    @Test
    void ofTheNodesThatHaveEndedOnlyAFailedOneStays() {
        add("running");
        add("stopped").tryEmitValue(Ending.STOPPED);
        add("removed").tryEmitValue(Ending.REMOVED);
        add("failed").tryEmitError(new IllegalStateException("on purpose"));
        assertThat(listed.byGroup().keySet()).containsExactly("failed", "running");
    }

    @Test
    void aLateEndDoesNotConcernTheNextNodeOfTheGroup() {
        Sinks.One<Ending> former = add("a");
        add("a");
        former.tryEmitValue(Ending.STOPPED);
        assertThat(listed.byGroup().keySet()).containsExactly("a");
    }

    @Test
    void beyondTheLimitTheEarliestFailureIsForgotten() {
        add("rebuilt").tryEmitError(new IllegalStateException("on purpose"));
        add("rebuilt");
        for (int i = 0; i <= ListedNodes.MAX_FAILED_NODES; i++) {
            add("failed-" + i).tryEmitError(new IllegalStateException("on purpose"));
        }
        assertThat(listed.byGroup().keySet())
                .hasSize(ListedNodes.MAX_FAILED_NODES + 1)
                .contains("rebuilt")
                .doesNotContain("failed-0");
    }
}
