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
 * Turns what an instance knows about its store into status, alarms, gauges and log lines, so that operators can see why
 * locks and jobs have stopped or why the state is not saved. There are two sources: the outcomes of this instance's own
 * calls, and the leader's reports. The reports are needed because a healthy follower does not call the store.
 *
 * <p><b>Threads.</b> Runs on the control queue. Any thread may call the getters and {@link #caughtUp}.
 */
public final class StoreHealth {

    /** How long the alarm lasts after the record was deleted or replaced by an older version. */
    static final Duration TURNED_BACK_LIFE = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

    private final StoreContext context;

    /** The leader's latest report, or null if this membership has had no report. */
    private volatile @Nullable Noted<LeaseReport> report;

    private volatile @Nullable Noted<String> turnedBack;
    // Each of these four texts describes a present fault, and is empty if there is no such fault.
    private volatile String readFailure = "";
    private volatile String writeFailure = "";
    private volatile String unreadableRecord = "";
    private volatile String unreadableBlob = "";

    /** The alarms of the previous round, so that each alarm is logged only when it begins. */
    private Set<Alarm.Kind> logged = Set.of();

    /** A value, and the monotonic time at which this instance learned it. */
    private record Noted<T>(T value, long nanos) {}

    StoreHealth(StoreContext context) {
        this.context = context;
    }

    void readSucceeded() {
        readFailure = "";
        unreadableRecord = "";
    }

    /**
     * Notes why a write has failed, or an empty text after a success. Writes are tracked separately, because a store
     * may answer reads and refuse writes.
     */
    void writeEnded(String failure) {
        writeFailure = failure;
    }

    /** Notes that a call has failed, or has returned an unreadable record. */
    public void failed(Throwable error) {
        readFailure = StoreContext.reason(error);
        unreadableRecord = error instanceof UnreadableException ? readFailure : "";
    }

    /** Notes why this program cannot use the saved state or the claims. An empty text clears the fault. */
    public void cannotInherit(String why) {
        unreadableBlob = why;
    }

    /** Raises the alarm that the store has lost writes. The text completes a sentence that begins with "the record". */
    public void turnedBack(String how) {
        turnedBack = new Noted<>(how, context.nanoTime());
    }

    /** Notes the leader's latest report. Null means that this instance has left its group. */
    void reported(@Nullable LeaseReport latest) {
        report = latest == null ? null : new Noted<>(latest, context.nanoTime());
    }

    /**
     * Assumes a short lease until the first report arrives. The member has just caught up, which is possible only under
     * a leader that holds the lease.
     */
    void caughtUp() {
        if (report == null) {
            reported(LeaseReport.newBuilder()
                    .setLeaseMillis((int) LeaseTimes.OVERDUE.toMillis())
                    .build());
        }
    }

    /** Returns why this instance's own calls fail, or an empty text if they succeed. */
    public String failure() {
        return readFailure.isEmpty() ? writeFailure : readFailure;
    }

    /** Returns how much longer the leader may serve, as far as this instance knows. */
    private Duration leaseLeft() {
        Noted<LeaseReport> known = report;
        return known == null
                ? Duration.ZERO
                : Duration.ofMillis(known.value().getLeaseMillis()).minus(context.since(known.nanos()));
    }

    /** Returns whether this instance knows of a renewal that is younger than {@link LeaseTimes#OVERDUE}. */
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
                known.getSavedBytes());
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
        return known.getSaveFailure().isEmpty()
                ? ""
                : "belongs to a group that cannot save its state in the store: " + known.getSaveFailure();
    }

    private String howTurnedBack() {
        Noted<String> event = turnedBack;
        return event == null || context.since(event.nanos()).compareTo(TURNED_BACK_LIFE) > 0
                ? ""
                : "has found that the group's record in the store " + event.value()
                        + ". Two groups may have run for a moment, and a job's firing may be repeated. Check the latest runs";
    }

    /** Updates the gauges, and logs new alarms. Each round of the search or of the member's watch calls this method. */
    public void publish(String logPrefix) {
        // A follower stops calling the store once its leader renews again, so no call would clear its old failures.
        if (isRenewed() && latest().getFailure().isEmpty()) {
            readSucceeded();
            writeEnded("");
        }
        StoreStatus status = status();
        context.record(Metric.STORE_LEASE_HELD, status.hasLease() ? 1 : 0);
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
