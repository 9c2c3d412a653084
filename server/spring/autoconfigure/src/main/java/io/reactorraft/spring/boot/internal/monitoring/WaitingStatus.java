package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.spring.boot.internal.form.HealthReport;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.boot.health.contributor.Status;

/**
 * Gives the status {@code WAITING} its meaning. For a health group that names {@code raft}, and for the indicator's own path, it is {@code
 * OUT_OF_SERVICE}. Every other sum leaves it out.
 */
public final class WaitingStatus implements HealthEndpointGroups, AdditionalPathsMapper {
    private static final Status WAITING = new Status(HealthReport.Status.WAITING.name());

    private final HealthEndpointGroups groups;
    /** Made once, because Spring Boot knows the primary group by its identity. */
    private final HealthEndpointGroup primary;

    private WaitingStatus(HealthEndpointGroups groups) {
        this.groups = groups;
        this.primary = new Group(groups.getPrimary());
    }

    /** Wraps the application's health groups. */
    public static HealthEndpointGroups addTo(HealthEndpointGroups groups) {
        return new WaitingStatus(groups);
    }

    @Override
    public HealthEndpointGroup getPrimary() {
        return primary;
    }

    @Override
    public Set<String> getNames() {
        return groups.getNames();
    }

    @Override
    public @Nullable HealthEndpointGroup get(String name) {
        HealthEndpointGroup group = groups.get(name);
        return group == null ? null : new Group(group);
    }

    /** Spring Security finds paths such as {@code /readyz} here. */
    @Override
    public @Nullable List<String> getAdditionalPaths(EndpointId endpoint, WebServerNamespace namespace) {
        return groups instanceof AdditionalPathsMapper paths ? paths.getAdditionalPaths(endpoint, namespace) : null;
    }

    private static Status translated(Status status) {
        return status.equals(WAITING) ? Status.OUT_OF_SERVICE : status;
    }

    private record Group(HealthEndpointGroup group) implements HealthEndpointGroup {
        @Override
        public StatusAggregator getStatusAggregator() {
            boolean namesRaft = isMember("raft") && !isMember("any other name");
            return statuses -> group.getStatusAggregator()
                    .getAggregateStatus(statuses.stream()
                            .filter(status -> namesRaft || !status.equals(WAITING))
                            .map(WaitingStatus::translated)
                            .collect(Collectors.toSet()));
        }

        @Override
        public HttpCodeStatusMapper getHttpCodeStatusMapper() {
            return status -> group.getHttpCodeStatusMapper().getStatusCode(translated(status));
        }

        @Override
        public boolean isMember(String name) {
            return group.isMember(name);
        }

        @Override
        public boolean showComponents(SecurityContext security) {
            return group.showComponents(security);
        }

        @Override
        public boolean showDetails(SecurityContext security) {
            return group.showDetails(security);
        }

        @Override
        public @Nullable AdditionalHealthEndpointPath getAdditionalPath() {
            return group.getAdditionalPath();
        }
    }
}
