package io.reactorraft.spring.boot.internal.form;

import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Finds properties that belong to another form than the chosen one. The application would otherwise ignore them silently. */
public final class Exclusions {
    /** What only a group with fixed members has, beside the id and the data directory. */
    public static final List<String> OF_FIXED_MEMBERS = List.of(
            "reactor-raft.members",
            "reactor-raft.join",
            "reactor-raft.dns.service",
            "reactor-raft.found-without",
            "reactor-raft.force-new-cluster");

    private Exclusions() {}

    /** Whether the property has a value, also as a list or a map. An empty value switches off what another file has set. */
    public static boolean isSet(Environment environment, String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getConfigurationProperty(name) != null) {
                return StringUtils.hasText(Binder.get(environment)
                        .bind(name, Bindable.of(String.class))
                        .orElse(""));
            }
            if (source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }
}
