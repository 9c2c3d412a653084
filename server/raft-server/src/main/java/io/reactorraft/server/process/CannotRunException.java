package io.reactorraft.server.process;

import io.reactorraft.server.text.SettingText;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A command could not be started. The files tell why, because each version of Java words its own message differently. */
public final class CannotRunException extends Exception {
    private static final long serialVersionUID = 1;

    private static final int MAY_NOT_RUN = 126;
    private static final int NOT_FOUND = 127;

    /** Linux reads no more of a script's first line. */
    private static final int FIRST_LINE_BYTES = 256;

    private static final Pattern INTERPRETER = Pattern.compile("#![ \t]*([^ \t\n]+)");

    private final int exitCode;

    private CannotRunException(int exitCode, String command, String why) {
        super("'" + SettingText.shown(command) + "' " + why, null, false, false);
        this.exitCode = exitCode;
    }

    /** {@code searchPath} is the variable {@code PATH}. */
    static CannotRunException of(String command, String searchPath, IOException failed) {
        File file = find(command, searchPath).orElse(null);
        if (file == null) {
            return new CannotRunException(NOT_FOUND, command, "is not a command that is here");
        }
        if (file.isDirectory()) {
            return new CannotRunException(MAY_NOT_RUN, command, "is a folder");
        }
        if (!file.canExecute()) {
            return new CannotRunException(MAY_NOT_RUN, command, "may not be run by this user");
        }
        Matcher interpreter = INTERPRETER.matcher(beginning(file.toPath()));
        if (interpreter.lookingAt() && !new File(interpreter.group(1)).exists()) {
            String missing = SettingText.shown(interpreter.group(1));
            return new CannotRunException(NOT_FOUND, command, "needs '" + missing + "', which is not here");
        }
        Throwable said = failed.getCause() == null ? failed : failed.getCause();
        return new CannotRunException(MAY_NOT_RUN, command, "cannot be started: " + said.getMessage());
    }

    /** A file in a folder that this user may not enter counts as found. */
    private static Optional<File> find(String command, String searchPath) {
        if (command.contains("/") || command.contains(File.separator)) {
            return Optional.of(new File(command)).filter(file -> !Files.notExists(file.toPath()));
        }
        return Stream.of(searchPath.split(File.pathSeparator, -1))
                .map(folder -> new File(folder.isEmpty() ? "." : folder, command))
                .filter(File::isFile)
                .max(Comparator.comparing(File::canExecute));
    }

    private static String beginning(Path file) {
        if (!Files.isRegularFile(file)) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FIRST_LINE_BYTES), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** As a shell has it: 126 for a command that may not be run, 127 for a command that does not exist. */
    public int exitCode() {
        return exitCode;
    }
}
