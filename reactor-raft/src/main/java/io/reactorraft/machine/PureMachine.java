package io.reactorraft.machine;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.ExactCodec;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A state machine that consists of an immutable state and one function. Snapshots are built in. If the function throws
 * an exception, the command is rejected and no member halts.
 *
 * <pre>{@code
 * PureMachine<Long, Long, Long> counter = PureMachine.of(0L, Codec.int64(), Codec.int64(), Codec.int64(),
 *         (total, entry) -> new Step<>(total + entry.command(), total));
 * Flux<Long> totals = node.watch(counter::state);
 * }</pre>
 *
 * <p>Extend this class to override {@link #version} or other {@link StateMachine} methods, or to implement the optional
 * interfaces. The starter's {@code JsonMachine} is a subclass that derives its codecs from its type arguments.
 *
 * <p>A caller whose command makes the function fail receives a {@link RaftException.Rejected} whose {@code isFailure()}
 * is true. In a {@code SimulatedCluster}, such an exception fails the test.
 *
 * <p><b>A state that cannot be saved.</b> Each snapshot is verified by decoding it. An {@code ExactCodec} does this
 * itself, and also compares the copy with the state. The first failed snapshot or backup has these effects:
 *
 * <ul>
 *   <li>The member raises the {@code SNAPSHOTS_FAIL} alarm. With an {@code ExactCodec}, the alarm names the path of the
 *       value. With another codec, it names the class of the exception.
 *   <li>A leader refuses commands for this state machine with {@code Overloaded}, unless a dry run shows that the
 *       command repairs the state. {@code proposeAll} fails after its usual retries. Reads and elections continue to
 *       work, and new members can join.
 *   <li>With fixed members, other parts accept commands, which make the log grow. With discovery, they are refused too,
 *       locks and maps included, because all parts are saved together.
 * </ul>
 *
 * <p>Each try of a command encodes the whole state. Once a round of tries has taken one heartbeat interval, the leader
 * tries only the first waiting command of each class. After a restart with a better codec, each member rebuilds the
 * state from the last good snapshot and the log.
 *
 * <p>Writes continue as soon as the leader has accepted the repair, or has saved the state. A member's alarm clears
 * with its next snapshot, which it tries within 64 election timeouts. With a database, the leader tries to encode a
 * changed state every 10 s, plus 2 s for each MiB, which shows the fault early.
 *
 * @param <S> the type of the state, which must be immutable
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public abstract class PureMachine<S, C, R> implements StateMachine<C, R> {
    private static final Logger LOG = LoggerFactory.getLogger(PureMachine.class);

    private final S first;
    private final EarlyChecks checks = new EarlyChecks();
    private volatile S state;

    /** Sets the initial state. The log is replayed from it, so every release must pass the same state. */
    protected PureMachine(S first) {
        this.first = Objects.requireNonNull(first, "the first state must not be null");
        this.state = first;
    }

    /** Creates a state machine from a function that follows the contract of {@link #apply(Object, Committed)}. */
    public static <S, C, R> PureMachine<S, C, R> of(
            S first,
            Codec<S> states,
            Codec<C> commands,
            Codec<R> results,
            BiFunction<S, Committed<C>, Step<S, R>> function) {
        return new PureMachine<>(first) {
            @Override
            public Step<S, R> apply(S state, Committed<C> entry) {
                return function.apply(state, entry);
            }

            @Override
            public Codec<S> stateCodec() {
                return states;
            }

            @Override
            public Codec<C> commandCodec() {
                return commands;
            }

            @Override
            public Codec<R> resultCodec() {
                return results;
            }
        };
    }

    /**
     * Computes the next state and the result for a command. The function must depend only on its arguments, and must
     * not modify them, have side effects, or block. It may run on any thread and more than once per command (see
     * {@link #tryOut}), so modifying the state in place corrupts the state of the proposing member.
     *
     * @throws RaftException.Rejected to reject the command with a message for its proposer. Any other exception is
     *     logged and also rejects the command. A JVM error, such as a stack overflow, might not occur on other members,
     *     so it halts this member
     */
    public abstract Step<S, R> apply(S state, Committed<C> entry);

    /** Returns the codec for snapshots of the state. It must be able to read what earlier releases wrote. */
    public abstract Codec<S> stateCodec();

    /**
     * Returns this member's local state, which may be stale. To see every acknowledged write, pass this method to the
     * node's {@code read}, {@code watch} or {@code follow}.
     */
    public S state() {
        return state;
    }

    @Override
    public R apply(Committed<C> entry) {
        Step<S, R> step;
        try {
            step = step(state, entry);
        } catch (RaftException.Rejected rejected) {
            throw rejected;
        } catch (Exception | AssertionError failure) {
            LOG.error(
                    "{} failed on the command at index {}, which is rejected. A fix changes the rules, so raise"
                            + " version(), and still reject such commands of the old version",
                    getClass().getName(),
                    entry.index(),
                    failure);
            // Sessions keep this text in the replicated state. The exception's message may differ between JVMs.
            throw RaftException.Rejected.failure(failure.getClass().getName(), false);
        }
        state = step.state();
        checks.countCommand();
        return step.result();
    }

    private Step<S, R> step(S before, Committed<C> entry) {
        return Objects.requireNonNull(apply(before, entry), "apply() returned null instead of a Step");
    }

    /**
     * Performs a dry run of a command on this member's state. Encodes and discards the result, and rethrows any
     * exception except a rejection. The node calls this before proposing, so a command that triggers a bug rarely
     * enters the log, and you can fix the bug without a new {@link #version}. The state does not include commands that
     * are still in flight. If a command depends on an earlier command, wait for the earlier result or use
     * {@code proposeAll}, which performs no dry runs.
     *
     * <p>While the state is new and small, the function first runs on a decoded copy, to detect mistakes early.
     *
     * <p>These early checks stop when the process has dry-run or applied 1,000 commands, or when the serialized state
     * exceeds 16 KiB. A failing command can still enter the log if another command changes the state after the dry run.
     *
     * @throws RaftException.Rejected if the result cannot be encoded and decoded. Also if the function modified the
     *     copy, or the state that it made of the copy cannot be encoded and decoded
     */
    public void tryOut(Committed<C> entry) {
        try {
            S now = state;
            checks.check(stateCodec(), now, copy -> step(copy, entry).state());
            requireReturnable(step(now, entry).result());
        } catch (EarlyChecks.Mistake mistake) {
            throw mistake.asRefusal();
        } catch (RaftException.Rejected rejected) {
            LOG.trace("The log decides on this command, since other commands may come before it", rejected);
        }
    }

    /** Otherwise only a caller on a follower would notice, after the command has taken effect. */
    private void requireReturnable(@Nullable R result) {
        if (result == null) {
            return;
        }
        Codec<R> codec = resultCodec();
        try {
            if (codec instanceof ExactCodec<R> exact) {
                exact.copy(result);
            } else {
                codec.decodeResult(codec.encode(result).asReadOnlyBuffer());
            }
        } catch (RuntimeException unfit) {
            throw new EarlyChecks.Mistake("its result cannot be encoded and decoded", unfit);
        }
    }

    /** Returns the state to use after {@link StateMachine#begunAnew}. By default, the state is unchanged. */
    protected S begunAnew(S state, int version) {
        return state;
    }

    @Override
    public void begunAnew(int version) {
        state = Objects.requireNonNull(begunAnew(state, version), "begunAnew() returned null instead of a state");
    }

    /** Returns the state to use after {@link StateMachine#timeSetBack}. By default, the state is unchanged. */
    protected S timeSetBack(S state, Instant time) {
        return state;
    }

    @Override
    public void timeSetBack(Instant time) {
        state = Objects.requireNonNull(timeSetBack(state, time), "timeSetBack() returned null instead of a state");
    }

    /**
     * Encodes the state with {@link #stateCodec} in the background. Fails if the codec throws, or cannot decode what it
     * wrote. The leader then accepts only a command after which the state can be saved again.
     */
    @Override
    public Flux<ByteBuffer> snapshot() {
        S captured = state;
        return Flux.defer(() -> StateBytes.split(StateBytes.encode(stateCodec(), captured)));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return StateBytes.join(snapshot)
                .doOnNext(checks::measured)
                .map(bytes -> stateCodec().decode(bytes))
                .defaultIfEmpty(first)
                .doOnNext(restored -> state = restored)
                .then();
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }
}
