package io.reactorraft.spi;

/**
 * Signals that a builder or a configuration rejected a setting. The exception identifies the setting, so that a
 * framework can report the error under its own property name.
 */
public final class SettingRefusedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String setting;
    private final String reason;

    /** Creates an exception whose message is the reason. */
    public SettingRefusedException(String setting, String reason) {
        this(setting, reason, reason);
    }

    /** Creates an exception with a separate message, which may mention the builder's methods. */
    public SettingRefusedException(String setting, String reason, String message) {
        super(message);
        this.setting = setting;
        this.reason = reason;
    }

    /** Returns the setting's name in {@code RaftNodeBuilder} or {@code RaftConfig}, such as {@code clusterId}. */
    public String setting() {
        return setting;
    }

    /** Returns why the setting is invalid. */
    public String reason() {
        return reason;
    }
}
