package io.reactorraft.spring.boot.internal.jobs;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import io.reactorraft.spring.boot.internal.schedules.ScheduledMethod;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;

/**
 * Calls a scheduled method that returns a publisher, or is a suspending Kotlin function, for {@link RememberedJobs}.
 * Spring's own task for such a method hides the subscription. But a run must know when the work ends, and must put the
 * firing into Reactor's context. So this class calls the method itself, and records the Micrometer observation that
 * Spring would record.
 */
record ReactiveMethod(
        ScheduledMethod scheduled,
        ReactiveAdapter adapter,
        @Nullable ObservationRegistry observations) {

    /**
     * The key of the current observation in Reactor's context. It is copied here because Micrometer's accessor, which
     * defines the key, needs a library that applications may lack.
     */
    private static final String OBSERVATION = "micrometer.observation";

    /** Returns null for an ordinary method, whose work is done when the method returns. */
    static @Nullable ReactiveMethod of(ScheduledMethod scheduled, @Nullable ObservationRegistry observations) {
        ReactiveAdapter adapter = LeaderOnlyMethods.adapter(LeaderOnlyMethods.resultOf(scheduled.method()));
        return adapter == null ? null : new ReactiveMethod(scheduled, adapter, observations);
    }

    /** Calls the method through its proxy at each subscription. */
    Flux<Object> call() {
        return Flux.defer(() -> {
            ScheduledTaskObservationContext task =
                    new ScheduledTaskObservationContext(scheduled.bean(), scheduled.method());
            Observation observation = ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION.start(
                    null,
                    new DefaultScheduledTaskObservationConvention(),
                    () -> task,
                    observations == null ? ObservationRegistry.NOOP : observations);
            return Flux.<Object>defer(() -> Flux.from(invoke()))
                    .doOnComplete(() -> task.setComplete(true))
                    .doOnError(observation::error)
                    .doFinally(signal -> observation.stop())
                    .contextWrite(context -> context.put(OBSERVATION, observation));
        });
    }

    private Publisher<?> invoke() {
        Method method = scheduled.method();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return CoroutinesUtils.invokeSuspendingFunction(method, scheduled.bean(), new Object[1]);
        }
        Method invocable =
                AopUtils.selectInvocableMethod(method, scheduled.bean().getClass());
        ReflectionUtils.makeAccessible(invocable);
        return adapter.toPublisher(ReflectionUtils.invokeMethod(invocable, scheduled.bean()));
    }
}
