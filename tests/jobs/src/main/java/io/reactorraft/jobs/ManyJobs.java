package io.reactorraft.jobs;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.RaftJobs;
import java.lang.management.ManagementFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;

/** A process of {@link JobsBenchmark}. Its jobs only note how late they are. */
final class ManyJobs {
    static final String OWNED = "owned";
    static final String LATENESS = "lateness";
    static final String HEAP = "heap";
    static final String METERS = "meters";

    private final ApplicationContext context;
    private final int count;
    private final Queue<Long> lateMillis = new ConcurrentLinkedQueue<>();

    private ManyJobs(ApplicationContext context) {
        this.context = context;
        this.count = context.getEnvironment().getRequiredProperty("jobs", Integer.class);
    }

    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(Application.class, arguments);
        ManyJobs jobs = new ManyJobs(context);
        jobs.schedule();
        Application.answer(context, question -> jobs.answer(question).toString());
    }

    private void schedule() {
        RaftJobs jobs = context.getBean(RaftJobs.class);
        boolean isSpread = context.getEnvironment().getRequiredProperty("shape").equals("spread");
        for (int i = 0; i < count; i++) {
            jobs.schedule("tenant-" + i, (isSpread ? i % 60 : 0) + " * * * * *", this::work);
        }
    }

    private void work() {
        lateMillis.add(System.currentTimeMillis()
                - CurrentFiring.get().orElseThrow().scheduledTime().toEpochMilli());
    }

    private Object answer(String question) {
        return switch (question) {
            case OWNED ->
                Application.insist(Application.admin(context).jobs()).total() >= count
                        && Application.insist(Application.admin(context).leaderships())
                                        .total()
                                >= count;
            case LATENESS ->
                Stream.generate(lateMillis::remove)
                        .limit(lateMillis.size())
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "));
            case METERS -> context.getBean(MeterRegistry.class).getMeters().size();
            case HEAP -> {
                ManagementFactory.getMemoryMXBean().gc();
                yield ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
            }
            default -> throw new IllegalArgumentException(question);
        };
    }
}
