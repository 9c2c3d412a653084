package io.reactorraft.spring.boot.internal.tables;

/** The group has refused this release's tables, so the application must not start. */
public final class TablesRefusedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final String action;

    TablesRefusedException(String action, Throwable cause) {
        super("The application's tables cannot be used: " + cause.getMessage(), cause);
        this.action = action;
    }

    /** Says what to do about it. */
    public String action() {
        return action;
    }
}
