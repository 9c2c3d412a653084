package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.integration.IntegrationProperties;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** The starter beside the beans, the listeners and the multicaster that an application had before. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OtherBeansTest {
    private static final String WITH_A_ROLE = "reactor-raft.integration.roles=feed";

    private final List<String> heard = new CopyOnWriteArrayList<>();

    private static ApplicationContextRunner application(Class<?>... ofTheApplication) {
        return TestMember.application()
                .withConfiguration(AutoConfigurations.of(
                        RaftLockRegistryAutoConfiguration.class,
                        RaftShedLockAutoConfiguration.class,
                        RaftIntegrationAutoConfiguration.class))
                .withConfiguration(AutoConfigurations.of(ofTheApplication));
    }

    @AutoConfigureOrder(Integer.MAX_VALUE)
    static class LastLocks {
        @Bean
        @ConditionalOnMissingBean
        LockRegistry<?> ownRegistry() {
            return new DefaultLockRegistry();
        }

        @Bean
        @ConditionalOnMissingBean
        LockProvider ownProvider() {
            return wanted -> Optional.empty();
        }
    }

    @Test
    void theLocksOfTheLastAutoConfigurationStay(CapturedOutput log) {
        application(LastLocks.class).run(context -> {
            assertThat(context).getBeanNames(LockRegistry.class).containsExactly("ownRegistry");
            assertThat(context).getBeanNames(LockProvider.class).containsExactly("ownProvider");
        });

        assertThat(log).contains("[ownRegistry] serve as LockRegistry", "[ownProvider] serve as LockProvider");
    }

    @AutoConfigureOrder(Integer.MAX_VALUE)
    static class LastDefaults {
        @Bean
        RaftLeadership ownLeadership() {
            return new SettableLeadership();
        }

        @Bean
        @ConditionalOnMissingBean
        RaftConfig ownConfig() {
            return RaftConfig.defaults();
        }
    }

    @Test
    void aLaterBeanReplacesADefaultAndOneThatHasYieldedIsNamed(CapturedOutput log) {
        application(LastDefaults.class).run(context -> {
            assertThat(context).getBeanNames(RaftLeadership.class).containsExactly("ownLeadership");
            context.getBean(SettableLeadership.class).end();
        });

        assertThat(log).contains("LastDefaults#ownConfig is left out");
    }

    @AutoConfigureOrder(Integer.MAX_VALUE)
    static class LastTransport {
        @Bean
        RSocketTransportConfig ownTransportConfig() {
            return RSocketTransportConfig.defaults();
        }

        @Bean(autowireCandidate = false)
        RaftLeadership ofAnotherGroup() {
            return new SettableLeadership();
        }
    }

    @Test
    void aLaterConfigurationOfTheTransportCountsAndASecondaryBeanReplacesNothing() {
        application(RaftTlsAutoConfiguration.class, LastTransport.class)
                .run(context -> assertThat(context)
                        .hasSingleBean(RSocketTransport.class)
                        .hasBean("raftLeadership"));
    }

    private final class Listener implements ApplicationListener<OnGrantedEvent> {
        @Override
        public void onApplicationEvent(OnGrantedEvent event) {
            heard.add(event.getRole());
        }
    }

    private ApplicationContextRunner listening() {
        return application().withBean(Listener.class, Listener::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "false"})
    void withRolesOnlyTheEndpointsOfTheGroupsRoleHearOfTheGroup(String property, CapturedOutput log) {
        withEndpoints()
                .withPropertyValues(WITH_A_ROLE, IntegrationProperties.GROUP_EVENTS + "=" + property)
                .run(context -> Soon.until(
                        "both are granted",
                        () -> heard.containsAll(List.of("feed", "endpoints of feed", "endpoints of default"))));

        assertThat(heard).doesNotContain("default");
        assertThat(log.getAll().contains("do not hear the leadership of the Raft group"))
                .isEqualTo(property.isEmpty());
    }

    @Test
    void aPropertyKeepsTheEventsOfTheGroupBesideRoles(CapturedOutput log) {
        listening()
                .withPropertyValues(WITH_A_ROLE, IntegrationProperties.GROUP_EVENTS + "=true")
                .run(context -> Soon.until("both are granted", () -> heard.containsAll(List.of("feed", "default"))));

        assertThat(log).doesNotContain("listeners of OnGrantedEvent");
    }

    /** The endpoints are told instead of the listeners, so they show that the grant has come. */
    private ApplicationContextRunner withEndpoints() {
        SmartLifecycleRoleController controller = new SmartLifecycleRoleController(List.of(), List.of()) {
            @Override
            public void startLifecyclesInRole(String role) {
                heard.add("endpoints of " + role);
            }
        };
        return listening().withBean(SmartLifecycleRoleController.class, () -> controller);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "true"})
    void besideAnotherElectionListenersHearOfTheGroupOnlyIfTheyAsk(String property) {
        withEndpoints()
                .withPropertyValues(IntegrationProperties.GROUP_EVENTS + "=" + property)
                .withBean("other", Candidate.class, DefaultCandidate::new)
                .run(context -> Soon.until("the group is granted", () -> heard.contains("endpoints of default")));

        assertThat(heard.contains("default")).isEqualTo(!property.isEmpty());
    }

    @Test
    void rolesForWhichNobodyCampaignsAreWarnedOf(CapturedOutput log) {
        TestMember.application()
                .withConfiguration(AutoConfigurations.of(RaftIntegrationAutoConfiguration.class))
                .withBean(Listener.class, Listener::new)
                .withPropertyValues(WITH_A_ROLE, IntegrationProperties.GROUP_EVENTS + "=true")
                .run(context -> Soon.until("the group is heard", () -> heard.contains("default")));

        assertThat(log).contains("Nobody gets the roles [feed]");
    }

    @Test
    void rolesBesideAnotherElectionAreWarnedOf(CapturedOutput log) {
        listening()
                .withPropertyValues(WITH_A_ROLE, IntegrationProperties.GROUP_EVENTS + "=false")
                .run(context -> context.publishEvent(new OnGrantedEvent(this, () -> true, "kubernetes")));

        assertThat(log).contains("hear two elections: that of the roles [feed]");
    }

    @Test
    void listenersDoNotHearTheGroupBeforeAnUnknownElectionShowsItself(CapturedOutput log) {
        SettableLeadership leadership = new SettableLeadership();
        withEndpoints().withBean(RaftLeadership.class, () -> leadership).run(context -> {
            leadership.lead(1);
            Soon.until("the group is granted", () -> heard.contains("endpoints of default"));
            context.publishEvent(new OnGrantedEvent(this, () -> true, "kubernetes"));
        });

        assertThat(heard).contains("kubernetes").doesNotContain("default");
        assertThat(log).contains(IntegrationProperties.GROUP_EVENTS + "=true");
    }

    /** The executor never runs anything, so only a listener that is called directly hears an event. */
    @Test
    void ourEventsDoNotGoThroughTheExecutorOfTheMulticaster() {
        SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
        multicaster.setTaskExecutor(dropped -> {});
        ApplicationListener<?> listener = event -> {
            Object payload = event instanceof PayloadApplicationEvent<?> wrapped ? wrapped.getPayload() : event;
            heard.add(payload.getClass().getSimpleName());
        };
        application()
                .withPropertyValues(WITH_A_ROLE)
                .withBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class, () -> multicaster)
                .withInitializer(context -> {
                    context.addApplicationListener(event -> {
                        throw new IllegalStateException("the first listener fails on purpose");
                    });
                    context.addApplicationListener(listener);
                })
                .run(context -> {
                    Soon.until("it leads", () -> heard.containsAll(List.of("OnGrantedEvent", "LeadershipGranted")));
                    context.publishEvent("an event of the application");
                });

        assertThat(heard)
                .containsSubsequence("OnGrantedEvent", "OnRevokedEvent")
                .contains("LeadershipRevoked")
                .doesNotContain("String");
    }
}
