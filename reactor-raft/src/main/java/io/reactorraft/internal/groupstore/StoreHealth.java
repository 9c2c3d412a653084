package io.reactorraft.internal.groupstore;

import io.reactorraft.Alarm;
import io.reactorraft.StoreStatus;
import io.reactorraft.proto.LeaseReport;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What operators see of the store: status, alarms and gauges, and a line in the log whenever an alarm changes.
 *
 * <p><b>Threads.</b> The control queue; the getters on any thread.
 */
public final class StoreHealth {

    /** How long the alarm lasts after the record was turned back. */
    static final Duration TURNED_BACK_LIFE = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

    private final StoreContext context;
    private volatile @Nullable Noted<LeaseReport> report;
    private volatile @Nullable Noted<String> turnedBack;
    private volatile String readFailure = "";
    private volatile String writeFailure = "";
    private volatile String unreadableRecord = "";
    private volatile String unreadableBlob = "";
    private Set<Alarm.Kind> logged = Set.of();

    private record Noted<T>(T value, long nanos) {}

    StoreHealth(StoreContext context) {
        this.context = context;
    }

    void readSucceeded() {
        readFailure = "";
        unreadableRecord = "";
    }

    /** A store may answer reads and refuse writes. */
    void writeEnded(String failure) {
        writeFailure = failure;
    }

    /** A call has failed. */
    public void failed(Throwable error) {
        readFailure = StoreContext.reason(error);
        unreadableRecord = error instanceof UnreadableException ? readFailure : "";
    }

    /** Why the saved state or the claims cannot be used; empty: they can. */
    public void cannotInherit(String why) {
        unreadableBlob = why;
    }

    /** {@code how} follows "the record". */
    public void turnedBack(String how) {
        turnedBack = new Noted<>(how, context.nanoTime());
    }

    /** What the leader says now; null: this instance has no group. */
    void reported(@Nullable LeaseReport latest) {
        report = latest == null ? null : new Noted<>(latest, context.nanoTime());
    }

    /** The instance has caught up, which takes a leader with the lease. Its first report follows. Any thread. */
    void caughtUp() {
        if (report == null) {
            reported(LeaseReport.newBuilder()
                    .setLeaseMillis((int) LeaseTimes.OVERDUE.toMillis())
                    .build());
        }
    }

    /** Why this instance's own calls fail; empty: they do not. */
    public String failure() {
        return readFailure.isEmpty() ? writeFailure : readFailure;
    }

    /** For how much longer the leader may serve, as far as this instance knows. */
    private Duration leaseLeft() {
        Noted<LeaseReport> known = report;
        return known == null
                ? Duration.ZERO
                : Duration.ofMillis(known.value().getLeaseMillis()).minus(context.since(known.nanos()));
    }

    /** Whether this instance has heard of a renewal a moment ago. */
    public boolean isRenewed() {
        return leaseLeft().plus(LeaseTimes.OVERDUE).compareTo(LeaseTimes.SERVING) > 0;
    }

    private LeaseReport latest() {
        Noted<LeaseReport> known = report;
        return known == null ? LeaseReport.getDefaultInstance() : known.value();
    }

    public StoreStatus status() {
        LeaseReport known = latest();
        return new StoreStatus(
                leaseLeft().toNanos() > 0,
                known.getSavedTimeMillis() == 0 ? null : Instant.ofEpochMilli(known.getSavedTimeMillis()),
                known.getSavedBytes(),
                Duration.ofMillis(known.getUnsavedMillis()));
    }

    public List<Alarm> alarms() {
        return Stream.of(
                        new Alarm(Alarm.Kind.STORE_UNREADABLE, whyUnreadable()),
                        new Alarm(Alarm.Kind.NO_LEASE, whyNoLease()),
                        new Alarm(Alarm.Kind.STATE_NOT_SAVED, whyNotSaved()),
                        new Alarm(Alarm.Kind.STORE_TURNED_BACK, howTurnedBack()))
                .filter(alarm -> !alarm.message().isEmpty())
                .toList();
    }

    private String whyUnreadable() {
        String why = unreadableRecord.isEmpty() ? unreadableBlob : unreadableRecord;
        return why.isEmpty() || status().hasLease()
                ? ""
                : "cannot use what the store has, and overwrites nothing: " + why;
    }

    private String whyNoLease() {
        if (status().hasLease() || !unreadableRecord.isEmpty()) {
            return "";
        }
        if (!failure().isEmpty()) {
            return "runs no locks and jobs, because its calls to the store fail: " + failure();
        }
        if (!latest().getFailure().isEmpty()) {
            return "runs no locks and jobs, because its leader's calls to the store fail: " + latest().getFailure();
        }
        return report == null
                ? ""
                : "runs no locks and jobs, because it hears of no leader that renews the group's lease."
                        + " If nobody renews the lease, a new group begins by itself";
    }

    private String whyNotSaved() {
        LeaseReport known = latest();
        if (!known.getSaveFailure().isEmpty()) {
            return "belongs to a group that cannot save its state: " + known.getSaveFailure()
                    + ". The latest changes are lost if all instances stop";
        }
        return known.getSavedBytes() < SavedStates.ALARM_BYTES
                ? ""
                : "belongs to a group whose saved state has "
                        + (known.getSavedBytes() >> 20) + " MiB. No state above " + (SavedStates.MAX_BYTES >> 20)
                        + " MiB is saved: keep less in the group, or use fixed members with data directories";
    }

    private String howTurnedBack() {
        Noted<String> event = turnedBack;
        return event == null || context.since(event.nanos()).compareTo(TURNED_BACK_LIFE) > 0
                ? ""
                : "has found that the group's record in the store " + event.value()
                        + ". Two groups may have run for a moment, and a job's firing may be repeated. Check the latest runs";
    }

    /** Once a round. */
    public void publish(String logPrefix) {
        if (isRenewed() && latest().getFailure().isEmpty()) { // a follower makes no call that would clear them
            readSucceeded();
            writeEnded("");
        }
        StoreStatus status = status();
        context.record(Metric.STORE_LEASE_HELD, status.hasLease() ? 1 : 0);
        context.record(Metric.STORE_UNSAVED_AGE, status.unsavedFor().toMillis());
        context.record(Metric.STORE_STATE_BYTES, status.savedBytes());
        List<Alarm> now = alarms();
        now.stream()
                .filter(alarm -> !logged.contains(alarm.kind()))
                .forEach(alarm -> LOG.warn("{} {}", logPrefix, alarm.message()));
        if (logged.contains(Alarm.Kind.NO_LEASE) && status.hasLease()) {
            LOG.info("{} goes on: its group has the lease", logPrefix);
        }
        logged = now.stream().map(Alarm::kind).collect(Collectors.toSet());
    }
}
