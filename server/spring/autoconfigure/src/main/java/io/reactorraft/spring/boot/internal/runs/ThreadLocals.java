package io.reactorraft.spring.boot.internal.runs;

/** Sets a thread-local variable for the duration of a call, which may be nested in another such call. */
public final class ThreadLocals {
    private ThreadLocals() {}

    /** Sets the variable. Returns an action that restores the previous value, which the same thread must run. */
    public static <T> Runnable enter(ThreadLocal<T> variable, T value) {
        T outer = variable.get();
        variable.set(value);
        return outer == null ? variable::remove : () -> variable.set(outer);
    }
}
