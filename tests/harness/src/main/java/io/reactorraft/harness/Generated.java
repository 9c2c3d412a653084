package io.reactorraft.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Compares generated text in a file with what a test has just rendered from its source. With the system property
 * {@code regenerate}, the file is rewritten instead.
 */
public final class Generated {
    private static final String END = "<!-- end -->";

    private Generated() {}

    /**
     * Checks the table between the lines {@code <!-- generated: NAME -->} and {@code <!-- end -->} of a page.
     *
     * @param rows the cells of each row, beginning with the header
     */
    public static void table(Path page, String name, List<List<String>> rows) {
        String start = "<!-- generated: " + name + " -->\n";
        String table = row(rows.getFirst()) + "|---".repeat(rows.getFirst().size()) + "|\n"
                + rows.stream().skip(1).map(Generated::row).collect(Collectors.joining());
        file(page, text -> {
            int from = text.indexOf(start);
            int to = text.indexOf(END, from);
            assertTrue(from >= 0 && to >= 0, () -> page + " needs the lines " + start + END);
            return text.substring(0, from) + start + "\n" + table + "\n" + text.substring(to);
        });
    }

    /** Checks that the file does not change when its generated parts are rendered again. */
    public static synchronized void file(Path file, UnaryOperator<String> render) {
        try {
            String present = Files.readString(file).replace("\r\n", "\n");
            String rendered = render.apply(present);
            if (System.getProperty("regenerate") == null) {
                assertEquals(
                        rendered,
                        present,
                        file + " differs from its source. Make your change in the source that this test reads,"
                                + " and run this test with -Dregenerate to rewrite the file");
            } else if (!rendered.equals(present)) {
                Files.writeString(file, rendered);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
                .collect(Collectors.joining("|", "|", "|\n"));
    }
}
