package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;

/** A bean that hears of the jobs that the group remembers. Must not block. */
public interface JobListener {

    /** This instance has the job from now on, whether it owns the job or not. */
    void started(Job job);

    /** This instance no longer has the job. Not called for a job whose successor of the same id has started. */
    void ended(Job job);

    void happened(JobEvent event);
}
