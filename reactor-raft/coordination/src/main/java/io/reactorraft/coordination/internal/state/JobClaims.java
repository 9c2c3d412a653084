package io.reactorraft.coordination.internal.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The jobs as the claims that outlast a group, if the group meets in a store. On the apply thread. */
final class JobClaims {

    /** Beyond all revisions that the last group gave out and did not store, since an owner may still decide from one of them. */
    private static final long REVISION_LEAP = 1_000_000;

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final JobMemory jobs;
    private Map<String, byte[]> latest = Map.of();
    private IdentityHashMap<StoredJob, byte[]> encoded = new IdentityHashMap<>(); // few jobs change between two calls

    JobClaims(JobMemory jobs) {
        this.jobs = jobs;
    }

    Map<String, byte[]> byId() {
        IdentityHashMap<StoredJob, byte[]> before = encoded;
        encoded = new IdentityHashMap<>(before.size());
        Map<String, byte[]> claims = new HashMap<>();
        jobs.all().forEach((id, job) -> {
            byte[] bytes = Objects.requireNonNullElseGet(before.get(job), () -> encode(job, latest.get(id)));
            encoded.put(job, bytes);
            claims.put(id, bytes);
        });
        latest = claims;
        return claims;
    }

    /**
     * Owners check in for their jobs each hour (the command {@code JobLook}). Only the expiry needs that time, so a
     * check-in alone changes a claim only once a day.
     */
    private static byte[] encode(StoredJob job, byte @Nullable [] earlier) {
        if (earlier == null) {
            return job.toByteArray();
        }
        StoredJob then = parse(job.getId(), earlier);
        boolean isOnlySeenAgain =
                job.equals(then.toBuilder().setSeen(job.getSeen()).build());
        return isOnlySeenAgain && dayOf(job) == dayOf(then) ? earlier : job.toByteArray();
    }

    /** The day of each job begins at a time of its own, so that the changes are spread. */
    private static long dayOf(StoredJob job) {
        long shift = Math.floorMod(job.getId().hashCode() * 0x9E3779B97F4A7C15L, DAY_MILLIS);
        return Math.floorDiv(job.getSeen() + shift, DAY_MILLIS);
    }

    /** Replaces all jobs. No run has begun that the store does not know, so no firing is unknown. */
    void resume(Map<String, byte[]> stored, long now) {
        jobs.clear();
        stored.forEach((id, bytes) -> {
            StoredJob.Builder job = parse(id, bytes).toBuilder();
            if (job.hasOpen()) {
                JobRules.close(
                        job,
                        RunOutcome.RUN_BROKEN_OFF,
                        "",
                        Math.max(now, job.getOpen().getBegan()));
            }
            jobs.restore(job.setRevision(job.getRevision() + REVISION_LEAP).build());
        });
    }

    static StoredJob parse(String id, byte[] bytes) {
        try {
            return StoredJob.parseFrom(bytes);
        } catch (InvalidProtocolBufferException garbled) {
            throw new IllegalStateException("the stored claim of the job '" + id + "' cannot be read", garbled);
        }
    }
}
