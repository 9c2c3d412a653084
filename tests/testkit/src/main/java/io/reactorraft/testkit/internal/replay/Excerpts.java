package io.reactorraft.testkit.internal.replay;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Puts commands, results and snapshots into messages, at a length that can be read. */
final class Excerpts {
    private static final int MAX_LENGTH = 200;
    private static final int BYTES_AROUND = 48;

    private Excerpts() {}

    static String start(String text) {
        return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...";
    }

    /** The bytes around the first place where they differ from the other ones: as text if they are text, and otherwise in hex. */
    static String aroundDifference(byte[] bytes, byte[] other) {
        int differs = Math.max(0, Arrays.mismatch(bytes, other));
        int from = Math.max(0, differs - BYTES_AROUND);
        int to = Math.min(bytes.length, differs + BYTES_AROUND);
        String text = new String(bytes, from, to - from, StandardCharsets.UTF_8).replaceAll("[\r\n\t]", " ");
        String shown = text.chars().anyMatch(Character::isISOControl)
                ? "0x" + HexFormat.of().formatHex(bytes, from, to)
                : "'" + text + "'";
        return (from > 0 ? "..." : "") + shown + (to < bytes.length ? "..." : "");
    }
}
