package io.reactorraft.coordination.internal.lock;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.proto.Kind;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The locks that threads of this process have. Each thread asks the group for itself, so threads and instances wait in one queue. */
public final class ThreadHolds {
    private final LockOwner owner;
    private final Map<Key, Hold> holds = new ConcurrentHashMap<>();

    private record Key(String name, Thread thread) {}

    /** One thread's hold of a lock. Only that thread uses it. */
    private static final class Hold {
        private final LockRequest request;
        private int count = 1;

        Hold(LockRequest request) {
            this.request = request;
        }
    }

    public ThreadHolds(LockOwner owner) {
        this.owner = owner;
    }

    /**
     * Takes the lock for the calling thread.
     *
     * @param interruptible whether an interrupt ends the wait; if not, the thread finds it set afterwards
     * @return whether the thread has the lock now
     */
    boolean take(String name, AcquireTimeout patience, boolean interruptible) throws InterruptedException {
        Key key = new Key(name, Thread.currentThread());
        Hold held = holds.get(key);
        if (held != null) {
            requireHeld(held.request);
            held.count++;
            return true;
        }
        LockRequest request = owner.submit(new LockRequest(Kind.LOCK, name, patience, Thread.currentThread()));
        boolean taken = false;
        try {
            CompletableFuture<Grant> granted = request.granted().toFuture();
            taken = interruptible ? isGranted(granted) : isGrantedUninterrupted(granted);
        } finally {
            if (!taken) {
                owner.release(request);
            }
        }
        if (taken) {
            holds.put(key, new Hold(request));
        }
        return taken;
    }

    private static boolean isGrantedUninterrupted(CompletableFuture<Grant> granted) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return isGranted(granted);
                } catch (InterruptedException later) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean isGranted(CompletableFuture<Grant> granted) throws InterruptedException {
        try {
            granted.get();
            return true;
        } catch (ExecutionException refused) {
            if (refused.getCause() instanceof TimeoutException) { // the patience is over
                return false;
            }
            throw refused.getCause() instanceof RaftException why ? why : new IllegalStateException(refused.getCause());
        }
    }

    boolean isHeldByCurrentThread(String name) {
        return holds.containsKey(new Key(name, Thread.currentThread()));
    }

    /** As {@code FencedLock.fence}. */
    long fence(String name) {
        LockRequest request = hold(new Key(name, Thread.currentThread())).request;
        requireHeld(request);
        return Objects.requireNonNull(request.grant()).fence();
    }

    /** Gives the lock back, if the thread has not taken it more often. Completes once others can have it; null: it still has it. */
    @Nullable
    CompletableFuture<Void> giveBack(String name) {
        Key key = new Key(name, Thread.currentThread());
        Hold held = hold(key);
        held.count--;
        if (held.count > 0) {
            return null;
        }
        holds.remove(key);
        boolean lost = !owner.holds(held.request);
        CompletableFuture<Void> free = owner.releaseForThread(held.request).toFuture();
        if (lost) {
            throw LockOwner.lostDuringWork(held.request);
        }
        return free;
    }

    private Hold hold(Key key) {
        Hold held = holds.get(key);
        if (held == null) {
            throw new IllegalMonitorStateException("this thread does not have the lock '" + key.name + "'");
        }
        return held;
    }

    private void requireHeld(LockRequest request) {
        if (!owner.holds(request)) {
            throw LockOwner.lostDuringWork(request);
        }
    }
}
