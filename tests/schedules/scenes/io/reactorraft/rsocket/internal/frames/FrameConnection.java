package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.concurrent.LinkedBlockingQueue;

/** Takes the place of a connection. It has an event loop of one thread, and is congested when the scene says so. */
final class FrameConnection {
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private Runnable relief = () -> {};
    volatile boolean ended;
    boolean congested;
    int congestedAt = -1;
    final Thread loop = new Thread(() -> {
        try {
            while (!ended) {
                tasks.take().run();
            }
        } catch (InterruptedException over) {
            ended = true;
        }
    });

    void execute(Runnable task) {
        tasks.add(task);
    }

    void onRelief(Lane lane, Runnable relieved) {
        execute(() -> relief = relieved);
    }

    /** Is congested once, and relieved by a later task of the loop. */
    boolean congested(Lane lane) {
        if (congestedAt-- == 0) {
            execute(() -> relief.run());
            return true;
        }
        return false;
    }

    void send(Lane lane, Runnable sender) {
        sender.run();
    }

    ByteBufAllocator alloc() {
        return UnpooledByteBufAllocator.DEFAULT;
    }

    void fail(Throwable broken) {
        throw new AssertionError(broken);
    }
}
