package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Job;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.leader.MarkedMethod;
import io.reactorraft.spring.boot.internal.schedules.JobOptions;
import io.reactorraft.spring.boot.internal.schedules.JobRegistrar;
import io.reactorraft.spring.boot.internal.schedules.ScheduledMethod;
import io.reactorraft.spring.boot.internal.schedules.TaskHandle;
import io.reactorraft.spring.boot.internal.schedules.TaskSchedules;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.Task;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/**
 * Replaces Spring's processor of {@code @Scheduled}, so that the group, and not a local timer, decides when a
 * {@link LeaderOnly} method runs. {@link SchedulingTakeover} installs this class, which runs on the thread that creates
 * a bean.
 *
 * <p>The superclass still parses every annotation, and the {@link JobRegistrar} intercepts the resulting task. A
 * remembered job goes to {@link RememberedJobs}, and a one-time task goes to {@link OneTimeRun}. Jobs without the
 * memory, and methods without {@code @LeaderOnly}, keep Spring's timer.
 */
public final class JobSchedulingProcessor extends ScheduledAnnotationBeanPostProcessor {

    private final JobRegistrar registrar;

    /**
     * The name of the bean that is being processed. A job's id needs it, but {@code processScheduled} is not given it.
     */
    private final ScopedValue<String> currentBeanName = ScopedValue.newInstance();

    private StringValueResolver resolver = text -> text;
    private @Nullable BeanFactory beans;

    public JobSchedulingProcessor() {
        this(new JobRegistrar());
    }

    private JobSchedulingProcessor(JobRegistrar registrar) {
        super(registrar);
        this.registrar = registrar;
        registrar.beforeEachStart(this::addThread);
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
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        // Calls may nest, because an expression in an annotation may make another bean.
        return ScopedValue.where(currentBeanName, beanName)
                .call(() -> super.postProcessAfterInitialization(bean, beanName));
    }

    @Override
    protected void processScheduled(Scheduled declared, Method method, Object bean) {
        String beanName = currentBeanName.get();
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        LeaderOnly annotation = LeaderOnlyMethods.annotationOf(method, type);
        Scheduled scheduled = annotation == null ? declared : onItsOwnThread(declared, method);
        registrar.read(
                task -> annotation == null
                        ? null
                        : take(
                                new ScheduledMethod(
                                        annotation.value(),
                                        bean,
                                        method,
                                        task,
                                        scheduled.scheduler(),
                                        new TaskHandle()),
                                new MarkedMethod(method, type, annotation),
                                declared,
                                beanName),
                () -> super.processScheduled(scheduled, method, bean));
    }

    /** Moves the task to the {@link JobScheduler}, unless the application has chosen a scheduler. */
    private Scheduled onItsOwnThread(Scheduled declared, Method method) {
        if (!declared.scheduler().isEmpty() || !Objects.requireNonNull(beans).containsBean(JobScheduler.BEAN)) {
            return declared;
        }
        Map<String, @Nullable Object> attributes = AnnotationUtils.getAnnotationAttributes(declared);
        attributes.put("scheduler", JobScheduler.BEAN);
        return AnnotationUtils.synthesizeAnnotation(attributes, Scheduled.class, method);
    }

    /** Makes sure that the scheduler has a thread for each task. */
    private void addThread(ScheduledMethod method) {
        if (method.scheduler().equals(JobScheduler.BEAN)) {
            Objects.requireNonNull(beans)
                    .getBean(JobScheduler.BEAN, JobScheduler.class)
                    .setPoolSize(registrar.size());
        }
    }

    /**
     * Chooses how the task of a leader-only method is run. Other beans are looked up only when the task starts, since
     * Spring creates post-processors before those beans.
     */
    private JobRegistrar.Taken take(ScheduledMethod method, MarkedMethod marked, Scheduled scheduled, String beanName) {
        BeanFactory all = Objects.requireNonNull(beans);
        if (method.task() instanceof OneTimeTask) {
            return new JobRegistrar.Taken(
                    method.handle(),
                    method,
                    null,
                    spring -> new OneTimeRun(method, guards(), Objects.requireNonNull(spring.getScheduler())).start());
        }
        JobOptions options = new JobOptions(marked.annotation(), marked.method(), resolver);
        if (!isRemembered(marked, beanName)) {
            Task timer = TaskSchedules.forTimer(method.task(), options.resolve(scheduled.zone()));
            return new JobRegistrar.Taken(method.handle(), method, timer, spring -> offer(method, marked));
        }
        Function<ZoneId, Job> job = zone -> options.job(
                beanName, scheduled, TaskSchedules.of(method.task(), options.resolve(scheduled.zone()), zone));
        return new JobRegistrar.Taken(
                job.apply(ZoneId.systemDefault()).id(),
                method,
                null,
                spring -> all.getBean(RememberedJobs.class).start(method, job, spring));
    }

    /** Announces that this instance can run a job without the memory, so that the job's leadership can move here. */
    private void offer(ScheduledMethod method, MarkedMethod marked) {
        LeaderGuards guards = guards();
        String id = ClassUtils.getUserClass(marked.type()).getName() + "."
                + marked.method().getName();
        guards.ready()
                .then(guards.placement().offering(guards.nameOf(method.leadership()), id))
                .or(method.handle().cancelled())
                .subscribe();
    }

    private LeaderGuards guards() {
        return Objects.requireNonNull(beans).getBean(LeaderOnlyProcessor.class).guards();
    }

    private boolean isRemembered(MarkedMethod marked, String beanName) {
        BeanFactory all = Objects.requireNonNull(beans);
        if (!marked.annotation().remember() || !all.containsBean(LeaderOnlyProcessor.MEMORY)) {
            return false;
        }
        RecordableJobs.require(marked, beanName, all);
        return true;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        registrar.jobsOf(bean).forEach(method -> method.handle().cancel(false));
        super.postProcessBeforeDestruction(bean, beanName);
    }
}
