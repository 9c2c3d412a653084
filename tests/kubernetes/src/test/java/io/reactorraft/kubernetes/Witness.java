package io.reactorraft.kubernetes;

import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.spring.LeaderOnly;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** What the campaign adds to the example: three jobs and a lock, which write each run and its fencing token into the {@link Ledger}. */
@RestController
@EnableScheduling
class Witness {
    private static final Logger LOG = LoggerFactory.getLogger(Witness.class);

    /** Longer than the pause between two runs, so that most stops meet a running job. */
    private static final Duration WORK = Duration.ofMillis(150);

    private final RaftNode<Long, Long> node;
    private final Coordination coordination;
    private final Path ledger;
    private final String pod;

    /** The group, as this instance sees it. */
    record View(boolean leads, int members, long voters) {}

    Witness(
            RaftNode<Long, Long> node,
            Coordination coordination,
            @Value("${witness.ledger}") String ledger,
            @Value("${witness.pod}") String pod) {
        this.node = node;
        this.coordination = coordination;
        this.ledger = Path.of(ledger);
        this.pod = pod;
    }

    @GetMapping("/witness")
    public View view() {
        List<Member> members = node.membership().members();
        long voters = members.stream().filter(member -> !member.learner()).count();
        return new View(node.status().leadership().leading(), members.size(), voters);
    }

    @EventListener(ApplicationStartedEvent.class)
    public void started() {
        Ledger.append(ledger, Ledger.START, pod, 0, false);
    }

    @LeaderOnly
    @Scheduled(fixedDelay = 50)
    public void plainJob() {
        workAsLeader(Ledger.PLAIN_JOB);
    }

    @LeaderOnly(remember = false)
    @Scheduled(fixedDelay = 50)
    public void jobWithoutMemory() {
        workAsLeader(Ledger.JOB_WITHOUT_MEMORY);
    }

    private void workAsLeader(String job) {
        Leadership now = node.status().leadership();
        if (now.leading()) {
            work(job, now.term());
        }
    }

    @LeaderOnly(Ledger.NAMED_JOB)
    @Scheduled(fixedDelay = 50)
    public void namedJob() {
        coordination.leadership(Ledger.NAMED_JOB).grant().ifPresent(grant -> work(Ledger.NAMED_JOB, grant.fence()));
    }

    @Scheduled(fixedDelay = 300)
    public void takeLock() {
        FencedLock fenced = coordination.lock(Ledger.LOCK);
        Lock lock = fenced.blocking();
        try {
            if (lock.tryLock(2, TimeUnit.SECONDS)) {
                try {
                    work(Ledger.LOCK, fenced.fence());
                } finally {
                    lock.unlock();
                }
            }
        } catch (RaftException | InterruptedException failed) {
            LOG.info("The lock was not held to the end: {}", failed.toString());
        }
    }

    private void work(String what, long token) {
        Ledger.append(ledger, what, pod, token, false);
        Shell.pause(WORK);
        Ledger.append(ledger, what, pod, token, true);
    }
}
