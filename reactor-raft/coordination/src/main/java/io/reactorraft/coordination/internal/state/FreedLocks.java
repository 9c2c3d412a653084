package io.reactorraft.coordination.internal.state;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The latest locks that operators have freed. The holder loses all its locks, and learns here which one was meant. This is no part of the
 * replicated state: if a replica has missed the request, the operator has to repeat it. On the apply thread.
 */
final class FreedLocks {
    static final int MAX_FENCES = 256;

    private final Deque<Long> fences = new ArrayDeque<>();

    void add(long fence) {
        fences.add(fence);
        if (fences.size() > MAX_FENCES) {
            fences.remove();
        }
    }

    boolean has(long fence) {
        return fences.contains(fence);
    }
}
