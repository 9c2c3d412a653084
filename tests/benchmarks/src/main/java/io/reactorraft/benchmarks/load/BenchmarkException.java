package io.reactorraft.benchmarks.load;

/** Why no measurement came about, in words for whoever ran it: the command prints the message and exits with 1. */
public final class BenchmarkException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BenchmarkException(String message) {
        super(message);
    }

    public BenchmarkException(String message, Throwable cause) {
        super(message + ": " + cause, cause);
    }
}
