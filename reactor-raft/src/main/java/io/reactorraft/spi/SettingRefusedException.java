package io.reactorraft.spi;

/** A builder or a configuration refuses one setting. A framework that has its own names for the settings can then name the right one. */
public final class SettingRefusedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String setting;
    private final String reason;

    /** For a message that is the reason itself. */
    public SettingRefusedException(String setting, String reason) {
        this(setting, reason, reason);
    }

    /** For a message that also speaks of the builder's methods. */
    public SettingRefusedException(String setting, String reason, String message) {
        super(message);
        this.setting = setting;
        this.reason = reason;
    }

    /** The name that {@code RaftNodeBuilder} or {@code RaftConfig} has for the setting, for instance {@code clusterId}. */
    public String setting() {
        return setting;
    }

    /** What is wrong. */
    public String reason() {
        return reason;
    }
}
