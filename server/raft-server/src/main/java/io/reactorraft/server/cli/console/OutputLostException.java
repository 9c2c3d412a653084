package io.reactorraft.server.cli.console;

/** A command's result could not be written: the disk is full, or the process that read it has ended. */
public final class OutputLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean readerHasGone;

    /** {@code readerHasGone}: the reader of a pipe has ended, as {@code head} does. */
    public OutputLostException(String message, boolean readerHasGone) {
        super(message, null, false, false);
        this.readerHasGone = readerHasGone;
    }

    /** Whether there is nothing to complain about: the reader had enough. */
    public boolean isNoFault() {
        return readerHasGone;
    }
}
