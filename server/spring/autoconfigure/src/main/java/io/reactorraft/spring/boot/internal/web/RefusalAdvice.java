package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Writes the refusal of a guarded handler. Spring Boot's own error page would drop its header and its document, and an application's
 * handler for all exceptions would make it a 500. So this advice comes before both.
 */
@ControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
public final class RefusalAdvice {
    private static final String BEAN = "raftRefusalAdvice";

    /** An application without a guarded handler gets no advice. Some tools that describe an API fail as soon as there is one. */
    public static BeanDefinitionRegistryPostProcessor definedIfNeeded() {
        return registry -> {
            if (!registry.containsBeanDefinition(BEAN)
                    && registry instanceof ListableBeanFactory beans
                    && Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                            .anyMatch(name -> isGuardedController(beans.getType(name, false)))) {
                registry.registerBeanDefinition(BEAN, new RootBeanDefinition(RefusalAdvice.class));
            }
        };
    }

    private static boolean isGuardedController(@Nullable Class<?> type) {
        return type != null
                && AnnotatedElementUtils.hasAnnotation(type, Controller.class)
                && !LeaderOnlyMethods.markedIn(type).isEmpty();
    }

    @ExceptionHandler
    ResponseEntity<ProblemDetail> answer(LeadershipRequired refusal) {
        return ResponseEntity.status(refusal.getStatusCode())
                .headers(refusal.getHeaders())
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .body(refusal.getBody());
    }
}
