package io.reactorraft.spi;

/**
 * Signals that a write was rejected because the disk is full. Nothing was written, and the log store remains usable. Retry the write once
 * {@link LogStore#isFull} returns false.
 */
public final class DiskFullException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public DiskFullException(String message) {
        super(message);
    }
}
