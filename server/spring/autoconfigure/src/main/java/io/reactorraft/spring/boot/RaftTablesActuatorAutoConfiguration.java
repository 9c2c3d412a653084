package io.reactorraft.spring.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.boot.internal.monitoring.EndpointAccess;
import io.reactorraft.spring.boot.internal.monitoring.TableMeters;
import io.reactorraft.spring.boot.internal.monitoring.TablesEndpoint;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import io.reactorraft.spring.boot.internal.tables.TablesWatch;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Adds the meters of the tables, and {@code /actuator/rafttables} where the application exposes it. */
@AutoConfiguration(
        after = RaftCoordinationAutoConfiguration.class,
        afterName = {"org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
public class RaftTablesActuatorAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnSingleCandidate(MeterRegistry.class)
    @ConditionalOnBean({NodeRunner.class, TablesWatch.class})
    static class MetersConfiguration {

        @Bean
        @Lazy(false)
        TableMeters raftTableMeters(MeterRegistry registry, TablesWatch watch) {
            TableMeters meters = new TableMeters(registry, watch);
            watch.listen(meters);
            return meters;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({WebEndpoint.class, ConditionalOnAvailableEndpoint.class})
    @ConditionalOnBean({NodeRunner.class, TablesWatch.class})
    static class EndpointConfiguration {

        @Bean
        @ConditionalOnAvailableEndpoint
        @Conditional(EndpointAccess.ToTables.class)
        TablesEndpoint raftTablesEndpoint(ObjectProvider<Tables> tables, ApplicationContext beans) {
            EndpointAccess access = EndpointAccess.ofTables(beans.getEnvironment());
            access.warnIfOpen(beans, "read and change all rows");
            return new TablesEndpoint(
                    () -> tables.getObject().admin(), access, BackupProperties.of(beans.getEnvironment()));
        }
    }
}
