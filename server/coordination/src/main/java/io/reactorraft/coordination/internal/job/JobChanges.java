package io.reactorraft.coordination.internal.job;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.internal.state.Listings;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * Tells the owners of jobs of changes that they did not make, such as an operator's requests. A client can have only so many streams, so
 * further jobs are looked up together. On the {@link JobThread}.
 */
final class JobChanges {
    /** Jobs of one process that hear of a change at once. */
    static final int MAX_FOLLOWED = 1_000;

    /** How often the others are looked up. */
    static final Duration LOOK = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(JobChanges.class);

    private final Backend backend;
    private final JobThread thread;
    private final Map<String, LongConsumer> lookedUp = new HashMap<>();
    private int followed;
    private boolean looks;

    JobChanges(Backend backend, JobThread thread) {
        this.backend = backend;
        this.thread = thread;
    }

    /** @param told is given the revision of the job; 0: the group knows no such job */
    Disposable follow(String id, LongConsumer told) {
        if (followed >= MAX_FOLLOWED) {
            lookedUp.put(id, told);
            lookLater();
            return () -> lookedUp.remove(id, told);
        }
        followed++;
        Disposable stream = backend.follow(Query.newBuilder().setJob(id).build())
                .subscribe(
                        answer -> thread.execute(() -> told.accept(answer.getJobRevision())),
                        error -> LOG.warn(
                                "The job '{}' notices an operator's requests only at its next firing: {}",
                                id,
                                error.getMessage()));
        return () -> {
            followed--;
            stream.dispose();
        };
    }

    private void lookLater() {
        if (!looks && !lookedUp.isEmpty()) {
            looks = true;
            thread.after(LOOK, () -> lookAfter(""));
        }
    }

    private void lookAfter(String id) {
        backend.ask(Queries.jobsAfter(id), Consistency.STALE)
                .map(Answer::getJobsList)
                .onErrorReturn(List.of())
                .subscribe(page -> thread.execute(() -> tell(page)));
    }

    private void tell(List<StoredJob> page) {
        page.forEach(job -> lookedUp.getOrDefault(job.getId(), revision -> {}).accept(job.getRevision()));
        if (page.size() == Listings.MAX_ITEMS) {
            lookAfter(page.get(page.size() - 1).getId());
        } else {
            looks = false;
            lookLater();
        }
    }
}
