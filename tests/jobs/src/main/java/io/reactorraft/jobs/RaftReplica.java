package io.reactorraft.jobs;

import io.reactorraft.Codec;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.RaftJobs;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;

/** A process with one job or more, whose group meets in the database. */
@Configuration(proxyBeanMethods = false)
@Import({
    Application.class,
    Workload.class,
    Clients.class,
    Ledger.class,
    RaftReplica.Job.class,
    RaftReplica.StuckStart.class
})
class RaftReplica {
    /** The property with which the start never ends, and the line that the log then has. */
    static final String STUCK = "stuck";

    /** The property with the ids of further jobs. */
    static final String FURTHER_JOBS = "further-jobs";

    /** Questions. {@link #COUNTS} may be followed by a space and the id of a job. */
    static final String GROUP = "group";

    static final String ORIGIN = "origin";
    static final String MEMBERS = "members";
    static final String COUNTS = "counts";
    static final String WRITE = "write";
    static final String READ = "read";
    static final String LEADS = "leads";
    static final String OWNED = "owned";

    /** A line of the log, with the term. It comes each time that the instance begins to lead. */
    static final String LEADS_IN = "leads in the term: ";

    private static final String KEY = "latest";

    private RaftReplica() {}

    static class Job {
        private final Workload workload;

        Job(Workload workload) {
            this.workload = workload;
        }

        @LeaderOnly(jobId = Run.JOB)
        @Scheduled(cron = "${cron}", zone = "UTC")
        void run() {
            Firing firing = CurrentFiring.get().orElseThrow();
            workload.run(firing.scheduledTime().toEpochMilli(), firing.fencingToken());
        }
    }

    @ConditionalOnProperty(STUCK)
    static class StuckStart {
        StuckStart() {
            System.out.println(STUCK);
            Questions.answer(question -> STUCK);
        }
    }

    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(RaftReplica.class, arguments);
        noteTerms(context.getBean(RaftNode.class));
        scheduleFurtherJobs(context);
        Application.answer(context, question -> answer(context, question).toString());
    }

    private static void noteTerms(RaftNode<?, ?> node) {
        node.leadership()
                .filter(Leadership::leading)
                .subscribe(now -> System.out.println(LEADS_IN + now.term()), Throwable::printStackTrace);
    }

    private static void scheduleFurtherJobs(ApplicationContext context) {
        String cron = context.getEnvironment().getRequiredProperty("cron");
        for (String id : context.getEnvironment().getRequiredProperty(FURTHER_JOBS, String[].class)) {
            context.getBean(RaftJobs.class).schedule(id, cron, () -> {
                Firing firing = CurrentFiring.get().orElseThrow();
                new Run(firing.scheduledTime().toEpochMilli(), System.currentTimeMillis(), firing.fencingToken())
                        .write(id);
            });
        }
    }

    private static Object answer(ApplicationContext context, String question) {
        RaftNode<?, ?> node = context.getBean(RaftNode.class);
        SelfManagedGroup group = node.selfManaged().orElseThrow();
        SharedMap<Long> map = context.getBean(Coordination.class).map("notes", Codec.int64());
        long now = System.currentTimeMillis();
        String[] words = question.split(" ", 2);
        return switch (words[0]) {
            case GROUP -> Objects.requireNonNull(group.status().group()).id();
            case ORIGIN -> Objects.requireNonNull(group.status().group()).origin();
            case MEMBERS -> members(node);
            case LEADS -> node.status().leadership().leading();
            case OWNED -> jobs(context).stream().anyMatch(job -> job.owner() != null);
            case COUNTS -> counts(context, words.length > 1 ? words[1] : Run.JOB);
            case Clients.QUESTION -> context.getBean(Clients.class).obey(words[1]);
            case Ledger.BEGIN -> context.getBean(Ledger.class).begin();
            case Ledger.LACKS -> context.getBean(Ledger.class).lacks(words[1]);
            case WRITE -> Application.insist(map.put(KEY, now).thenReturn(now));
            case READ -> Application.insist(map.get(KEY).map(Entry::value).defaultIfEmpty(0L));
            default -> context.getBean(Workload.class).obey(question);
        };
    }

    private static String counts(ApplicationContext context, String id) {
        JobStatus job = jobs(context).stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
        return Outcome.Counts.of(job.counts()).text();
    }

    /** The voters and all members, as in "1 of 2". */
    private static String members(RaftNode<?, ?> node) {
        var peers = node.status().peers();
        return peers.stream().filter(peer -> !peer.member().learner()).count() + " of " + peers.size();
    }

    private static List<JobStatus> jobs(ApplicationContext context) {
        return Application.insist(Application.admin(context).jobs()).items();
    }
}
