package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Lets an operator inspect and manage jobs, locks and sessions. Thread-safe.
 *
 * <p>Listings are linearizable and fail like {@link RaftNode#read}. Changes fail like {@link RaftNode#propose}, and fail with
 * {@code Rejected} until all members support jobs ({@link #remembersJobs}).
 */
public interface CoordinationAdmin {

    /** Lists the jobs that are recorded in the group, sorted by id. */
    Mono<Listing<JobStatus>> jobs();

    /** Lists the next 1,000 jobs after the given id. */
    Mono<Listing<JobStatus>> jobsAfter(String id);

    /**
     * Deletes the group's record of a job now, instead of 7 days after the job's last instance has gone.
     *
     * @return false if the job is kept because a run is in progress, an instance holds the leadership with the job's
     *     name, or a member does not support version 3
     */
    default Mono<Boolean> forget(String job) {
        return Mono.just(false);
    }

    /** Lists the held locks, sorted by name. A running job holds a lock named "ID (run)". */
    Mono<Listing<HeldName>> locks();

    /** Lists the named leaderships that are held, sorted by name. */
    Mono<Listing<HeldName>> leaderships();

    /** Lists the sessions through which instances hold locks and named leaderships, oldest first. */
    Mono<Listing<SessionStatus>> sessions();

    /**
     * Asks the instance that owns the job to run the job once, even if it is paused. A run in progress finishes first. The schedule does
     * not change. Requests made before the run starts are merged into one run.
     *
     * @return false if the job does not exist
     */
    Mono<Boolean> runNow(String job);

    /**
     * Skips all firings of a job until {@link #resume} is called. A run in progress continues.
     *
     * @return false if the job does not exist
     */
    Mono<Boolean> pause(String job);

    /**
     * Resumes a paused job at its next firing.
     *
     * @return false if the job does not exist
     */
    Mono<Boolean> resume(String job);

    /**
     * Forcibly releases a lock by rejecting its holder's next session heartbeats. The lock is granted again once the holder has stopped its
     * work, or at the latest after the session timeout. The holder also loses all other locks and leaderships of its session.
     *
     * @return false if the lock is not held
     */
    Mono<Boolean> freeLock(String name);

    /** Emits whether the group records jobs. One with data of release 0.3 does so once all members have answered. The result is never stale. */
    Mono<Boolean> remembersJobs();

    /**
     * One page of a listing.
     *
     * @param items up to 1,000 items
     * @param total the total number of items
     */
    record Listing<T>(List<T> items, int total) {}

    /**
     * A lock or named leadership that is currently held.
     *
     * @param waiting the first 10 waiters
     * @param waitingCount the total number of waiters
     */
    record HeldName(String name, Party holder, long fencingToken, List<Party> waiting, int waitingCount) {}

    /** A session that holds or is waiting for a lock or named leadership. */
    record Party(String instance, long session) {}

    /**
     * An active session.
     *
     * @param instance the id of the member or client that owns the session
     * @param time the session timeout, which is the time without a session heartbeat after which the session expires
     * @param client whether the owner is a client rather than a member
     * @param requests the number of locks and leaderships that the session holds or is waiting for
     * @param revoked whether the session is about to end because an operator freed one of its locks
     */
    record SessionStatus(long id, String instance, Duration time, boolean client, int requests, boolean revoked) {}
}
