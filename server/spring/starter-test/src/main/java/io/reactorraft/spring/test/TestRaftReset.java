package io.reactorraft.spring.test;

import io.reactorraft.testkit.TestRaft;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Gives each test method the same beginning: the node leads, and no failure is left over. */
final class TestRaftReset implements TestExecutionListener {

    @Override
    public void beforeTestMethod(TestContext test) {
        if (TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), AutoConfigureTestRaft.class)) {
            test.getApplicationContext().getBeanProvider(TestRaft.class).ifAvailable(TestRaft::reset);
        }
    }
}
