package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Schedule;
import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.StringValueResolver;

/**
 * Takes the place of Spring's processor of {@code @Scheduled}. Spring still reads every annotation. For a {@link LeaderOnly} method, the
 * {@link JobRegistrar} then makes a job of Spring's task.
 */
public final class JobSchedulingProcessor extends ScheduledAnnotationBeanPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(JobSchedulingProcessor.class);

    private final JobRegistrar registrar;
    private final ThreadLocal<String> beanInWork = new ThreadLocal<>();
    private StringValueResolver resolver = text -> text;
    private @Nullable BeanFactory beans;

    public JobSchedulingProcessor() {
        this(new JobRegistrar());
    }

    private JobSchedulingProcessor(JobRegistrar registrar) {
        super(registrar);
        this.registrar = registrar;
    }

    @Override
    public void setEmbeddedValueResolver(StringValueResolver values) {
        super.setEmbeddedValueResolver(values);
        resolver = values;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        super.setBeanFactory(factory);
        beans = factory;
        registrar.runWith(() -> factory.getBean(RememberedJobs.class));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        String outer = beanInWork.get(); // an expression in an annotation may make another bean
        beanInWork.set(beanName);
        try {
            return Objects.requireNonNull(super.postProcessAfterInitialization(bean, beanName));
        } finally {
            if (outer == null) {
                beanInWork.remove();
            } else {
                beanInWork.set(outer);
            }
        }
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        String beanName = Objects.requireNonNull(beanInWork.get());
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        LeaderOnly annotation = LeaderOnlyMethods.annotationOf(method, type);
        JobOptions options = annotation == null ? null : new JobOptions(annotation, method, resolver);
        if (options == null || !isRemembered(options, beanName, type)) {
            registrar.read(null, () -> super.processScheduled(scheduled, method, bean));
            return;
        }
        BiFunction<Schedule, Runnable, ScheduledMethod> toJob = (schedule, task) -> ScheduledMethod.of(
                options.job(beanName, scheduled, schedule),
                options.annotation().value(),
                bean,
                method,
                task,
                scheduled.scheduler());
        registrar.read(
                new JobRegistrar.Reading(() -> options.resolve(scheduled.zone()), toJob),
                () -> super.processScheduled(scheduled, method, bean));
    }

    private boolean isRemembered(JobOptions options, String beanName, Class<?> type) {
        if (!options.annotation().remember()) {
            return false;
        }
        BeanFactory all = Objects.requireNonNull(beans);
        boolean hasIdentity = (all.containsBean(beanName) && !all.isPrototype(beanName))
                || !options.annotation().jobId().isEmpty();
        if (hasIdentity && !options.isAsync(type)) {
            return true;
        }
        LOG.warn(
                "The group does not remember the job {}.{}, so a firing may be lost or run twice: {}, or set remember = false",
                type.getName(),
                options.method().getName(),
                hasIdentity
                        ? "an @Async method returns before its run has ended. Remove @Async"
                        : "its bean is a prototype or has no name. Give the job a jobId");
        return false;
    }

    /** Spring 6 does not recognize a bean whose tasks it got from a proxy. */
    @Override
    public boolean requiresDestruction(Object bean) {
        return super.requiresDestruction(bean) || !registrar.jobsOf(bean).isEmpty();
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        registrar.forget(bean);
        super.postProcessBeforeDestruction(bean, beanName);
    }
}
