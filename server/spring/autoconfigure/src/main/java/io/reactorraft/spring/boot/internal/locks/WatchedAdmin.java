package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.JobStatus;
import reactor.core.publisher.Mono;

/** The operator's side of a {@link WatchedCoordination}. */
class WatchedAdmin implements CoordinationAdmin {
    private final CoordinationAdmin admin;
    private final CoordinationCalls calls;

    WatchedAdmin(CoordinationAdmin admin, CoordinationCalls calls) {
        this.admin = admin;
        this.calls = calls;
    }

    @Override
    public Mono<Listing<JobStatus>> jobs() {
        return calls.request(admin.jobs());
    }

    @Override
    public Mono<Listing<JobStatus>> jobsAfter(String id) {
        return calls.request(admin.jobsAfter(id));
    }

    @Override
    public Mono<Listing<HeldName>> locks() {
        return calls.request(admin.locks());
    }

    @Override
    public Mono<Listing<HeldName>> leaderships() {
        return calls.request(admin.leaderships());
    }

    @Override
    public Mono<Listing<SessionStatus>> sessions() {
        return calls.request(admin.sessions());
    }

    @Override
    public Mono<Boolean> forget(String job) {
        return calls.request(admin.forget(job));
    }

    @Override
    public Mono<Boolean> runNow(String job) {
        return calls.request(admin.runNow(job));
    }

    @Override
    public Mono<Boolean> pause(String job) {
        return calls.request(admin.pause(job));
    }

    @Override
    public Mono<Boolean> resume(String job) {
        return calls.request(admin.resume(job));
    }

    @Override
    public Mono<Boolean> freeLock(String name) {
        return calls.request(admin.freeLock(name));
    }

    @Override
    public Mono<Boolean> remembersJobs() {
        return calls.request(admin.remembersJobs());
    }
}
