package io.reactorraft.server.process;

/**
 * A signal of the operating system.
 *
 * @param name without {@code SIG}
 */
public record Signal(String name, int number) {

    static final Signal TERM = new Signal("TERM", 15);
    static final Signal KILL = new Signal("KILL", 9);

    /** What a shell answers for a command that this signal has ended. */
    public int exitCode() {
        return 128 + number;
    }
}
