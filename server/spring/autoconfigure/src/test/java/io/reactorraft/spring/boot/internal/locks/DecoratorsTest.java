package io.reactorraft.spring.boot.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.internal.node.InjectedNode;
import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A decorator that inherits a default method would hide what the real object does. Spring cannot advise a final class. */
class DecoratorsTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                InjectedNode.class,
                WatchedCoordination.class,
                WatchedLock.class,
                WatchedBlockingLock.class,
                WatchedElection.class,
                WatchedMap.class,
                WatchedAdmin.class
            })
    void aDecoratorInheritsNoDefaultMethodAndIsNotFinal(Class<?> decorator) {
        assertThat(decorator.getMethods()).noneMatch(Method::isDefault);
        assertThat(decorator).isNotFinal();
    }
}
