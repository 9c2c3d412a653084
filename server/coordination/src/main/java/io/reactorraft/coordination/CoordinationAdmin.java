package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Shows jobs, locks and sessions to an operator, and changes them. Thread-safe.
 *
 * <p>Lists are linearizable, and fail as {@link RaftNode#read} does. Changes fail as {@link RaftNode#propose} does, and with {@code
 * Rejected} until {@link #remembersJobs} is true.
 */
public interface CoordinationAdmin {

    /** The jobs that the group remembers, by id. */
    Mono<Listing<JobStatus>> jobs();

    /** The next 1,000 jobs, whose ids come after this one. Servers of release 0.4 refuse that. */
    default Mono<Listing<JobStatus>> jobsAfter(String id) {
        return Mono.error(new UnsupportedOperationException(getClass().getName() + " lists only the first jobs"));
    }

    /**
     * Has the group forget a job now, and not 7 days after its last instance. The group goes on to version 3 of its rules for this.
     *
     * @return false if the job stays: a run is open, an instance has the leadership named as the job, or a member lacks version 3
     */
    default Mono<Boolean> forget(String job) {
        return Mono.just(false);
    }

    /** The locks that are held, by name. A run of a job holds the lock "ID (run)". */
    Mono<Listing<HeldName>> locks();

    /** The leaderships that are held, by name. */
    Mono<Listing<HeldName>> leaderships();

    /** The sessions, oldest first. */
    Mono<Listing<SessionStatus>> sessions();

    /**
     * Has the owner run the job once, after an open run, and also while the job is paused. The schedule stays as it is. Requests that come
     * before the run begins become one.
     *
     * @return false if the group knows no such job
     */
    Mono<Boolean> runNow(String job);

    /**
     * Skips all firings until {@link #resume}. An open run goes on.
     *
     * @return false if the group knows no such job
     */
    Mono<Boolean> pause(String job);

    /**
     * Lets a paused job go on with its next firing.
     *
     * @return false if the group knows no such job
     */
    Mono<Boolean> resume(String job);

    /**
     * Takes a lock from its holder, whose next heartbeats are refused. The lock is granted anew once the holder has ended its work, or at
     * the latest after the session's time. The holder loses all other locks and leaderships of its session, too.
     *
     * @return false if nobody holds the lock
     */
    Mono<Boolean> freeLock(String name);

    /** Whether all members know jobs, which those of release 0.3 do not. Asks the group's log, so the answer is never stale. */
    Mono<Boolean> remembersJobs();

    /**
     * The beginning of a list.
     *
     * @param items the first 1,000
     * @param total how many there are
     */
    record Listing<T>(List<T> items, int total) {}

    /**
     * A lock or leadership that is held.
     *
     * @param waiting the first 10 that wait for it
     * @param waitingCount how many there are
     */
    record HeldName(String name, Party holder, long fencingToken, List<Party> waiting, int waitingCount) {}

    /** A session that holds a name or waits for it. */
    record Party(String instance, long session) {}

    /**
     * A session that lives.
     *
     * @param instance the id of a member, or what a client calls itself
     * @param time without a heartbeat until it ends
     * @param client whether its owner is no member
     * @param requests how many names it holds or waits for
     * @param revoked whether a lock of it was freed, so that it is about to end
     */
    record SessionStatus(long id, String instance, Duration time, boolean client, int requests, boolean revoked) {}
}
