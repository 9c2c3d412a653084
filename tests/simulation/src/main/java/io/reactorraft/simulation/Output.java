package io.reactorraft.simulation;

import java.util.ArrayList;
import java.util.List;

/** What one directive prints. Quiet, it drops everything but errors. Not for several threads. */
final class Output {

    private static final String INDENT = "  ";

    private final List<String> lines = new ArrayList<>();
    private String indent = "";
    private boolean quiet;

    /** A step that prints and may fail. */
    interface Step {
        void run() throws CommandException;
    }

    void quiet(boolean newQuiet) {
        quiet = newQuiet;
    }

    /** The step is quiet or not, whatever holds before and after it. */
    void during(boolean isStepQuiet, Step step) throws CommandException {
        boolean before = quiet;
        quiet = isStepQuiet;
        try {
            step.run();
        } finally {
            quiet = before;
        }
    }

    /** Prints the text, which may have several lines. */
    void print(String text) {
        if (!quiet) {
            text.lines().forEach(line -> lines.add(indent + line));
        }
    }

    /** Prints even if quiet. */
    void error(CommandException error) {
        lines.add(error.getMessage());
    }

    /** Prints the heading. What the step prints stands below it, two columns further right. */
    void under(String heading, Step step) throws CommandException {
        print(heading);
        String before = indent;
        indent = before + INDENT;
        try {
            step.run();
        } finally {
            indent = before;
        }
    }

    /** All that was printed since the last time. */
    List<String> take() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }
}
