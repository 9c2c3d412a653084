package io.reactorraft.benchmarks.results;

import io.reactorraft.benchmarks.load.ResultLine;
import java.util.List;
import java.util.Locale;

/** Results as an SVG: a bar for each peer and level. The fastest peer of a level has the whole width. */
public final class ResultPicture {
    private static final int WIDTH = 720;
    private static final int ROW = 18;
    private static final int GAP = 10;
    private static final int BARS_AT = 200;
    private static final int LONGEST_BAR = 330;

    private ResultPicture() {}

    /** {@code lines}: those of a level stand together. */
    public static String of(List<ResultLine> lines) {
        StringBuilder body = new StringBuilder();
        ResultLine first = lines.get(0);
        body.append(text(GAP, ROW, "Operations a second (" + first.text("op") + "), and p99"));
        int y = ROW;
        String level = "";
        for (ResultLine line : lines) {
            y += ROW;
            if (!line.text("conc").equals(level)) {
                level = line.text("conc");
                y += GAP;
                body.append(text(GAP, y, level + " in flight"));
            }
            body.append(bar(line, y, fastest(lines, level)));
        }
        return String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" font-size="12">
                <rect width="100%%" height="100%%" fill="white"/>
                %s</svg>
                """, WIDTH, y + ROW, body);
    }

    private static double fastest(List<ResultLine> lines, String level) {
        return lines.stream()
                .filter(line -> line.text("conc").equals(level))
                .mapToDouble(line -> line.number("opsPerSec"))
                .reduce(1, Math::max);
    }

    private static String bar(ResultLine line, int y, double fastest) {
        double rate = line.number("opsPerSec");
        int length = (int) Math.round(LONGEST_BAR * rate / fastest);
        String colour = line.text("peer").startsWith("reactor-raft") ? "#1f6feb" : "#9aa4af";
        return text(BARS_AT / 2 + GAP, y, line.text("peer"))
                + String.format(
                        Locale.ROOT,
                        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"14\" fill=\"%s\"/>%n",
                        BARS_AT,
                        y - 11,
                        length,
                        colour)
                + text(
                        BARS_AT + length + 6,
                        y,
                        String.format(Locale.ROOT, "%,.0f (%.1f ms)", rate, line.number("p99") / 1e3));
    }

    private static String text(int x, int y, String words) {
        return "<text x=\"" + x + "\" y=\"" + y + "\">"
                + words.replace("&", "&amp;").replace("<", "&lt;") + "</text>\n";
    }
}
