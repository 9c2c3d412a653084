package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Refuses {@code @LeaderOnly} where it has no leadership to follow. The methods would otherwise run on every instance. */
public final class NoLeaderOnly implements BeanPostProcessor {
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!bean.getClass().getName().startsWith("org.springframework.")
                && !LeaderOnlyMethods.markedIn(bean.getClass()).isEmpty()) {
            throw new IllegalStateException(
                    "@LeaderOnly on bean '" + name + "' does not say which group of the RaftHost it"
                            + " follows. Declare the node of that group as a @Primary bean, or use node.whileLeader(...)");
        }
        return bean;
    }
}
