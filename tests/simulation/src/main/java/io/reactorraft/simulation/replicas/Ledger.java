package io.reactorraft.simulation.replicas;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.ByteBuffer;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A state machine that writes a line for each command, so that its state shows every effect. */
class Ledger implements StateMachine<Long, Long>, HashedState {
    /** A command that only fills the log: every ledger refuses it. */
    static final long FILLER = 0;

    private static final int LINE_BYTES = 3 * Long.BYTES;

    private final Replica replica;
    private final Oracle oracle;
    private final WhenEmpty whenEmpty;
    private final int version;
    private final Code code;
    private Line state = Line.NONE;
    private long reachedIndex;

    /** What {@link #snapshot} does before the first command. Users write state machines of each kind. */
    enum WhenEmpty {
        /** It writes a buffer, as always. Such a ledger keeps its state if it is asked to restore no buffer at all. */
        WRITES,
        /** It writes no buffer, like a node without a state machine. */
        WRITES_NOTHING
    }

    /** A node finds a part by its class. */
    static final class FirstPart extends Ledger {
        FirstPart(Replica replica, Oracle oracle) {
            super(replica, oracle, WhenEmpty.WRITES);
        }
    }

    /** See {@link FirstPart}. */
    static final class SecondPart extends Ledger {
        SecondPart(Replica replica, Oracle oracle) {
            super(replica, oracle, WhenEmpty.WRITES);
        }
    }

    Ledger(Replica replica, Oracle oracle, WhenEmpty whenEmpty) {
        this.replica = replica;
        this.oracle = oracle;
        this.whenEmpty = whenEmpty;
        this.version = replica.version();
        this.code = replica.code();
    }

    Line state() {
        return state;
    }

    /** The state, for the query of a read. */
    Line query() {
        return state;
    }

    /** The highest index that a state of this ledger has had. A skip takes the state back for a while. */
    long reachedIndex() {
        return reachedIndex;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public Codec<Long> commandCodec() {
        return Codec.int64();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<Long> entry) {
        if (entry.command() == FILLER) {
            throw new RaftException.Rejected("the ledger refuses a filler");
        }
        Command command = oracle.command(entry.command());
        oracle.applies(replica.id(), command, entry.index(), state);
        Code rules = oracle.isDisputed(command) ? code : Code.FIRST;
        if (command.isRejectedIn(state) != (rules == Code.OTHER_RULE)) {
            if (command.dependsOnState()) {
                replica.group().count(Reached.COMMAND_REJECTED_FOR_ITS_STATE);
            }
            throw new RaftException.Rejected("the ledger refuses command " + command.id());
        }
        if (replica.failsOn(command, entry.index())) {
            applyHalf(entry);
            throw new IllegalStateException("the ledger fails on command " + command.id());
        }
        long timeMillis = entry.time().toEpochMilli() + (rules == Code.OTHER_EFFECT ? 1 : 0);
        state = state.then(command.id(), entry.index(), timeMillis);
        reachedIndex = Math.max(reachedIndex, state.index());
        oracle.computed(replica.id(), entry, state);
        return state.hash();
    }

    @Override
    public long stateHash(int inForce) {
        Line hashed = query();
        return hashed.all().stream().mapToLong(Line::timeMillis).reduce(hashed.hash(), (sum, time) -> 31 * sum + time);
    }

    /** Leaves the trace of a command that fails. */
    final void applyHalf(Committed<Long> entry) {
        state = state.then(-entry.command(), entry.index(), 0);
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        boolean isEmpty = state.previous() == null;
        Flux<ByteBuffer> content =
                isEmpty && whenEmpty == WhenEmpty.WRITES_NOTHING ? Flux.empty() : Flux.just(bytesOf(state));
        return replica.group().hasSlowLedgers() ? aWhile(10).thenMany(content) : content;
    }

    /** Completes later if this run's ledgers are slow, as work on another thread does. Never completes once the process has died. */
    final Mono<Void> aWhile(int longPercent) {
        SimulatedWorld world = replica.group().world();
        if (!replica.group().hasSlowLedgers()) {
            return Mono.empty();
        }
        return Mono.create(sink ->
                world.after(Group.nanos(world.between(0, world.percent(longPercent) ? 1_500 : 50)), () -> {
                    if (replica.runs(this)) {
                        sink.success();
                    }
                }));
    }

    static ByteBuffer bytesOf(Line state) {
        List<Line> lines = state.all();
        ByteBuffer bytes =
                ByteBuffer.allocate(Integer.BYTES + lines.size() * LINE_BYTES).putInt(lines.size());
        lines.forEach(
                line -> bytes.putLong(line.command()).putLong(line.index()).putLong(line.timeMillis()));
        return bytes.flip();
    }

    /** Whether these are all the bytes of a state. */
    static boolean isWhole(ByteBuffer bytes) {
        return bytes.remaining() >= Integer.BYTES && bytes.remaining() == Integer.BYTES + bytes.getInt(0) * LINE_BYTES;
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        if (whenEmpty == WhenEmpty.WRITES_NOTHING) {
            state = Line.NONE;
        }
        return snapshot.doOnNext(this::read).then();
    }

    /** Replaces the state. */
    final void read(ByteBuffer bytes) {
        state = Line.NONE;
        for (int left = bytes.getInt(); left > 0; left--) {
            state = state.then(bytes.getLong(), bytes.getLong(), bytes.getLong());
        }
        reachedIndex = Math.max(reachedIndex, state.index());
    }
}
