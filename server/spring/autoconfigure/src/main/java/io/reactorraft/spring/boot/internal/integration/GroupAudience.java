package io.reactorraft.spring.boot.internal.integration;

import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.host.OrderedEvents;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.util.ClassUtils;

/**
 * Decides who hears of the group's leadership in the events of Spring Integration. Most listeners do not ask for the role of an event. If
 * they hear two elections, two instances do the leader's work.
 *
 * <p>Another library may run an election that shows itself only by its first event. So the listeners hear of the group only if the
 * application asks for that. The endpoints whose role is the group's id always do. Thread-safe.
 */
public final class GroupAudience implements ApplicationListener<AbstractLeaderEvent>, SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAudience.class);

    /** The types of the beans that belong to another election. Most of them are in optional modules. */
    private static final List<String> ELECTION_BEANS = List.of(
            "org.springframework.integration.leader.Candidate",
            "org.springframework.integration.leader.event.LeaderEventPublisher",
            "org.springframework.integration.support.leader.LockRegistryLeaderInitiator",
            "org.springframework.integration.zookeeper.leader.LeaderInitiator",
            "org.springframework.integration.hazelcast.leader.LeaderInitiator");

    private final ApplicationContext context;
    private final IntegrationProperties properties;
    private final OrderedEvents listeners;
    private final AtomicBoolean hasOtherElection = new AtomicBoolean();

    private volatile List<SmartLifecycleRoleController> endpoints = List.of();
    private volatile List<String> roles = List.of(); // those for which somebody campaigns

    public GroupAudience(ApplicationContext context, IntegrationProperties properties) {
        this.context = context;
        this.properties = properties;
        this.listeners = new OrderedEvents(context);
    }

    @Override
    public void afterSingletonsInstantiated() {
        endpoints = context.getBeanProvider(SmartLifecycleRoleController.class).stream()
                .toList();
        if (context.getBeanNamesForType(RoleLeaderships.class, true, false).length > 0) {
            roles = properties.roles();
        } else if (!properties.roles().isEmpty()) {
            LOG.warn("Nobody gets the roles {}, since the application has no Coordination bean", properties.roles());
        }
        ClassLoader loader = context.getClassLoader();
        ELECTION_BEANS.stream()
                .filter(type -> ClassUtils.isPresent(type, loader))
                .flatMap(type -> FallbackBean.namesOf(ClassUtils.resolveClassName(type, loader), context).stream())
                .findFirst()
                .ifPresent(name -> noteOtherElection("the bean '" + name + "'"));
    }

    /** Takes an event of the group. The endpoints always hear it, unless a role of the application has the same name. */
    void publish(AbstractLeaderEvent ofGroup) {
        if (Boolean.TRUE.equals(properties.groupEvents())) {
            listeners.publishEvent(ofGroup);
        } else if (!roles.contains(ofGroup.getRole())) {
            endpoints.forEach(controller -> controller.onApplicationEvent(ofGroup));
        }
    }

    /** Says at the start what the application should decide. */
    void warnOfDoubts(Context group) {

        if (properties.groupEvents() == null && hasListenersOfElections(group)) {
            LOG.warn(
                    "The listeners of OnGrantedEvent and OnRevokedEvent do not hear the leadership of the Raft group, which is the role '{}'."
                            + " If they wait for it, set {}=true. Beside another election or roles, each listener must then ask for the"
                            + " event's role. Otherwise set the property to false",
                    group.getRole(),
                    IntegrationProperties.GROUP_EVENTS);
        }
    }

    /** Listeners of all events do not count, and the controller of the endpoints asks for the role. */
    private boolean hasListenersOfElections(Context group) {
        List<?> ofAllEvents = listeners.listenersOf(new Unrelated(this));
        return Stream.of(
                        new OnGrantedEvent(this, group, Objects.requireNonNull(group.getRole())),
                        new OnRevokedEvent(this, group, Objects.requireNonNull(group.getRole())))
                .flatMap(event -> listeners.listenersOf(event).stream())
                .anyMatch(each -> !ofAllEvents.contains(each)
                        && !(each instanceof SmartLifecycleRoleController || each instanceof GroupAudience));
    }

    /** Another library may run an election without any bean that shows it. */
    @Override
    public void onApplicationEvent(AbstractLeaderEvent event) {
        if (!(event.getSource() instanceof IntegrationEvents || event.getSource() instanceof RoleLeadership)) {
            noteOtherElection("the role '" + event.getRole() + "'");
        }
    }

    /** With the property set to true, the application has said that its listeners ask for the role. */
    private void noteOtherElection(String other) {
        if (hasOtherElection.getAndSet(true) || Boolean.TRUE.equals(properties.groupEvents())) {
            return;
        }
        if (!roles.isEmpty()) {
            LOG.warn(
                    "The listeners of OnGrantedEvent and OnRevokedEvent hear two elections: that of the roles {}, and that of {}. Unless"
                            + " each listener asks for the event's role, two instances do the leader's work. Remove one of the elections."
                            + " If each listener asks, set {}=true",
                    roles,
                    other,
                    IntegrationProperties.GROUP_EVENTS);
        }
    }

    private static final class Unrelated extends ApplicationEvent {
        private static final long serialVersionUID = 1;

        Unrelated(Object source) {
            super(source);
        }
    }
}
