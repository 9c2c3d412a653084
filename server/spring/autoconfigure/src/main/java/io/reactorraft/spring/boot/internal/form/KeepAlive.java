package io.reactorraft.spring.boot.internal.form;

import java.util.concurrent.CountDownLatch;
import org.springframework.core.env.Environment;

/** A thread that keeps the process alive, as that of a web server does. */
public final class KeepAlive {
    private final CountDownLatch end = new CountDownLatch(1);

    /** True by default, unlike in Spring Boot: other instances count on this one. */
    public static boolean isWanted(Environment environment) {
        return environment.getProperty("spring.main.keep-alive", Boolean.class, true);
    }

    public void begin() {
        Thread thread = new Thread(this::await, "raft-keep-alive");
        thread.setDaemon(false); // the caller may be a daemon
        thread.start();
    }

    public void end() {
        end.countDown();
    }

    private void await() {
        try {
            end.await();
        } catch (InterruptedException leave) {
            Thread.currentThread().interrupt();
        }
    }
}
