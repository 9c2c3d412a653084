package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Lets ShedLock keep its locks in the group, if the application has no other place for them. */
@AutoConfiguration(after = RaftCoordinationAutoConfiguration.class)
@ConditionalOnClass({Coordination.class, LockProvider.class})
@ConditionalOnBean(Coordination.class)
public class RaftShedLockAutoConfiguration {

    @Bean
    @Conditional(OnlyWrappingLockProviders.class)
    ExtensibleLockProvider raftLockProvider(ConfigurableApplicationContext context) {
        return new RaftLockProvider(context);
    }
}
