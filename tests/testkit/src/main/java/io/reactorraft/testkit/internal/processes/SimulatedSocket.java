package io.reactorraft.testkit.internal.processes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One end of a TCP connection between two {@link SimulatedProcess}es. What is sent arrives in order, waits while the way is cut, and is
 * lost only with the connection. One thread.
 */
final class SimulatedSocket {
    private static final long RETRANSMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SimulatedProcess process;
    private final ArrayDeque<Runnable> outbox = new ArrayDeque<>();
    private final List<Runnable> closeListeners = new ArrayList<>();
    private SimulatedSocket remote = this;
    private boolean isOpen = true;
    private boolean isCarrying;
    private long heardNanos;

    private SimulatedSocket(SimulatedProcess process) {
        this.process = process;
        this.heardNanos = process.time().now();
        process.sockets().add(this);
    }

    /** The dialler's end of a new connection. */
    static SimulatedSocket connect(SimulatedProcess dialler, SimulatedProcess listener) {
        SimulatedSocket near = new SimulatedSocket(dialler);
        near.remote = new SimulatedSocket(listener);
        near.remote.remote = near;
        return near;
    }

    SimulatedSocket remote() {
        return remote;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** For how long nothing has arrived. */
    long silenceNanos() {
        return process.time().now() - heardNanos;
    }

    void onClose(Runnable listener) {
        closeListeners.add(listener);
    }

    void removeOnClose(Runnable listener) {
        closeListeners.remove(listener);
    }

    /** Runs {@code arrival} in the other process, if the connection still stands there. */
    void send(Runnable arrival) {
        if (isOpen) {
            outbox.add(arrival);
            if (!isCarrying) {
                isCarrying = true;
                process.time().after(process.network().travel(), this::carry);
            }
        }
    }

    /** The other end hears of it after all that was sent. */
    void close() {
        send(remote::reset);
        reset();
    }

    private void reset() {
        if (isOpen) {
            isOpen = false;
            process.sockets().remove(this);
            if (process.isRunning()) {
                List.copyOf(closeListeners).forEach(Runnable::run);
            }
            closeListeners.clear();
        }
    }

    private void carry() {
        SimulatedProcess other = remote.process;
        if (!process.reaches(other)) {
            if (isOpen && process.isRunning()) {
                process.time().after(RETRANSMIT_NANOS, this::carry);
            }
        } else if (!other.isRunning() || !remote.isOpen) {
            outbox.clear();
            process.after(process.network().travel(), this::reset);
        } else if (other.pausedForNanos() > 0) {
            process.time().after(other.pausedForNanos() + process.network().travel(), this::carry);
        } else {
            remote.heardNanos = process.time().now();
            while (!outbox.isEmpty() && remote.isOpen) {
                outbox.remove().run();
            }
            isCarrying = false;
        }
    }
}
