package io.reactorraft.spi;

/**
 * Signals that a log, a snapshot store or a transport cannot start, and that a restart alone will not help.
 *
 * <p>The one-line message states the problem, its location (a file and offset, a directory or an address) and the fix.
 * Programs can use the {@link Kind}, for example to choose an exit code. No data has been changed.
 */
public final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    public StartRefusedException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StartRefusedException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Returns the category of the problem. */
    public Kind kind() {
        return kind;
    }

    /** The reasons for refusing a start, grouped by what an operator can do about them. */
    public enum Kind {
        /** The directory belongs to another node or cluster. Configure this node's own directory. */
        FOREIGN,
        /** The group would be new, beside another one in the same store. The application may have been renamed, so set its cluster id. */
        SECOND_GROUP,

        /** Another process, or another node or log store in this process, is using the data directory. Stop it first. */
        LOCKED,
        /** Durable data is corrupt or missing. Replace the member or restore a backup. */
        DAMAGED,
        /**
         * The group expects a different data directory. Replace the member, or bring back its original directory. If
         * the member was removed, add it again.
         */
        WIPED,
        /** The group was re-created without this member. Its data is kept, but it needs an empty directory to join. */
        LEFT_BEHIND,
        /** A newer version of Reactor Raft or of your state machine wrote the directory. Run that version. */
        NEWER,
        /** A JVM flag, module or library that the log needs is missing. The message says what to add. */
        FLAGS,
        /** The directory, or a file in it, cannot be created, read or written. */
        UNWRITABLE,
        /** The address cannot be parsed, resolved or bound. */
        ADDRESS,
        /** The certificate, its key or the CA certificates cannot be used. The message names the files. */
        CERTIFICATE,
        /** Without TLS, the port would let in anybody from the network. Configure TLS, or accept that with {@code insecure()}. */
        INSECURE,
        /**
         * The group currently does not admit this member, for example because another member has the same address.
         * Start it again after resolving the cause in the group.
         */
        NOT_LET_IN,
        /**
         * The state machine object is in use by another node of the same group, or holds the state of such a node that
         * has terminated, so pass a new object. Also reported if {@code restore} fails on the saved initial state, or
         * if the state machine cannot open its store on disk.
         *
         * <p>If {@code snapshot()} failed to capture the initial state, fix that method. If {@code restore} failed to
         * load it, fix that method or delete the state machine's files.
         */
        STATE_MACHINE
    }
}
