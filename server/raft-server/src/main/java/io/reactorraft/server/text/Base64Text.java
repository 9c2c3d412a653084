package io.reactorraft.server.text;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;

/** Recognizes plain text where base64 belongs. Any 4, 8 or 12 letters and digits are valid base64, such as {@code 5432} and {@code true}. */
public final class Base64Text {

    /** Plain text that is longer has a blank or a punctuation mark somewhere, and is refused as base64. */
    private static final int MAX_PLAIN_LENGTH = 128;

    private static final Pattern WITHOUT_PADDING = Pattern.compile("[A-Za-z0-9+/]+");
    private static final Pattern WORD_OR_NUMBER = Pattern.compile("[0-9]+|[A-Z]+|[A-Z]?[a-z]+");
    private static final Pattern ASCII_TEXT = Pattern.compile("[ -~\\t\\r\\n]*");
    private static final Pattern NO_TEXT = Pattern.compile("[\\p{Cc}\\uFFFD&&[^\\t\\r\\n]]");

    private Base64Text() {}

    /** Whether this is base64 that reads better as it is than decoded. A short binary value may do so too, so the caller must leave a way to store it. */
    public static boolean looksPlain(String text) {
        if (text.length() > MAX_PLAIN_LENGTH
                || text.length() % 4 != 0
                || !WITHOUT_PADDING.matcher(text).matches()) {
            return false;
        }
        String decoded = new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8);
        // Some words and numbers decode to valid UTF-8 by chance, such as 2500.
        return WORD_OR_NUMBER.matcher(text).matches()
                ? !ASCII_TEXT.matcher(decoded).matches()
                : NO_TEXT.matcher(decoded).find();
    }
}
