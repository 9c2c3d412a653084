package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.web.EventStreams;
import io.reactorraft.spring.boot.internal.web.ResponseInContext;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;

/** The beans for {@code RaftEvents}, which an application that has only a host needs, too. */
@ConditionalOnWebApplication
class EventBeans {

    @Bean
    static EventStreams raftEventStreams() {
        return new EventStreams();
    }

    @Bean
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static ResponseInContext raftResponseInContext(EventStreams raftEventStreams) {
        return new ResponseInContext(raftEventStreams);
    }
}
