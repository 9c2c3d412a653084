package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.RaftAutoConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An address that can never work ends the start with its property and its cause. */
class RefusedAddressesTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "id=n1 members=n1=127.0.0.1:0,n2=http://127.0.0.1:7002 | members | leave out http://",
                "id=n1 members=n1=127.0.0.1:0 listen=7001 | listen | both a host and a port",
                "id=n1 address=127.0.0.1:0 join=127.0.0.1:7002/raft | join | leave out any path",
                "id=orders-0 dns.service=.svc | dns | a name is missing before a dot",
                "standalone=false discovery.name=localhost discovery.state-may-be-lost=true address=me@127.0.0.1:7001 | address | leave out any user"
            })
    void thePropertyAndTheCauseAreNamed(String properties, String property, String cause) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class))
                .withPropertyValues(
                        properties.replaceAll("(^| )", "$1reactor-raft.").split(" ", -1))
                .withPropertyValues("reactor-raft.data-dir=" + directory)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("reactor-raft." + property + ": ")
                        .hasStackTraceContaining(cause));
        assertThat(directory).isEmptyDirectory();
    }
}
