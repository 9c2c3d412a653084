package io.reactorraft.coordination.internal.job;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.backend.Backend;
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
 * Notifies the owner of a job of changes that the owner did not make, such as an operator's request to run or pause the
 * job. A sleeping {@link JobRunner} would otherwise notice such a change only when it next asks the group.
 *
 * <p>Each job gets its own stream of changes. But a client can have only a limited number of streams, so all further
 * jobs share one periodic poll. Used only on the {@link JobThread}.
 */
final class JobChanges {
    /** How many jobs of one process get their own stream, and so learn of a change at once. */
    static final int MAX_FOLLOWED = 1_000;

    /** How often the jobs without a stream are polled. */
    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(JobChanges.class);

    private final Backend backend;
    private final JobThread thread;
    private final Map<String, LongConsumer> polled = new HashMap<>();
    private int followed;
    private boolean isPolling;

    JobChanges(Backend backend, JobThread thread) {
        this.backend = backend;
        this.thread = thread;
    }

    /**
     * Reports the revisions of a job until the result is disposed of.
     *
     * @param onRevision receives the job's revision, which may be unchanged, or 0 if the group knows no such job
     */
    Disposable follow(String id, LongConsumer onRevision) {
        if (followed >= MAX_FOLLOWED) {
            polled.put(id, onRevision);
            pollLater();
            return () -> polled.remove(id, onRevision);
        }
        followed++;
        Disposable stream = backend.follow(Query.newBuilder().setJob(id).build())
                .subscribe(
                        answer -> thread.execute(() -> onRevision.accept(answer.getJobRevision())),
                        error -> LOG.warn(
                                "The job '{}' notices an operator's requests only at its next firing: {}",
                                id,
                                error.getMessage()));
        return () -> {
            followed--;
            stream.dispose();
        };
    }

    private void pollLater() {
        if (!isPolling && !polled.isEmpty()) {
            isPolling = true;
            thread.after(POLL_INTERVAL, () -> pollPageAfter(""));
        }
    }

    private void pollPageAfter(String id) {
        backend.ask(Queries.jobsAfter(id), Consistency.STALE)
                .map(Answer::getJobsList)
                .onErrorReturn(List.of())
                .subscribe(page -> thread.execute(() -> onPage(page)));
    }

    private void onPage(List<StoredJob> page) {
        page.forEach(job -> polled.getOrDefault(job.getId(), revision -> {}).accept(job.getRevision()));
        if (page.size() == Listings.MAX_ITEMS) {
            pollPageAfter(page.get(page.size() - 1).getId());
        } else {
            isPolling = false;
            pollLater();
        }
    }
}
