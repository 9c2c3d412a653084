package io.reactorraft.spring.boot.processes;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftShedLockAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A process of {@link PlannedRestartsTest}: three jobs, each of which wants to run all the time. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@ImportAutoConfiguration({
    RaftAutoConfiguration.class,
    RaftCoordinationAutoConfiguration.class,
    RaftShedLockAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
})
@Import(RestartedJobs.Jobs.class)
public class RestartedJobs {
    static final String SHEDLOCK = "shedlock";
    static final String LEADER_ONLY = "leader-only";
    static final String BLOCKING = "blocking";

    /** Reported like jobs. */
    static final String STARTED = "started";

    static final String ELECTED = "elected";

    /** The answer to a byte on the standard input: the instances that have a session, with commas. */
    static final String SESSIONS = "sessions";

    private static final long WORK_MILLIS = 300;

    /** What a run takes more if a shutdown begins meanwhile. A node that did not wait for the run would stop in that time. */
    private static final long LINGER_MILLIS = 1_500;

    static class Jobs {
        private final BooleanSupplier isClosing;
        private final RaftNode<?, ?> node;
        private final Coordination raft;
        private final LockingTaskExecutor shedLock;
        private final int recorder;

        Jobs(
                ConfigurableApplicationContext context,
                RaftNode<?, ?> node,
                Coordination raft,
                LockProvider locks,
                @Value("${recorder}") int recorder) {
            this.isClosing = context::isClosed;
            this.node = node;
            this.raft = raft;
            this.shedLock = new DefaultLockingTaskExecutor(locks);
            this.recorder = recorder;
        }

        /** What {@code @SchedulerLock} does. */
        @Scheduled(fixedDelay = 100)
        void underShedLock() {
            Runnable work = () -> work(SHEDLOCK);
            shedLock.executeWithLock(
                    work, new LockConfiguration(Instant.now(), SHEDLOCK, Duration.ofHours(1), Duration.ZERO));
        }

        @LeaderOnly(LEADER_ONLY)
        @Scheduled(fixedDelay = 100)
        void onTheLeader() {
            work(LEADER_ONLY);
        }

        @Scheduled(fixedDelay = 100)
        void underBlockingLock() {
            Lock lock = raft.lock(BLOCKING).blocking();
            lock.lock();
            try {
                work(BLOCKING);
            } finally {
                lock.unlock();
            }
        }

        private void work(String job) {
            WorkRecorder.Run run = WorkRecorder.Run.begin(recorder, job, node.id());
            beBusy(WORK_MILLIS);
            if (isClosing.getAsBoolean()) {
                beBusy(LINGER_MILLIS);
            }
            run.end();
        }

        /** As a driver that waits for its database: an interrupt does not end the wait, and its flag stays set. */
        private static void beBusy(long millis) {
            new CompletableFuture<>()
                    .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                    .join();
        }

        @EventListener(ApplicationReadyEvent.class)
        void started() {
            node.ready().block();
            WorkRecorder.Run.begin(recorder, STARTED, node.id()).end();
        }

        void reportSessions() {
            String instances =
                    String.join(",", raft.instances().next().blockOptional().orElseThrow());
            WorkRecorder.Run.begin(recorder, SESSIONS, instances).end();
        }

        @EventListener(LeadershipGranted.class)
        void elected() {
            WorkRecorder.Run.begin(recorder, ELECTED, node.id()).end();
        }
    }

    public static void main(String[] arguments) throws IOException {
        Jobs jobs = SpringApplication.run(RestartedJobs.class, arguments).getBean(Jobs.class);
        while (System.in.read() >= 0) {
            jobs.reportSessions();
        }
    }
}
