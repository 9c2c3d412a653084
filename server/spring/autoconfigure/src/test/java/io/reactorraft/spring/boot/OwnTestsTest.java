package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestContextManager;
import reactor.core.publisher.Mono;

/** The tests that an application had before it got the starter. */
class OwnTestsTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
    static class Application {}

    @Configuration(proxyBeanMethods = false)
    static class NoNode {}

    @SpringBootTest(classes = Application.class)
    static class WithoutProperties {}

    /** An address that no machine has, so no name server is asked. */
    @SpringBootTest(classes = Application.class, properties = "reactor-raft.discovery.name=192.0.2.1")
    static class WithTheNameOfProduction {}

    @SpringBootTest(
            classes = NoNode.class,
            properties = {"reactor-raft.discovery.name=localhost", "reactor-raft.discovery.state-may-be-lost=true"})
    static class Listed {}

    @SpringBootTest(
            classes = NoNode.class,
            properties = {
                "reactor-raft.discovery.name=192.0.2.1",
                "reactor-raft.standalone=false",
                "reactor-raft.discovery.state-may-be-lost=true"
            })
    static class Searches {}

    private static ConfigurableApplicationContext contextOf(Class<?> test) {
        return (ConfigurableApplicationContext)
                new TestContextManager(test).getTestContext().getApplicationContext();
    }

    @ParameterizedTest
    @ValueSource(classes = {WithoutProperties.class, WithTheNameOfProduction.class})
    void aTestThatCannotFindAGroupRunsStandalone(Class<?> test) {
        try (ConfigurableApplicationContext context = contextOf(test)) {
            assertThat(context.getBean(Instance.class).form()).isEqualTo(Form.STANDALONE);
            assertThat(context.getBean(Coordination.class)
                            .lock("stock")
                            .hold(Mono.just(7))
                            .block(Soon.LIMIT))
                    .isEqualTo(7);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Listed.class, Searches.class})
    void aTestThatIsListedOrDisablesStandaloneKeepsDiscovery(Class<?> test) {
        try (ConfigurableApplicationContext context = contextOf(test)) {
            assertThat(Form.of(context.getEnvironment(), context.getBeanFactory()))
                    .isEqualTo(Form.DISCOVERY);
        }
    }

    @Test
    void anApplicationWithSpringTestOnItsClassPathIsNoTest() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(NoNode.class)
                .web(WebApplicationType.NONE)
                .run("--reactor-raft.discovery.name=192.0.2.1", "--reactor-raft.discovery.state-may-be-lost=true")) {
            assertThat(Form.of(context.getEnvironment(), context.getBeanFactory()))
                    .isEqualTo(Form.DISCOVERY);
        }
    }
}
