package io.reactorraft.coordination.internal.session;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One request of this process for a lock or a leadership, from the first question until the name is given back. Only its {@link LockOwner}
 * changes it, on the owner's thread.
 */
public final class LockRequest {
    private final Kind kind;
    private final String name;
    private final AcquireTimeout patience;
    private final @Nullable Thread thread;
    private final Sinks.Empty<Void> taken = Sinks.empty();
    private final Sinks.Empty<Void> returned = Sinks.empty();
    private final Sinks.One<Grant> granted = Sinks.one();
    private final Sinks.One<RaftException> lost = Sinks.one();
    private final Sinks.Empty<Void> released = Sinks.empty();
    private @Nullable Grant grant; // written before the state, and read after it
    private volatile State state = State.ASKED;
    private volatile boolean isTaken;
    private volatile @Nullable RaftException loss;
    private @Nullable Throwable obstacle;
    private long number;
    private long session;

    /** The stages of a request. */
    public enum State {
        /** Nobody knows yet, or others have the name. */
        ASKED,
        HELD,
        /** It was refused, given back, or lost. */
        OVER
    }

    /**
     * Begins with a question that was not asked yet.
     *
     * @param thread holds the name, and does work that nobody can cancel; null: a subscription holds the name
     */
    public LockRequest(Kind kind, String name, AcquireTimeout patience, @Nullable Thread thread) {
        this.kind = kind;
        this.name = name;
        this.patience = patience;
        this.thread = thread;
    }

    public String name() {
        return name;
    }

    AcquireTimeout patience() {
        return patience;
    }

    boolean ifFree() {
        return patience.isNone();
    }

    @Nullable
    Thread thread() {
        return thread;
    }

    public State state() {
        return state;
    }

    /** Of the request, unique in this process; 0 before it is counted. */
    long number() {
        return number;
    }

    /** The session in which the group was asked; 0: in none that still lives. */
    long session() {
        return session;
    }

    /**
     * Returns the grant, even after it was lost, or null if nothing was granted yet. Any thread may call this after it
     * has read {@code state()}.
     */
    public @Nullable Grant grant() {
        return grant;
    }

    /** Signals on the owner's thread. */
    public Mono<Grant> granted() {
        return granted.asMono();
    }

    /** Emits once the name is granted or refused, or the caller has given up. */
    Mono<Boolean> decided() {
        return Mono.firstWithSignal(granted().then().onErrorComplete(), returned())
                .thenReturn(true);
    }

    /** Completes when the group first says that somebody else has the name. */
    Mono<Void> taken() {
        return taken.asMono();
    }

    /** Whether the group has said that somebody else has the name. On any thread. */
    public boolean isTaken() {
        return isTaken;
    }

    /** Why the group could not be asked the last time; null: no question has failed. */
    @Nullable
    Throwable obstacle() {
        return obstacle;
    }

    /** Why the name was lost, on the owner's thread: leave that thread before any work is cancelled. */
    public Mono<RaftException> lost() {
        return lost.asMono();
    }

    /** Why the name was lost; null: the owner's thread knows of no loss. On any thread. */
    public @Nullable RaftException loss() {
        return loss;
    }

    /** Completes once the caller has released the request. No work runs under the request any more. */
    public Mono<Void> returned() {
        return returned.asMono();
    }

    /** Completes once the group has the name back, or the first try to say so has failed. A name that was never granted counts as back. */
    Mono<Void> released() {
        return released.asMono();
    }

    public void count(long next) {
        number = next;
    }

    void askIn(long current) {
        session = current;
    }

    void grant(long fence) {
        Grant made = new Grant(name, fence);
        grant = made;
        state = State.HELD;
        granted.tryEmitValue(made);
    }

    void noteTaken() {
        isTaken = true;
        taken.tryEmitEmpty();
    }

    void noteObstacle(Throwable why) {
        obstacle = why;
    }

    /** Has no effect once the name was granted. */
    void refuse(Throwable why) {
        if (state == State.ASKED) {
            state = State.OVER;
            granted.tryEmitError(why);
        }
    }

    void end() {
        state = State.OVER;
        returned.tryEmitEmpty();
        if (grant == null) {
            confirmRelease();
        }
    }

    /** Has an effect only while the name is held. */
    void lose(RaftException why) {
        if (state == State.HELD) {
            loss = why;
            state = State.OVER;
            lost.tryEmitValue(why);
        }
    }

    void confirmRelease() {
        released.tryEmitEmpty();
    }

    public Command acquire(long session) {
        return Commands.acquire(session, number, kind, name, ifFree());
    }

    public Command release(long session) {
        return Commands.release(session, number, kind, name);
    }
}
