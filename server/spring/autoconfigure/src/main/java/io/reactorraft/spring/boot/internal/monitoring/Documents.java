package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.coordination.CoordinationAdmin.HeldName;
import io.reactorraft.coordination.CoordinationAdmin.Listing;
import io.reactorraft.coordination.CoordinationAdmin.Party;
import io.reactorraft.coordination.CoordinationAdmin.SessionStatus;
import io.reactorraft.coordination.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the responses of {@link JobsEndpoint} as maps of plain values, so that the application's JSON settings do not
 * affect them.
 */
final class Documents {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    private Documents() {}

    static <T> Map<String, Object> of(Listing<T> listing, Function<T, Map<String, Object>> item) {
        return new Documents()
                .with("total", listing.total())
                .with("items", listing.items().stream().map(item).toList())
                .fields;
    }

    static Map<String, Object> job(JobStatus job) {
        return new Documents()
                .with("id", job.id())
                .with("schedule", job.schedule())
                .with("owner", job.owner())
                .with("nextFiring", job.nextFiring())
                .with("paused", job.paused())
                .with("runRequested", job.runRequested())
                .with("openRun", run(job.openRun()))
                .with("lastRun", run(job.lastRun()))
                .with("rememberedSince", job.rememberedSince())
                .with("counts", counts(job.counts()))
                .fields;
    }

    private static @Nullable Map<String, Object> run(JobStatus.@Nullable Run run) {
        return run == null
                ? null
                : new Documents()
                        .with("scheduledTime", run.scheduledTime())
                        .with("outcome", run.outcome().name())
                        .with("error", run.error())
                        .with("instance", run.instance())
                        .with("began", run.began())
                        .with("ended", run.ended())
                        .with("fencingToken", run.fencingToken())
                        .with("attempt", run.attempt())
                        .with("manual", run.manual())
                        .fields;
    }

    private static Map<String, Object> counts(JobStatus.Counts counts) {
        return new Documents()
                .with("succeeded", counts.succeeded())
                .with("failed", counts.failed())
                .with("brokenOff", counts.brokenOff())
                .with("merged", counts.merged())
                .with("missed", counts.missed())
                .with("unknown", counts.unknown())
                .with("skipped", counts.skipped())
                .fields;
    }

    static Map<String, Object> held(HeldName held) {
        return new Documents()
                .with("name", held.name())
                .with("holder", party(held.holder()))
                .with("fencingToken", held.fencingToken())
                .with("waiting", held.waiting().stream().map(Documents::party).toList())
                .with("waitingCount", held.waitingCount())
                .fields;
    }

    private static Map<String, Object> party(Party party) {
        return new Documents().with("instance", party.instance()).with("session", party.session()).fields;
    }

    static Map<String, Object> session(SessionStatus session) {
        return new Documents()
                .with("id", session.id())
                .with("instance", session.instance())
                .with("time", session.time())
                .with("client", session.client())
                .with("requests", session.requests())
                .with("revoked", session.revoked())
                .fields;
    }

    /** Leaves out what is absent. */
    private Documents with(String name, @Nullable Object value) {
        if (value != null) {
            fields.put(name, value instanceof Instant || value instanceof Duration ? value.toString() : value);
        }
        return this;
    }
}
