package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Puts a proxy with the {@link LeaderOnlyInterceptor} around each bean that has {@link LeaderOnly} methods, and owns
 * the application's {@link LeaderGuards}.
 *
 * <p>Once all singletons exist, it fails the start if such a bean lacks its proxy, because the bean's methods would run
 * on every instance. It also registers the leaderships that the methods need, including those of beans that will be
 * created later. Runs on the threads that create beans.
 */
public final class LeaderOnlyProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton {
    /** The name of the bean {@code RememberedJobs}, which exists only if the memory of jobs is switched on. */
    public static final String MEMORY = "raftRememberedJobs";

    private static final Logger LOG = LoggerFactory.getLogger(LeaderOnlyProcessor.class);
    private static final long serialVersionUID = 1;
    private static final boolean HAS_MOCKITO =
            ClassUtils.isPresent("org.mockito.Mockito", LeaderOnlyProcessor.class.getClassLoader());

    private final transient LeaderOnlyMethods methods = new LeaderOnlyMethods();
    private final transient ConfigurableListableBeanFactory beans;
    private final transient EarlyProxies early;
    private final transient LeaderGuards guards;

    /** Whether all singletons exist. A later bean registers its leaderships as soon as it is created. */
    private transient boolean isStarted;

    public LeaderOnlyProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.early = new EarlyProxies(beans);
        this.guards = new LeaderGuards(
                SingletonSupplier.of(() -> beans.getBean(RaftLeadership.class)),
                new LeadershipNames(new EmbeddedValueResolver(beans)),
                () -> beans.getBeanProvider(NamedLeaderships.class).getIfAvailable());
        advisor = new DefaultPointcutAdvisor(methods, new LeaderOnlyInterceptor(methods, guards));
        setProxyTargetClass(true);
        setBeforeExistingAdvisors(true);
        // With this order, the leadership of an @Async call is checked on the thread that runs the method.
        setOrder(LOWEST_PRECEDENCE - 1);
    }

    /** Returns whether the class has a {@link LeaderOnly} method with a schedule. */
    public static boolean hasJobs(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && LeaderOnlyMethods.markedIn(type).stream()
                        .anyMatch(method -> !AnnotatedElementUtils.findMergedRepeatableAnnotations(
                                        method, Scheduled.class)
                                .isEmpty());
    }

    /** Returns the methods of the bean that have a schedule in force, and whose runs the group should record. Makes no bean. */
    public List<MarkedMethod> jobsToRecord(String beanName) {
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, beanName);
        return type == null
                ? List.of()
                : methods.in(type).stream()
                        .filter(marked -> marked.whyNotRemembered() == null && isSwitchedOn(marked))
                        .toList();
    }

    /** Returns the guards that all proxies of this processor share. */
    public LeaderGuards guards() {
        return guards;
    }

    @Override
    protected boolean isEligible(Class<?> type) {
        return methods.areIn(type) && super.isEligible(type);
    }

    /** Creates the proxy early for a bean in a circular reference: see {@link EarlyProxies}. */
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        if (!methods.areIn(AopUtils.getTargetClass(bean))) {
            return bean;
        }
        Object guarded = guard(bean, name);
        early.add(name, guarded);
        return guarded;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object proxy = early.of(bean, name);
        Object guarded = proxy == null ? guard(bean, name) : proxy;
        if (isStarted && !(bean instanceof AopInfrastructureBean)) {
            requireNames(AopUtils.getTargetClass(guarded));
        }
        return guarded;
    }

    private Object guard(Object bean, String name) {
        Object guarded;
        try {
            guarded = super.postProcessAfterInitialization(bean, name);
        } catch (AopConfigException failed) {
            throw new IllegalStateException(
                    "@LeaderOnly has no effect on bean '" + name + "', since no proxy can be made of "
                            + bean.getClass().getName()
                            + ". If the class is final, as records and classes of Kotlin are,"
                            + " make it open",
                    failed);
        }
        if (!(bean instanceof AopInfrastructureBean)) {
            requireGuard(guarded, name);
        }
        return guarded;
    }

    @Override
    public void afterSingletonsInstantiated() {
        isStarted = true;
        beans.getBeanNamesIterator().forEachRemaining(this::check);
    }

    private void check(String name) {
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
        if (type == null) {
            return;
        }
        requireNames(type);
        warnOfOptionsWithoutEffect(methods.in(type));
        methods.in(type).stream()
                .filter(marked -> marked.hasSchedule() && !isSchedulingOn())
                .forEach(marked -> LOG.warn(
                        "{} is not scheduled, since the application lacks @EnableScheduling", marked.method()));
        Object made = methods.areIn(type) && beans.containsSingleton(name) ? beans.getSingleton(name) : null;
        if (made != null && !(made instanceof FactoryBean)) {
            requireGuard(made, name);
        }
    }

    /**
     * Warns of job options on methods that are not remembered jobs. Options on a class are meant for the jobs of that
     * class, so its other methods cause no warning if the class has a job.
     */
    private void warnOfOptionsWithoutEffect(List<MarkedMethod> marked) {
        boolean hasJobs = marked.stream().anyMatch(MarkedMethod::recurs);
        for (MarkedMethod each : marked) {
            String why = each.whyNotRemembered();
            if (why == null && !beans.containsBean(MEMORY)) {
                why = "the group remembers no jobs. Remove reactor-raft.jobs.memory=false";
            }
            if (why != null && each.hasJobOptions() && (each.isMarkedItself() || each.recurs() || !hasJobs)) {
                LOG.warn(
                        "jobId, maxLateness, repeats, retries and timeout have no effect on {}, since {}",
                        each.method(),
                        why);
            }
        }
    }

    /** Registers the leaderships of a class. This must wait for the singletons, since named leaderships need beans. */
    private void requireNames(Class<?> type) {
        methods.in(type).forEach(marked -> guards.require(marked, isSwitchedOn(marked)));
    }

    private boolean isSwitchedOn(MarkedMethod marked) {
        try {
            return marked.hasSchedule() && isSchedulingOn() && marked.isSwitchedOn(new EmbeddedValueResolver(beans));
        } catch (IllegalArgumentException unresolved) {
            return false; // Spring refuses such a bean once it is made
        }
    }

    private boolean isSchedulingOn() {
        return beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false).length > 0;
    }

    private void requireGuard(Object bean, String name) {
        Class<?> type = AopUtils.getTargetClass(bean);
        boolean isGuarded = !methods.areIn(type)
                || (bean instanceof Advised proxy
                        && List.of(proxy.getAdvisors()).contains(advisor))
                || (HAS_MOCKITO && Mocks.contain(bean));
        if (!isGuarded) {
            throw new IllegalStateException("@LeaderOnly has no effect on bean '" + name + "' of " + type.getName()
                    + ", which was made before beans get their proxies. Something that is made early needs it, for instance a"
                    + " BeanPostProcessor: inject the bean there with ObjectProvider or @Lazy");
        }
    }

    /** Recognizes mocks, which do no work and need no proxy. This is a separate class because Mockito may be absent. */
    private static final class Mocks {
        static boolean contain(Object bean) {
            return org.mockito.Mockito.mockingDetails(bean).isMock();
        }
    }
}
