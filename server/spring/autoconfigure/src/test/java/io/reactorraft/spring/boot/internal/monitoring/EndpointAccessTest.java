package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.RaftEndpointAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsActuatorAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsAutoConfiguration;
import io.reactorraft.spring.boot.TestMember;
import io.reactorraft.spring.boot.internal.monitoring.EndpointAccess.Level;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.server.SecurityWebFilterChain;

/** Spring Boot reads the properties too, and must come to the same result. */
@ExtendWith(OutputCaptureExtension.class)
class EndpointAccessTest {
    private static ApplicationContextRunner exposed(String property) {
        return TestMember.application()
                // As in an application. The runner's own environment converts only the exact names of constants.
                .withInitializer(
                        context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
                .withConfiguration(AutoConfigurations.of(
                        RaftEndpointAutoConfiguration.class,
                        RaftJobsAutoConfiguration.class,
                        RaftJobsActuatorAutoConfiguration.class))
                .withPropertyValues("management.endpoints.web.exposure.include=*", "management." + property);
    }

    @ParameterizedTest
    @CsvSource({
        "other=true, READ_ONLY, READ_ONLY",
        "endpoint.raft.access=unrestricted, UNRESTRICTED, READ_ONLY",
        "endpoint.raft.access=read_only, READ_ONLY, READ_ONLY",
        "endpoint.raftjobs.access=Unrestricted, READ_ONLY, UNRESTRICTED",
        "endpoints.access.default=none, NONE, NONE",
        "endpoints.access.max-permitted=read-only, READ_ONLY, READ_ONLY",
        "endpoint.raft.enabled=false, NONE, READ_ONLY"
    })
    @Tag("slow")
    void thePropertiesMeanWhatTheyDoInTheNewestSpringBoot(String property, Level raft, Level jobs, CapturedOutput log) {
        exposed(property).run(context -> {
            assertThat(EndpointAccess.ofRaft(context.getEnvironment()).level()).isEqualTo(raft);
            assertThat(context.containsBean("raftEndpoint")).isEqualTo(raft != Level.NONE);
            assertThat(context.containsBean("raftJobsEndpoint")).isEqualTo(jobs != Level.NONE);
            context.getBeanProvider(JobsEndpoint.class)
                    .ifAvailable(endpoint -> assertThat(
                                    endpoint.act("free", "stock", null).getBody())
                            .asString()
                            .contains(jobs == Level.READ_ONLY ? "read-only" : "nobody holds"));
            assertThat(log.getAll().contains("/actuator/raft is exposed without Spring Security"))
                    .isEqualTo(raft == Level.UNRESTRICTED);
        });
    }

    @Test
    void exposingAllEndpointsLetsNobodyChangeTheGroup() {
        exposed("other=true").run(context -> {
            RaftEndpoint endpoint = context.getBean(RaftEndpoint.class);
            assertThat(endpoint.status()).containsKey("members");
            assertThat(List.of(
                            endpoint.act("snapshot", null),
                            endpoint.act("remove", "n2", null),
                            endpoint.act("add", "n4", "host4:7001", null)))
                    .allSatisfy(answer -> assertThat(answer.getBody())
                            .asString()
                            .contains("set management.endpoint.raft.access=unrestricted"));
        });
    }

    @Test
    void withSpringSecurityThereIsNoWarning(CapturedOutput log) {
        exposed("endpoint.raft.access=unrestricted")
                .withBean(
                        SecurityWebFilterChain.class,
                        () -> ServerHttpSecurity.http().build())
                .run(context -> assertThat(context).hasBean("raftEndpoint"));
        assertThat(log).doesNotContain("without Spring Security");
    }
}
