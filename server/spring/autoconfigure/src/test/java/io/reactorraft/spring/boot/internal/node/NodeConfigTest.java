package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.RaftConfig;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.properties.RaftTuning;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

class NodeConfigTest {

    private static RaftConfig config(Map<String, String> values) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", Map.copyOf(values)));
        ConfigurationPropertySources.attach(environment);
        return NodeConfig.isTuned(
                        environment,
                        new StaticListableBeanFactory().getBeanProvider(PropertySourcesPlaceholderConfigurer.class))
                ? NodeConfig.of(
                        Binder.get(environment).bindOrCreate("reactor-raft.tuning", RaftTuning.class),
                        Binder.get(environment))
                : RaftConfig.defaults();
    }

    /** The released constructor of {@link RaftTuning} lacks one setting, whose property {@code DifferingInstanceTest} tries. */
    private static List<Method> settings() {
        return Arrays.stream(RaftConfig.class.getDeclaredMethods())
                .filter(method -> !method.getName().equals("haltOnOtherOutcome"))
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !Modifier.isStatic(method.getModifiers()) && method.getParameterCount() == 0)
                .toList();
    }

    @Test
    void eachSettingOfTheNodeIsAPropertyWithTheSameDefault() throws ReflectiveOperationException {
        List<String> properties = Arrays.stream(RaftTuning.class.getRecordComponents())
                .map(RecordComponent::getName)
                .map(NodeConfig::propertyName)
                .toList();
        RaftConfig unset = NodeConfig.of(
                new Binder(new MapConfigurationPropertySource(Map.of()))
                        .bindOrCreate("reactor-raft.tuning", RaftTuning.class),
                new Binder());
        assertThat(settings()).hasSizeGreaterThan(15);
        for (Method setting : settings()) {
            assertThat(properties).contains(NodeConfig.propertyName(setting.getName()));
            assertThat(setting.invoke(unset)).as(setting.getName()).isEqualTo(setting.invoke(RaftConfig.defaults()));
        }
        assertThat(properties).hasSameSizeAs(settings());
        assertThat(config(Map.of())).isSameAs(RaftConfig.defaults());
    }

    @Test
    void eachPropertyReachesTheNode() throws ReflectiveOperationException {
        Map<String, String> values = Map.ofEntries(
                Map.entry("heartbeat-interval", "50ms"),
                Map.entry("election-timeout", "700ms"),
                Map.entry("request-timeout", "7s"),
                Map.entry("stop-grace", "6s"),
                Map.entry("slow-apply", "20s"),
                Map.entry("session-timeout", "5m"),
                Map.entry("slow-sync", "2s"),
                Map.entry("lease-reads", "true"),
                Map.entry("max-inflight-messages", "100"),
                Map.entry("max-inflight-size", "512KB"),
                Map.entry("max-append-size", "256KB"),
                Map.entry("max-proposal-size", "4MB"),
                Map.entry("max-pending-proposals", "10"),
                Map.entry("max-pending-size", "8MB"),
                Map.entry("max-pending-reads", "11"),
                Map.entry("propose-all-window", "12"),
                Map.entry("max-sessions", "13"),
                Map.entry("snapshot-log-size", "1GB"),
                Map.entry("snapshot-entries", "14"),
                Map.entry("snapshot-pause", "3s"),
                Map.entry("keep-entries", "15"));
        RaftConfig changed = config(values.entrySet().stream()
                .collect(java.util.stream.Collectors.toMap(
                        each -> "reactor-raft.tuning." + each.getKey(), Map.Entry::getValue)));
        for (Method setting : settings()) {
            assertThat(setting.invoke(changed))
                    .as(setting.getName())
                    .isNotEqualTo(setting.invoke(RaftConfig.defaults()));
        }
        assertThat(changed.maxInflightBytes()).isEqualTo(512 << 10);
        assertThat(changed.maxAppendBytes()).isEqualTo(256 << 10);
    }

    @Test
    void aRefusalNamesTheProperty() {
        assertThatExceptionOfType(InvalidRaftPropertyException.class)
                .isThrownBy(() -> config(Map.of("reactor-raft.tuning.election-timeout", "1ms")))
                .satisfies(refused -> assertThat(refused.property()).isEqualTo("reactor-raft.tuning.election-timeout"));
        assertThatExceptionOfType(InvalidRaftPropertyException.class)
                .isThrownBy(() -> config(Map.of("reactor-raft.tuning.max-proposal-size", "1GB")))
                .satisfies(
                        refused -> assertThat(refused.property()).isEqualTo("reactor-raft.tuning.max-proposal-size"));
    }

    @Test
    void onlyWhatIsSetCountsAsSetForATemporaryLog() {
        assertThat(config(Map.of("reactor-raft.tuning.snapshot-log-size", "64MB")))
                .usingRecursiveComparison()
                .isEqualTo(RaftConfig.defaults().withSnapshotLogBytes(64L << 20));
    }
}
