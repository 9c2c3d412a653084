package io.reactorraft.coordination;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.backend.EncodingQueue;
import io.reactorraft.coordination.internal.backend.OnBackend;
import io.reactorraft.coordination.internal.job.JobSpec;
import io.reactorraft.coordination.internal.job.Jobs;
import io.reactorraft.coordination.internal.lock.Leaderships;
import io.reactorraft.coordination.internal.lock.LocalElection;
import io.reactorraft.coordination.internal.lock.LocalLock;
import io.reactorraft.coordination.internal.lock.ThreadHolds;
import io.reactorraft.coordination.internal.map.LocalMap;
import io.reactorraft.coordination.internal.map.Registrations;
import io.reactorraft.coordination.internal.map.UpdateQueues;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.table.LocalTables;
import io.reactorraft.coordination.internal.table.TableHost;
import io.reactorraft.coordination.internal.table.TableSource;
import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.FunctionThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The implementation of {@code Coordination} for one process, with its session and the components that send requests.
 */
final class LocalCoordination implements Coordination, OnBackend, TableSource {

    /** The minimum session timeout. With a shorter timeout, a session would not survive a Raft election. */
    static final Duration MIN_SESSION_TIME = Duration.ofSeconds(1);

    private final Backend backend;
    private final Workers workers;
    private final LockOwner owner;
    private final ThreadHolds threads;
    private final Leaderships leaderships;
    private final EncodingQueue encoding = new EncodingQueue();
    private final UpdateQueues updates;
    private final Jobs jobs;
    private final Registrations registrations;
    private final @Nullable Group group;

    /** Creates a coordination that uses a Raft node in this process, rather than remote servers. */
    LocalCoordination(Group group, Workers workers, Duration sessionTime) {
        this(new ReplicaBackend(group, workers, sessionTime).start(), group, workers, sessionTime);
    }

    LocalCoordination(Backend backend, Workers workers, Duration sessionTime) {
        this(backend, null, workers, sessionTime);
    }

    private LocalCoordination(Backend backend, @Nullable Group group, Workers workers, Duration sessionTime) {
        this.group = group;
        this.backend = backend;
        this.workers = workers;
        this.owner = new LockOwner(backend, workers, sessionTime, LockOwner.MAX_REQUESTS);
        this.threads = new ThreadHolds(owner);
        this.leaderships = new Leaderships(owner, workers);
        this.updates = new UpdateQueues(workers.signals(), UpdateQueues.MAX_UPDATES);
        this.jobs = new Jobs(backend, owner, leaderships, workers);
        this.registrations = new Registrations(workers, encoding, Mono.defer(backend::ended));
        owner.onSession(registrations::useSession);
    }

    Registrations registrations() {
        return registrations;
    }

    /** As {@link Coordination#of}. */
    static Coordination of(RaftNode<?, ?> node, Duration sessionTime) {
        requireSessionTime(sessionTime, MIN_SESSION_TIME);
        return new LocalCoordination(new PartGroup(node), Workers.start(node.id()), sessionTime).start();
    }

    static void requireSessionTime(Duration time, Duration least) {
        Duration most = Duration.ofMillis(Limits.MAX_SESSION_MILLIS);
        if (time.compareTo(least) < 0 || time.compareTo(most) > 0) {
            throw new IllegalArgumentException("the session time must be " + least.toSeconds() + " s to "
                    + most.toMinutes() + " min, got " + time);
        }
    }

    /** Starts the coordination. It is idle until its backend (the local node or the client) is ready, and stops when the backend stops. */
    LocalCoordination start() {
        backend.ready().subscribe(nothing -> {}, impossible -> {}, owner::start);
        backend.ended().subscribe(nothing -> {}, impossible -> {}, owner::end);
        backend.beforeStop(() -> owner.leave().then(jobs.lateOutcomesSent()));
        backend.onMembershipEnd(owner::leaveMembership);
        return this;
    }

    @Override
    public FencedLock lock(String name) {
        return new LocalLock(requireName(name), backend, owner, workers, threads, null);
    }

    @Override
    public Election leadership(String name) {
        return new LocalElection(requireName(name), leaderships, backend, workers);
    }

    @Override
    public <V> SharedMap<V> map(String prefix, Codec<V> codec) {
        return new LocalMap<>(prefix, codec, backend.maps(), workers.signals(), encoding, updates, registrations);
    }

    @Override
    public Tables tables(TableSettings settings) {
        return tables(settings, TableHost.NONE);
    }

    @Override
    public LocalTables tables(TableSettings settings, TableHost host) {
        // Methods of events that hang must not use up the threads that cancel the work of lost locks.
        Scheduler blocking = CancelThreads.start("raft-events-" + backend.id(), CancelThreads.MAX_THREADS);
        return tables(settings, host, FunctionThreads.start(backend.id()), blocking);
    }

    LocalTables tables(TableSettings settings, TableHost host, Scheduler functions, Scheduler blocking) {
        return tables(settings, host, functions, blocking, Long.MAX_VALUE);
    }

    LocalTables tables(
            TableSettings settings, TableHost host, Scheduler functions, Scheduler blocking, long maxReaderBytes) {
        if (!(group instanceof PartGroup part)) {
            throw new UnsupportedOperationException(
                    "a client of servers has no tables, because each instance must hold all rows."
                            + " Make the instances members of a group, with a database or with data directories, or use the shared map");
        }
        Workers own = new Workers(workers.owner(), workers.signals(), blocking, workers.nanoTime());
        return new LocalTables(part.tableLog(own), own, functions, this::leadership, settings, host, maxReaderBytes)
                .start();
    }

    @Override
    public Flux<Set<String>> instances() {
        return backend.follow(Queries.INSTANCES)
                .publishOn(workers.signals(), 1)
                .<Set<String>>map(answer -> new TreeSet<>(answer.getInstancesList()))
                .distinctUntilChanged();
    }

    @Override
    public Flux<JobEvent> schedule(Job job, Function<? super Firing, ? extends Publisher<?>> work) {
        return jobs.schedule(specOf(job), work);
    }

    /** Copies the job's settings for the internal packages, so that the getters of {@link Job} need not be public. */
    static JobSpec specOf(Job job) {
        JobSpec.Pace pace = job.schedule() instanceof Interval fixed
                ? new JobSpec.Pace(fixed.length(), fixed.initialDelay(), fixed.fromEnd())
                : null;
        return new JobSpec(
                job.id(),
                job.schedule(),
                pace,
                job.ownership().leadership(),
                job.ownership().given(),
                job.hooks().ready(),
                job.hooks().stop(),
                job.hooks().turns(),
                job.latenessMillis(),
                job.timeout(),
                job.maxRepeats(),
                job.maxRetries(),
                job.retryMillis());
    }

    @Override
    public CoordinationAdmin admin() {
        return new BackendAdmin(backend, jobs.commands(), workers);
    }

    private static String requireName(String name) {
        if (name.isEmpty() || name.length() > Limits.MAX_NAME) {
            throw new IllegalArgumentException(
                    "a name has 1 to " + Limits.MAX_NAME + " characters, got " + name.length());
        }
        return name;
    }
}
