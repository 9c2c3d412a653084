package io.reactorraft.coordination.internal.state;

import static io.reactorraft.coordination.internal.state.Results.answer;
import static io.reactorraft.coordination.internal.state.Results.done;
import static io.reactorraft.coordination.internal.state.Results.refused;

import io.reactorraft.Claimant;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.Owners;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.End;
import io.reactorraft.coordination.proto.Free;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Open;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.Result.Reason;
import io.reactorraft.coordination.proto.TableCommand;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.spi.internal.BackgroundHash;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The coordination's state machine. It holds the sessions, the holders and waiters of each lock and leadership, the
 * shared map, the jobs, and the rows of the tables.
 *
 * <p>Time plays no part in sessions. A session ends by a command, which names the last heartbeat that its proposer knew. If a later one has
 * come, nothing happens.
 *
 * <p>Whoever changes what a command does adds a version to {@link Rules}.
 */
public final class CoordinationState
        implements StateMachine<Command, Result>, VersionedCommands<Command>, Claimant, BuiltInMachine, BackgroundHash {
    private static final Codec<Command> COMMANDS = MessageCodecs.of(Command.parser());
    private static final Codec<Result> RESULTS = MessageCodecs.of(Result.parser());

    private final FenceCounter fences = new FenceCounter();
    private final TreeMap<Long, OwnerSession> sessions = new TreeMap<>();
    private final Host host = new Host();
    private final LockTable locks = new LockTable(false, host);
    private final LockTable leaderships = new LockTable(true, host);
    private final JobMemory jobs = new JobMemory(host);
    private final JobClaims jobClaims = new JobClaims(jobs);
    private final CopyOnWriteArrayList<StateListener> listeners = new CopyOnWriteArrayList<>();
    private final LockRequests requests = new LockRequests(sessions, this::names, listeners);
    private final Owners owners = new LiveOwners(sessions, locks, leaderships);
    private final MapTable map = new MapTable(fences, host::nextNumber, owners, listeners);
    private final RowTable rows = new RowTable(host::nextNumber, listeners);
    private final int latestVersion;
    private final List<StateListener> muted = new ArrayList<>();
    private long awaitedIndex;
    private volatile boolean takesBatches;

    public CoordinationState() {
        this(Rules.LATEST_VERSION);
    }

    public CoordinationState(int latestVersion) {
        this.latestVersion = latestVersion;
    }

    /** Gives the lock tables and the memory of jobs access to the rest of the state. */
    private final class Host implements LockTable.Host, JobMemory.Host {
        private Instant now = Instant.EPOCH;
        private Rules rules = Rules.FIRST;
        private long index;

        @Override
        public void requireRoom(int nameBytes) {
            if (locks.requests() + leaderships.requests() >= Limits.MAX_REQUESTS) {
                throw new RaftException.Rejected("the group has " + Limits.MAX_REQUESTS
                        + " locks and requests for locks, and takes no more: release some");
            }
            long held = locks.nameBytes() + leaderships.nameBytes();
            if (rules != Rules.FIRST && nameBytes > 0 && held + nameBytes > Limits.MAX_NAME_BYTES) {
                throw new RaftException.Rejected("the names of the locks and leaderships that are held take " + held
                        + " of " + Limits.MAX_NAME_BYTES + " bytes: release some, or use shorter names");
            }
        }

        @Override
        public long nextNumber() {
            return fences.next(now, rules);
        }

        @Override
        public void granted(Request request, long fence) {
            awaitedIndex = index;
            listeners.forEach(each -> each.granted(request, fence));
        }

        @Override
        public void released(long fence) {
            jobs.lockReleased(fence);
        }

        @Override
        public long millis() {
            return now.toEpochMilli();
        }

        @Override
        public boolean isHeld(String lock, long fence) {
            LockTable.Holding held = locks.get(lock);
            return held != null && held.fence() == fence;
        }

        @Override
        public boolean hasLeader(String leadership) {
            return leaderships.get(leadership) != null;
        }

        @Override
        public void jobChanged(String id) {
            listeners.forEach(each -> each.jobChanged(id));
        }
    }

    /** On the apply thread, or before the node starts. May be asked for once more. */
    public void listen(StateListener listener) {
        listeners.addIfAbsent(listener);
    }

    public FenceCounter numbers() {
        return fences;
    }

    /** By their ids, in order. */
    public Map<Long, OwnerSession> sessions() {
        return sessions;
    }

    public JobMemory jobs() {
        return jobs;
    }

    public LockTable names(Kind kind) {
        return switch (kind) {
            case LOCK -> locks;
            case LEADERSHIP -> leaderships;
            case UNRECOGNIZED ->
                throw new IllegalStateException(
                        "the coordination has a kind of names that this version does not know: run that of the other members");
        };
    }

    /** Gives each request that has a name, with the fence. */
    public void forEachOwner(ObjLongConsumer<Request> told) {
        for (LockTable names : List.of(locks, leaderships)) {
            names.all().values().forEach(held -> told.accept(held.owner(), held.fence()));
        }
    }

    /** How many names the session holds or waits for. */
    public int requestsOf(long session) {
        return locks.requestsOf(session) + leaderships.requestsOf(session);
    }

    /** The keys and values of all shared maps. Immutable, so it may leave the apply thread. */
    public SortedTree entries() {
        return map.keys().tree();
    }

    public KeyTable keys() {
        return map.keys();
    }

    public RowTable rows() {
        return rows;
    }

    public Owners owners() {
        return owners;
    }

    /** Reads all of the state, on the calling thread. */
    public long hash() {
        return captureHash().getAsLong();
    }

    @Override
    public LongSupplier captureHash() {
        return StateHash.capture(this);
    }

    @Override
    public long hashShape() {
        return StateHash.SHAPE;
    }

    /** A session sends heartbeats, or else a command ends it. */
    @Override
    public boolean expectsCommands() {
        return !sessions.isEmpty();
    }

    @Override
    public int version() {
        return latestVersion;
    }

    @Override
    public int wantedVersion() {
        return Rules.FIFTH_VERSION;
    }

    /** {@code RulesGate} holds back the commands of earlier versions. */
    @Override
    public int versionOf(Command command) {
        return command.hasTables()
                ? Math.max(Rules.SIXTH_VERSION, command.getTables().getBatch().getRules())
                : 1;
    }

    /** A new group then needs only a majority to begin. */
    @Override
    public int firstVersion() {
        return Rules.FIFTH_VERSION;
    }

    @Override
    public Codec<Command> commandCodec() {
        return COMMANDS;
    }

    @Override
    public Codec<Result> resultCodec() {
        return RESULTS;
    }

    @Override
    public Result apply(Committed<Command> entry) {
        host.now = entry.time();
        host.rules = Rules.of(entry.version());
        host.index = entry.index();
        takesBatches = host.rules != Rules.FIRST;
        jobs.beforeEntry();

        Command command = entry.command();
        return command.hasKeys() ? map.apply(command.getKeys(), host.rules, host.millis()) : apply(command);
    }

    private Result apply(Command command) {
        return switch (command.getChangeCase()) {
            case OPEN -> open(command.getOpen());
            case BEAT -> beat(command.getBeat().getSession());
            case END -> end(command.getEnd());
            case ACQUIRE -> requests.acquire(command.getAcquire(), host.rules);
            case RELEASE -> requests.release(command.getRelease(), host.rules);
            case PUT -> map.put(command.getPut());
            case JOB -> host.rules == Rules.FIRST ? Results.FIRST_RULES : jobs.apply(command.getJob(), host.rules);
            case FREE -> host.rules == Rules.FIRST ? Results.FIRST_RULES : free(command.getFree());
            case BATCH -> takesBatches ? Batches.apply(command.getBatch(), this::apply) : Results.FIRST_RULES;
            case TABLES -> tables(command.getTables());
            case CHANGE_NOT_SET -> throw Commands.unknown(command);
        };
    }

    private Result tables(TableCommand command) {
        awaitedIndex = host.index;
        return Result.newBuilder().setTables(rows.apply(command, host.millis())).build();
    }

    private Result open(Open open) {
        Commands.requireLength("the id of an instance", open.getInstance());
        int millis = open.getSessionMillis();
        if (millis < Limits.MIN_SESSION_MILLIS || millis > Limits.MAX_SESSION_MILLIS) {
            throw new RaftException.Rejected("a session lasts " + Limits.MIN_SESSION_MILLIS + " to "
                    + Limits.MAX_SESSION_MILLIS + " ms without a heartbeat, got " + Integer.toUnsignedString(millis));
        }
        int most = host.rules == Rules.FIRST ? Limits.FIRST_MAX_SESSIONS : Limits.MAX_SESSIONS;
        if (sessions.size() >= most) {
            throw new RaftException.Rejected(
                    "the group has " + most + " sessions, and takes no more until some have ended");
        }
        long id = host.nextNumber();
        long caller = host.rules == Rules.FIRST ? 0 : open.getCaller();
        sessions.put(id, new OwnerSession(id, open.getInstance(), millis, open.getClient(), 0, caller));
        changed();
        return done(id);
    }

    private Result beat(long id) {
        OwnerSession session = sessions.get(id);
        if (session == null || session.isRevoked()) {
            return id == 0 ? Results.inForce(host.rules) : answer(Outcome.NO_SESSION, 0);
        }
        if (session.beat() >= JobMemory.BEATS_BEFORE_EXPIRY) {
            jobs.expire();
        }
        return done(session.countBeat());
    }

    /** The lock stays held. The holder trusts its last confirmed heartbeat, so only the end of its session may pass the lock on. */
    private Result free(Free free) {
        LockTable.Holding held = locks.get(free.getName());
        OwnerSession session = held == null || held.fence() != free.getFence()
                ? null
                : sessions.get(held.owner().session());
        if (session == null) {
            return refused(Reason.OVER, host.rules);
        }
        session.revoke();
        jobs.freed().add(free.getFence());
        locks.stopWaiting(session.id());
        leaderships.stopWaiting(session.id());
        return done(session.id());
    }

    private Result end(End end) {
        OwnerSession session = sessions.get(end.getSession());
        if (session == null) {
            return answer(Outcome.NO_SESSION, 0);
        }
        if (host.rules != Rules.FIRST && end.hasSilence() && end.getSilence().getBeat() == session.beat()) {
            session.noteSilence(end.getSilence().getMillis());
        }
        if (end.hasBeat() && end.getBeat() != session.beat()) { // it lives, as its proposer did not know
            return answer(Outcome.REFUSED, session.beat());
        }
        long id = session.id();
        sessions.remove(id);
        map.keys().endSession(id);
        locks.stopWaiting(id);
        leaderships.stopWaiting(id);
        locks.release(id);
        leaderships.release(id);
        listeners.forEach(each -> each.ended(id));
        changed();
        return done(session.beat());
    }

    /**
     * All sessions end. An owner that still runs knows of grants that this state has lost, and would keep a lock that the group gives to
     * somebody else.
     */
    @Override
    public void begunAnew(int version) {
        if (Rules.of(version) != Rules.FIRST && fences.latest() != 0) {
            jobs.beginAnew();
        }
        fences.leap();
        locks.clear();
        leaderships.clear();
        List<Long> ended = List.copyOf(sessions.keySet());
        sessions.clear();
        map.keys().endAllSessions();
        rows.beginAnew();
        listeners.forEach(each -> ended.forEach(each::ended));
        changed();
    }

    /** Only the map and the tables are worth saving: sessions and locks end with their group. */
    @Override
    public Claims claims() {
        int longest =
                sessions.values().stream().mapToInt(OwnerSession::millis).max().orElse(0);
        boolean isHeld = locks.requests() + leaderships.requests() > 0;
        return new Claims(jobClaims.byId(), fences.latest(), Duration.ofMillis(longest), isHeld, 0);
    }

    @Override
    public void checkClaims(Map<String, byte[]> stored) {
        stored.forEach(JobClaims::parse);
    }

    @Override
    public void resume(@Nullable Map<String, byte[]> stored, long tokenFloor, Instant now) {
        fences.continueAbove(tokenFloor);
        if (stored != null) {
            jobClaims.resume(stored, now.toEpochMilli());
        }
    }

    @Override
    public void timeSetBack(Instant time) {
        jobs.timeSetBack(time.toEpochMilli());
        map.keys().timeSetBack(time.toEpochMilli());
        rows.keys().timeSetBack(time.toEpochMilli());
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return new StateWriter(this).write();
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return Mono.defer(() -> {
            StateReader reader = new StateReader(this);
            return snapshot.doOnNext(reader::add).then(Mono.fromRunnable(() -> {
                reader.end();
                listeners.forEach(each -> each.replaced(this));
            }));
        });
    }

    /** Everything as in a new group. */
    void clear() {
        fences.restore(0, true);
        sessions.clear();
        locks.clear();
        leaderships.clear();
        jobs.clear();
        takesBatches = false;
        map.clear();
        rows.restore(0, 0);
    }

    /** Sessions and locks end with their group, and jobs outlast it as {@link #claims}. So only the map and the tables need the log. */
    @Override
    public boolean endsWithGroup(Object command) {
        return command instanceof Command own && !own.hasKeys() && !own.hasPut() && !own.hasTables();
    }

    @Override
    public void replayBegins() {
        muted.addAll(listeners);
        listeners.clear();
    }

    @Override
    public void replayEnds(boolean hasSucceeded) {
        listeners.addAllAbsent(muted);
        muted.clear();
        if (hasSucceeded) {
            listeners.forEach(each -> each.replaced(this));
        }
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }

    /** A waiter learns of its grant from its own replica, and the next transaction of an instance runs on its replica. */
    @Override
    public long awaitedIndex() {
        return awaitedIndex;
    }

    /** Whether the latest entry had rules that know batches. On any thread. */
    public boolean takesBatches() {
        return takesBatches;
    }

    private void changed() {
        listeners.forEach(StateListener::changed);
    }
}
