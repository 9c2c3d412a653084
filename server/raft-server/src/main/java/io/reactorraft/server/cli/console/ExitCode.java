package io.reactorraft.server.cli.console;

import io.reactorraft.server.member.WrongConfigurationException;
import io.reactorraft.spi.StartRefusedException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The exit codes of the process. */
public final class ExitCode {

    /** Done, or stopped as it was asked to. */
    public static final int DONE = 0;

    /** Refused, or failed in a way that may pass. A supervisor starts the member again. */
    public static final int REFUSED = 1;

    /** The command line, the environment or the configuration file is wrong. */
    public static final int USAGE = 2;

    /** No restart helps until a person has changed something. A supervisor leaves the member stopped. */
    public static final int HOPELESS = 4;

    /** Nothing was changed; trying again may help. */
    public static final int NOT_APPLIED = 5;

    /** A change may have been made. */
    public static final int UNKNOWN = 6;

    /**
     * {@code lock} or {@code register} was refused, and has run nothing. Its command could exit with 1 itself; {@code env} and {@code
     * timeout} do the same.
     */
    public static final int LOCK_REFUSED = 125;

    private static final Map<Class<?>, String> FILE_TROUBLE = Map.of(
            NoSuchFileException.class, "there is no such file or folder",
            AccessDeniedException.class, "this user has no permission to use it",
            FileAlreadyExistsException.class, "exists already",
            NotDirectoryException.class, "is no folder");

    private ExitCode() {}

    /**
     * The code for what a server failed with. What can pass without a change to this member is {@link #REFUSED}: another process ends,
     * a disk is mounted, a certificate is renewed, the group removes the member whose address this one has.
     */
    public static int of(Throwable failure) {
        if (failure instanceof WrongConfigurationException) {
            return USAGE;
        }
        if (failure instanceof RequestFailedException request) {
            return request.exitCode();
        }
        StartRefusedException refused = refusal(failure);
        if (refused == null) {
            return REFUSED;
        }
        return switch (refused.kind()) {
            case DAMAGED, NEWER, WIPED, LEFT_BEHIND, FOREIGN, FLAGS, STATE_MACHINE -> HOPELESS;
            case LOCKED, UNWRITABLE, ADDRESS, CERTIFICATE, INSECURE, NOT_LET_IN, SECOND_GROUP -> REFUSED;
        };
    }

    /** The one line that says what happened: the refusal's where there is one, for it was written to be read. */
    public static String line(Throwable failure) {
        StartRefusedException refused = refusal(failure);
        if (refused != null) {
            return oneLine(text(refused));
        }
        Throwable cause = failure.getCause();
        String text = text(failure);
        if (cause == null || text(cause).startsWith(text)) { // such a cause would only repeat the message
            return oneLine(text);
        }
        return oneLine(text + ": " + (cause instanceof FileSystemException ? text(cause) : cause));
    }

    private static String oneLine(String text) {
        return text.replace("\r\n", " ").replace("\r", "\\r").replaceAll("\\s+", " ");
    }

    /** The message; Java's own for a file is often the file's name, and nothing else. */
    private static String text(Throwable failure) {
        String message = failure.getMessage();
        if (message == null) {
            return failure.getClass().getSimpleName();
        }
        if (!(failure instanceof FileSystemException file) || file.getReason() != null) {
            return message;
        }
        String unnamed = "cannot be used (" + failure.getClass().getSimpleName() + ")";
        return message + ": " + FILE_TROUBLE.getOrDefault(failure.getClass(), unnamed);
    }

    private static @Nullable StartRefusedException refusal(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof StartRefusedException refused) {
                return refused;
            }
        }
        return null;
    }
}
