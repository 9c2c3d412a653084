package io.reactorraft.server.cli.console;

import io.reactorraft.server.text.SettingText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rows under headings, as wide as they need to be; numbers stand on the right. */
public final class Table {

    /** A longer value is cut off. */
    private static final int CELL_WIDTH = 60;

    /** The headings are the first. */
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... headings) {
        row(headings);
    }

    public void row(String... cells) {
        rows.add(Stream.of(cells).map(SettingText::shown).toList());
    }

    public String text() {
        StringBuilder format = new StringBuilder();
        for (int column = 0; column < rows.get(0).size(); column++) {
            format.append(isNumeric(column) ? "%" : "%-").append(width(column)).append("s  ");
        }
        return rows.stream()
                .map(row -> String.format(format.toString(), row.toArray()).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    /** At least 1, since a format has no width of 0. */
    private int width(int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).reduce(1, Math::max);
    }

    private boolean isNumeric(int column) {
        return rows.size() > 1
                && rows.stream().skip(1).allMatch(row -> row.get(column).matches("-|[0-9]+"));
    }

    /** A value as one short cell: text where it is text, else how long it is. */
    public static String cell(byte[] value) {
        String text = new String(value, StandardCharsets.UTF_8);
        boolean printable =
                text.codePoints().noneMatch(c -> c == 0xFFFD || Character.isISOControl(c) || !Character.isDefined(c));
        if (!printable) {
            return "(" + value.length + " bytes)";
        }
        return SettingText.shown(
                text.codePointCount(0, text.length()) <= CELL_WIDTH
                        ? text
                        : text.substring(0, text.offsetByCodePoints(0, CELL_WIDTH - 3)) + "...");
    }
}
