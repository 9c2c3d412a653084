package io.reactorraft.examples.leadership;

import io.reactorraft.testkit.TestRaft;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** The node of a test is built without the application's customizers, so the test adds the part. */
class BoardInTestRaft implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof TestRaft raft ? raft.part("board", Board::new) : bean;
    }
}
