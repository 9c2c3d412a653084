package io.reactorraft.coordination.internal.placement;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.CoordinationAdmin.Listing;
import io.reactorraft.coordination.JobStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;

/**
 * The status of all jobs that a group remembers, by id. The group lists its jobs in pages, which this class fetches and
 * joins for the meters and for {@code JobPlacement}.
 *
 * @param isComplete false if jobs may be missing, because the group does not record jobs yet
 */
public record JobList(Map<String, JobStatus> byId, boolean isComplete) {
    public static Mono<JobList> of(CoordinationAdmin admin) {
        return admin.jobs().flatMap(first -> rest(admin, first, new HashMap<>()));
    }

    private static Mono<JobList> rest(CoordinationAdmin admin, Listing<JobStatus> page, Map<String, JobStatus> found) {
        List<JobStatus> items = page.items();
        items.forEach(job -> found.put(job.id(), job));
        if (items.isEmpty() || found.size() >= page.total()) {
            return Mono.just(new JobList(found, true));
        }
        return admin.jobsAfter(items.get(items.size() - 1).id()).flatMap(next -> rest(admin, next, found));
    }
}
