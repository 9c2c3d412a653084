package io.reactorraft.server.member;

/** The version of this program. */
public final class ServerVersion {
    private ServerVersion() {}

    /** As the manifest of the jar has it, or "development" outside a jar. */
    public static String text() {
        String version = ServerVersion.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }
}
