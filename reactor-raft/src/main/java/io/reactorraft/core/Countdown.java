package io.reactorraft.core;

/** A timeout in ticks. */
final class Countdown {
    private int length;
    private long elapsed;

    Countdown(int length) {
        this.length = length;
    }

    void tick() {
        elapsed++;
    }

    void restart() {
        elapsed = 0;
    }

    /** The timeout ends after so many further ticks. */
    void leave(int ticks) {
        elapsed = Math.max(0, length - ticks);
    }

    long elapsed() {
        return elapsed;
    }

    int left() {
        return (int) Math.max(0, length - elapsed);
    }

    void setLength(int ticks) {
        length = ticks;
    }
}
