package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.host.Library;
import io.reactorraft.spring.boot.internal.host.RemovedLockProperty;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Lets ShedLock keep its locks in the group, if the application has no other place for them. */
@AutoConfiguration(after = RaftCoordinationAutoConfiguration.class)
@ConditionalOnClass({Coordination.class, LockProvider.class})
@ConditionalOnBean(Coordination.class)
public class RaftShedLockAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ExtensibleLockProvider.class)
    static class Provider {
        @Bean
        static FallbackBean raftLockProviderFallback() {
            return RaftLockProvider.asFallback("raftLockProvider");
        }

        @Bean
        static RemovedLockProperty raftRemovedKeepLockProvider() {
            return new RemovedLockProperty("reactor-raft.shedlock.keep-lock-provider", "LockProvider");
        }
    }

    /** An application with an early ShedLock 4 starts as long as it has a provider of its own. */
    @Bean
    @ConditionalOnMissingClass("net.javacrumbs.shedlock.core.ExtensibleLockProvider")
    static BeanFactoryPostProcessor raftShedLockIsTooOld() {
        return beans -> {
            if (FallbackBean.namesOf(LockProvider.class, beans).isEmpty()) {
                Library.SHEDLOCK.require();
            }
        };
    }
}
