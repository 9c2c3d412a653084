package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that a group has saved in its store can be loaded, however the state machine cuts it into buffers. */
@Tag("slow")
class LargeBuffersTest {

    private final Deployment pods = new Deployment();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLargestSavedStateBeginsTheNextGroupAndReachesANewcomer(boolean isOfAPart) {
        int bytes = (32 << 20) - 1_024;
        List<Words> parts = new ArrayList<>();
        pods.store = new InMemoryGroupStore();
        pods.parts = () -> {
            parts.add(new Words(1));
            return Map.of("part", parts.get(parts.size() - 1));
        };
        Pod first = pods.bootstrap(1).get(0);
        Words large = isOfAPart ? parts.get(0) : first.state;
        large.words.add("x".repeat(bytes));
        pods.await(first.node.propose("kept"));

        pods.await(first.node.stop());
        large.words.clear();
        Pod newcomer = pods.bootstrap(2).get(1);

        assertThat((isOfAPart ? parts.get(2) : newcomer.state).words.get(0).length())
                .isEqualTo(bytes);
        assertThat(newcomer.state.words.contains("kept")).isTrue();
    }
}
