package io.reactorraft.spi.internal;

import reactor.core.scheduler.Schedulers;

/** Tells the threads on which the application's codecs and state machines must not run. */
public final class EventLoops {
    /** Only reactor-netty marks its threads for Reactor. The class is known by its name, since Netty may be absent or shaded. */
    private static final ClassValue<Boolean> IS_OF_NETTY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> thread) {
            Class<?> parent = thread.getSuperclass();
            return thread.getName().endsWith("FastThreadLocalThread") || (parent != null && get(parent));
        }
    };

    private EventLoops() {}

    /** Whether the calling thread is one of Netty, or another one that must not block. */
    public static boolean isCurrent() {
        return Schedulers.isInNonBlockingThread()
                || IS_OF_NETTY.get(Thread.currentThread().getClass());
    }
}
