package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.testkit.TestRaft;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application with the coordination, whose node runs in memory and leads once it has started. */
public final class TestMember {
    private TestMember() {}

    /** For one run. */
    public static ApplicationContextRunner application() {
        TestRaft raft = new TestRaft().part("coordination", Coordination::state);
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class))
                .withBean(TestRaft.class, () -> raft)
                .withBean("node", RaftNode.class, raft::node, node -> node.setDependsOn("testRaft"));
    }
}
