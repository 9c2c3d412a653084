package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.RaftHost;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftEndpointAutoConfiguration;
import io.reactorraft.spring.boot.RaftHealth;
import io.reactorraft.spring.boot.RaftHealthAutoConfiguration;
import io.reactorraft.spring.boot.RaftHostAutoConfiguration;
import io.reactorraft.spring.boot.RaftMetricsAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Applications with a host on real files and a real port. */
final class Hosts {
    private Hosts() {}

    /** The only member of its groups. */
    static RaftHost alone(Path directory) {
        return RaftHost.builder("h1")
                .members("h1=127.0.0.1:" + FreePorts.one())
                .dataDir(directory.resolve("h1"))
                .build();
    }

    static ApplicationContextRunner application(RaftHost host) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RaftAutoConfiguration.class,
                        RaftHostAutoConfiguration.class,
                        RaftEndpointAutoConfiguration.class,
                        RaftMetricsAutoConfiguration.class,
                        RaftHealthAutoConfiguration.class))
                .withPropertyValues("management.endpoints.web.exposure.include=raft")
                .withBean("shards", RaftHost.class, () -> host);
    }

    static RaftHealth await(BeanFactory beans, String status) throws Exception {
        Soon.until(status, () -> RaftHealth.of(beans).status().equals(status));
        return RaftHealth.of(beans);
    }
}
