package io.reactorraft.coordination;

import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** One member in virtual time, whose outages and lag a test scripts. On one thread. */
public final class VirtualGroup implements Group {
    /** How long a request waits in an outage until it fails. */
    public static final Duration TIME_TO_FAIL = Duration.ofSeconds(2);

    public static final Duration COMMIT = Duration.ofMillis(10);

    private final ManualScheduler time = new ManualScheduler();
    private final ManualScheduler cancels = new ManualScheduler();
    private final Workers workers = new Workers(time, time, cancels, () -> time.now(TimeUnit.NANOSECONDS));
    private final CoordinationState newest = new CoordinationState();
    private final CoordinationState replica = new CoordinationState();
    private final List<Committed<Command>> log = new ArrayList<>();
    private final Sinks.Empty<Void> ready = Sinks.empty();
    private Supplier<Mono<Void>> lastWork = Mono::empty;
    private Supplier<Mono<Void>> cancelWork = Mono::empty;
    private @Nullable RaftException outage;
    private boolean lags;
    private boolean cancelsAreSlow;
    private int applied;
    private int localReads;

    public Workers workers() {
        return workers;
    }

    /** A process on this member, before the member has caught up. */
    public Coordination process() {
        return new LocalCoordination(this, workers, Limits.DEFAULT_SESSION_TIME).start();
    }

    /** A process that has its session. */
    public Coordination runningProcess() {
        Coordination process = process();
        becomeReady();
        pass(Duration.ofMillis(100));
        return process;
    }

    public void becomeReady() {
        ready.tryEmitEmpty();
    }

    public void loseMajority() {
        failWith(new RaftException.NotLeader("no leader is known", null));
    }

    /** Requests from now on fail with this, after {@link #TIME_TO_FAIL}. */
    public void failWith(RaftException why) {
        outage = why;
    }

    public void mend() {
        outage = null;
    }

    /** Whether the leader answers proposals while this replica applies nothing. */
    public void lag(boolean on) {
        lags = on;
        catchUp();
    }

    /** Whether work that has lost its name is still being cancelled. */
    public void slowCancels(boolean slow) {
        cancelsAreSlow = slow;
    }

    public Mono<Void> lastWork() {
        return Mono.defer(lastWork);
    }

    /** The node gives its group up. Completes when the node may search for the next group. */
    public Mono<Void> endMembership() {
        loseMajority();
        return Mono.defer(cancelWork);
    }

    /** The next group begins from the state of this member. */
    public void beginAnew() {
        newest.begunAnew(Rules.LATEST_VERSION);
        replica.begunAnew(Rules.LATEST_VERSION);
        mend();
    }

    /** The state of the leader. */
    public CoordinationState newest() {
        return newest;
    }

    /** Locks that are held or waited for. */
    public int requests() {
        return newest.names(Kind.LOCK).requests();
    }

    public int entries() {
        return log.size();
    }

    public int localReads() {
        return localReads;
    }

    public List<ByteBuffer> snapshot() {
        return newest.snapshot().collectList().blockOptional().orElseThrow();
    }

    /** This replica loads a snapshot, and applies nothing more. */
    public void load(List<ByteBuffer> snapshot) {
        lags = true;
        replica.restore(Flux.fromIterable(snapshot)).block();
    }

    /** Commits at once, as another member would. */
    public Result commit(Command command) {
        Committed<Command> entry = new Committed<>(1, log.size() + 1, Instant.EPOCH, Rules.LATEST_VERSION, command);
        Result result = newest.apply(entry);
        log.add(entry);
        catchUp();
        return result;
    }

    /** Another instance takes the lock. Answers its session. */
    public long takeElsewhere(String name) {
        long session = commit(Commands.open("other", Limits.MAX_SESSION_MILLIS)).getNumber();
        LockRequest claim = new LockRequest(Kind.LOCK, name, AcquireTimeout.UNLIMITED, null);
        claim.count(1);
        commit(claim.acquire(session));
        return session;
    }

    private void catchUp() {
        while (!lags && applied < log.size()) {
            replica.apply(log.get(applied++));
        }
    }

    public void pass(Duration duration) {
        long end = time.now(TimeUnit.NANOSECONDS) + duration.toNanos();
        runCancels();
        while (time.nextAt() <= end) {
            time.runUntil(time.nextAt());
            runCancels();
        }
        time.runUntil(end);
    }

    private void runCancels() {
        if (!cancelsAreSlow) {
            cancels.runUntil(0);
        }
    }

    @Override
    public String id() {
        return "one";
    }

    @Override
    public Mono<Void> ready() {
        return ready.asMono();
    }

    @Override
    public Mono<Void> ended() {
        return Mono.never();
    }

    @Override
    public boolean leads() {
        return false;
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {
        lastWork = work;
    }

    @Override
    public void onMembershipEnd(Supplier<Mono<Void>> work) {
        cancelWork = work;
    }

    @Override
    public Mono<Result> propose(Command command) {
        return throughLeader(() -> commit(command));
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
        if (consistency == Consistency.STALE) {
            return Mono.<T>fromSupplier(() -> query.apply(replica)).doFirst(() -> localReads++);
        }
        return Mono.defer(() -> lags ? Mono.never() : throughLeader(() -> query.apply(replica)));
    }

    private <T> Mono<T> throughLeader(Supplier<? extends @Nullable T> answer) {
        return Mono.defer(() -> {
            RaftException why = outage;
            return why == null
                    ? Mono.delay(COMMIT, time).then(Mono.<T>fromSupplier(answer))
                    : Mono.delay(TIME_TO_FAIL, time).then(Mono.<T>error(why));
        });
    }

    @Override
    public Mono<Instant> time() {
        return Mono.just(Instant.EPOCH);
    }
}
