package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftConfig;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.properties.RaftTuning;
import java.util.Locale;
import java.util.function.Predicate;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySource.StubPropertySource;
import org.springframework.core.env.PropertySources;

/** Turns {@code reactor-raft.tuning.*} into a {@link RaftConfig}, and names the property that it refuses. */
public final class NodeConfig {
    private static final String PREFIX = "reactor-raft.tuning.";

    private static final ConfigurationPropertyName TUNING = ConfigurationPropertyName.of("reactor-raft.tuning");

    private NodeConfig() {}

    /** Whether one of the properties may be set. If none is, they are not bound, as that delays the start of the application. */
    public static boolean isTuned(
            ConfigurableEnvironment environment, ObjectProvider<PropertySourcesPlaceholderConfigurer> files) {
        return isTuned(environment.getPropertySources())
                || files.stream().anyMatch(each -> isTuned(each.getAppliedPropertySources()));
    }

    private static boolean isTuned(PropertySources sources) {
        for (PropertySource<?> each : sources) {
            boolean hasNoneOfItsOwn = each instanceof StubPropertySource || each.getSource() instanceof Environment;
            ConfigurationPropertySource source = hasNoneOfItsOwn ? null : ConfigurationPropertySource.from(each);
            if (source != null && source.containsDescendantOf(TUNING) != ConfigurationPropertyState.ABSENT) {
                return true;
            }
        }
        return false;
    }

    public static RaftConfig of(RaftTuning tuning, Binder properties) {
        try {
            return snapshots(sizes(times(RaftConfig.defaults(), tuning), tuning), tuning, properties);
        } catch (SettingRefusedException refused) {
            String property = PREFIX + propertyName(refused.setting());
            throw new InvalidRaftPropertyException(
                    property,
                    String.valueOf(refused.getMessage()),
                    "Change " + property + ", or remove it to use the default.",
                    refused);
        }
    }

    private static RaftConfig times(RaftConfig config, RaftTuning tuning) {
        return config.withTimeouts(tuning.heartbeatInterval(), tuning.electionTimeout())
                .withRequestTimeout(tuning.requestTimeout())
                .withStopGrace(tuning.stopGrace())
                .withSlowApply(tuning.slowApply())
                .withSessionTimeout(tuning.sessionTimeout())
                .withSlowSync(tuning.slowSync())
                .withLeaseReads(tuning.leaseReads());
    }

    /** Where one is the lower bound of another, the upper one is first raised beyond both. */
    private static RaftConfig sizes(RaftConfig config, RaftTuning tuning) {
        return config.withMaxInflightMessages(tuning.maxInflightMessages())
                .withMaxInflightBytes(Long.MAX_VALUE)
                .withMaxAppendBytes(tuning.maxAppendSize().toBytes())
                .withMaxInflightBytes(tuning.maxInflightSize().toBytes())
                .withMaxPendingBytes(Long.MAX_VALUE)
                .withMaxProposalBytes(tuning.maxProposalSize().toBytes())
                .withMaxPendingBytes(tuning.maxPendingSize().toBytes())
                .withMaxPendingProposals(tuning.maxPendingProposals())
                .withMaxPendingReads(tuning.maxPendingReads())
                .withProposeAllWindow(tuning.proposeAllWindow())
                .withMaxSessions(tuning.maxSessions())
                .withSnapshotEntries(tuning.snapshotEntries());
    }

    /** A temporary log has other defaults for these, so only what the application has set is passed on. */
    private static RaftConfig snapshots(RaftConfig defaults, RaftTuning tuning, Binder properties) {
        Predicate<String> isSet =
                name -> properties.bind(PREFIX + name, Object.class).isBound();
        RaftConfig config = defaults;
        long logBytes = tuning.snapshotLogSize().toBytes();
        if (logBytes != defaults.snapshotLogBytes() || isSet.test("snapshot-log-size")) {
            config = config.withSnapshotLogBytes(logBytes);
        }
        if (!tuning.snapshotPause().equals(defaults.snapshotPause()) || isSet.test("snapshot-pause")) {
            config = config.withSnapshotPause(tuning.snapshotPause());
        }
        if (tuning.keepEntries() != defaults.keepEntries() || isSet.test("keep-entries")) {
            config = config.withKeepEntries(tuning.keepEntries());
        }
        return config;
    }

    /** {@code maxAppendBytes} is the property {@code max-append-size}. */
    static String propertyName(String field) {
        return field.replaceAll("Bytes$", "Size").replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }
}
