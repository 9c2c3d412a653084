package io.reactorraft.server.cli.console;

/** Signals that a request has failed. It carries the reason in one line, and the exit code for scripts. */
public final class RequestFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;
    private final String problem;
    private final boolean over;

    public RequestFailedException(int exitCode, String message) {
        this(exitCode, message, "", false);
    }

    /**
     * What a member answered.
     *
     * @param problem the name of its kind; empty: none was told
     * @param over whether it may have been done, and nobody goes on with it: others have asked for something else since
     */
    public RequestFailedException(int exitCode, String message, String problem, boolean over) {
        super(message, null, false, false);
        this.exitCode = exitCode;
        this.problem = problem;
        this.over = over;
    }

    public int exitCode() {
        return exitCode;
    }

    /** Whether it may have been done, or come about yet, so that it is worth waiting for and asking again. */
    public boolean mayComeAbout() {
        return exitCode == ExitCode.UNKNOWN && !over;
    }

    /** The kind of problem that a member named; empty: none. */
    public String problem() {
        return problem;
    }
}
