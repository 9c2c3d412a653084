package io.reactorraft.spring.boot.internal.integration;

import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.RaftLeadership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import reactor.core.publisher.Mono;

/** Publishes the events of leadership as those of Spring Integration. The role is the id of the group. For one thread. */
public final class IntegrationEvents implements ApplicationEventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(IntegrationEvents.class);

    private final GroupAudience events;
    private final Context context;
    private final String role;

    private boolean hasBegun;

    public IntegrationEvents(String role, Mono<?> handover, RaftLeadership leadership, GroupAudience events) {
        this.events = events;
        this.role = role;
        this.context = new Context() {
            @Override
            public boolean isLeader() {
                return leadership.isLeader();
            }

            @Override
            public void yield() {
                handover.subscribe(
                        led -> {}, error -> LOG.warn("Leadership was not handed over: {}", error.getMessage()));
            }

            @Override
            public String getRole() {
                return role;
            }
        };
    }

    @Override
    public void publishEvent(Object event) {
        if (!hasBegun) { // every instance has a first event, and all listeners are there by then
            hasBegun = true;
            events.warnOfDoubts(context);
        }
        if (event instanceof LeadershipGranted) {
            events.publish(new OnGrantedEvent(this, context, role));
        } else if (event instanceof LeadershipRevoked) {
            events.publish(new OnRevokedEvent(this, context, role));
        }
    }
}
