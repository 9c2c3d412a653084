package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Lets ShedLock keep its locks in the group, if the application has no other place for them. */
@AutoConfiguration(after = RaftCoordinationAutoConfiguration.class)
@ConditionalOnClass({Coordination.class, LockProvider.class})
@ConditionalOnBean(Coordination.class)
public class RaftShedLockAutoConfiguration {

    @Bean
    static FallbackBean raftLockProviderFallback() {
        return RaftLockProvider.asFallback("raftLockProvider");
    }
}
