package io.reactorraft.machine;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A state machine that consists of an immutable state and one function. Snapshots come with it, and a command on which the function fails
 * is rejected and halts no member.
 *
 * <pre>{@code
 * PureMachine<Long, Long, Long> counter = PureMachine.of(0L, Codec.int64(), Codec.int64(), Codec.int64(),
 *         (total, entry) -> new Step<>(total + entry.command(), total));
 * Flux<Long> totals = node.watch(counter::state);
 * }</pre>
 *
 * <p>Extend the class to override {@link #version} and the other methods of a {@link StateMachine}, or to implement its optional
 * interfaces. The starter's {@code JsonMachine} is a subclass that derives its codecs from its types.
 *
 * @param <S> the state, which nobody changes once it is made
 * @param <C> commands
 * @param <R> results
 */
public abstract class PureMachine<S, C, R> implements StateMachine<C, R> {
    /** A comparison of a state with its decoded copy takes many times the state's memory. */
    static final int MAX_COMPARED_BYTES = 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(PureMachine.class);

    private final S first;
    private final EarlyChecks checks = new EarlyChecks();
    private volatile S state;

    /** {@code first} is the state before the first command. It is one of the rules, so every release must pass the same state. */
    protected PureMachine(S first) {
        this.first = Objects.requireNonNull(first, "the first state must not be null");
        this.state = first;
    }

    /** Makes a state machine of a function, for which the rules of {@link #apply(Object, Committed)} hold. */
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
     * Decides one command. The function must depend on its arguments alone, change neither of them, have no other effect, and not block.
     * It runs on any thread, and more than once for a command: see {@link #tryOut}. So a function that changes the state in place damages
     * the member that proposes.
     *
     * @throws RaftException.Rejected to refuse the command with a message for its proposer. Any other exception is logged, and also
     *     rejects the command. An error of the JVM, such as a stack overflow, may not recur on other members, and halts this one
     */
    public abstract Step<S, R> apply(S state, Committed<C> entry);

    /** For snapshots. It must read what earlier releases wrote. */
    public abstract Codec<S> stateCodec();

    /**
     * The state of this member, which may be behind the group's. Pass this method to {@code read}, {@code watch} or {@code follow} of the
     * node for a state that has every acknowledged write.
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
     * Calls the function on this member's state, discards the step, and throws what the function throws, except a rejection. The node calls
     * this before it proposes a command. So a command on which the function fails rarely enters the log, and the function can be fixed
     * without a new {@link #version}. The state lacks the commands that are still under way. So propose a command that depends on another
     * after that one's result, or use {@code proposeAll}, whose commands are not tried out.
     *
     * <p>While the state is young and small, the function first gets a decoded copy of it, to find two mistakes early.
     *
     * @throws RaftException.Rejected if the function has changed that copy, or its new state cannot be encoded and decoded
     */
    public void tryOut(Committed<C> entry) {
        try {
            S now = state;
            checks.check(stateCodec(), now, copy -> step(copy, entry).state(), next -> {
                StateBytes.encode(stateCodec(), next);
                requireSavedWhole(next);
            });
            step(now, entry);
        } catch (EarlyChecks.Mistake mistake) {
            throw mistake.asRefusal();
        } catch (RaftException.Rejected rejected) {
            LOG.trace("The log decides on this command, since other commands may come before it", rejected);
        }
    }

    /**
     * Throws if the codec can write and read this state, but would lose a part of it. A trial then refuses the command. A snapshot logs the
     * failure and is taken all the same, since a group without snapshots can lose more. Not called for a state above 1 MiB.
     */
    protected void requireSavedWhole(S state) {}

    /** The state after {@link StateMachine#begunAnew}. By default it stays as it is. */
    protected S begunAnew(S state, int version) {
        return state;
    }

    @Override
    public void begunAnew(int version) {
        state = Objects.requireNonNull(begunAnew(state, version), "begunAnew() returned null instead of a state");
    }

    /** The state after {@link StateMachine#timeSetBack}. By default it stays as it is. */
    protected S timeSetBack(S state, Instant time) {
        return state;
    }

    @Override
    public void timeSetBack(Instant time) {
        state = Objects.requireNonNull(timeSetBack(state, time), "timeSetBack() returned null instead of a state");
    }

    /** The bytes of {@link #stateCodec}, which are made in the background. The snapshot fails if they cannot be decoded. */
    @Override
    public Flux<ByteBuffer> snapshot() {
        S captured = state;
        return Flux.defer(() -> {
            ByteBuffer bytes = StateBytes.encode(stateCodec(), captured);
            if (bytes.remaining() <= MAX_COMPARED_BYTES) {
                logIfNotWhole(captured);
            }
            return StateBytes.split(bytes);
        });
    }

    private void logIfNotWhole(S saved) {
        try {
            requireSavedWhole(saved);
        } catch (RuntimeException loss) {
            LOG.error(
                    "The snapshot of {} lacks a part of the state, so a member that loads it may differ from the others",
                    getClass().getName(),
                    loss);
        }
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
