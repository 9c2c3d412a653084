package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;

/**
 * Receives the starts, ends and events of this instance's remembered jobs from {@link RunningJobs}. {@code JobMeters}
 * implements this interface, so that this package needs no Micrometer. The methods are called on various threads, and
 * must not block.
 */
public interface JobListener {

    /** Reports that this instance has the job from now on, whether or not it owns the job. */
    void started(Job job);

    /** Reports that the job has ended on this instance. Not called if a successor with the same id has started. */
    void ended(Job job);

    /** Reports what became of a firing. */
    void happened(JobEvent event);
}
