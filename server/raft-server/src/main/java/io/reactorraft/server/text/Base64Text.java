package io.reactorraft.server.text;

import com.google.protobuf.ByteString;
import java.util.regex.Pattern;

/** Recognizes plain text where base64 belongs. Any 4, 8 or 12 letters and digits are valid base64, such as {@code 5432} and {@code true}. */
public final class Base64Text {

    /** Plain text that is longer has a blank or a punctuation mark somewhere, or does not decode to UTF-8. */
    private static final int MAX_PLAIN_LENGTH = 128;

    /** Without padding, shorter plain text too often decodes to text, as {@code 250m} and {@code UTF8} do. */
    private static final int MIN_UNPADDED_LENGTH = 16;

    private static final Pattern WORD_OR_NUMBER = Pattern.compile("[0-9]+|[A-Z]+|[A-Z]?[a-z]+");
    private static final Pattern NO_TEXT = Pattern.compile("[\\p{Cc}\\uFFFD&&[^\\t\\r\\n]]");

    private Base64Text() {}

    /**
     * Whether this base64 is clearly meant as encoded text. A word or a number never is, even if it decodes to text, as {@code anon} does.
     * So the caller must leave another way to store any bytes.
     *
     * @param decoded what the base64 decodes to
     */
    public static boolean isEncodedText(String base64, ByteString decoded) {
        boolean isTooShort = !base64.isEmpty() && !base64.endsWith("=") && base64.length() < MIN_UNPADDED_LENGTH;
        return !isTooShort && isProbablyEncodedText(base64, decoded);
    }

    /** As {@link #isEncodedText}, but also for short values. It is for a format whose values are always base64. */
    public static boolean isProbablyEncodedText(String base64, ByteString decoded) {
        if (base64.length() % 4 != 0 || !decoded.isValidUtf8()) {
            return false;
        }
        return base64.length() > MAX_PLAIN_LENGTH
                || base64.endsWith("=")
                || !(WORD_OR_NUMBER.matcher(base64).matches()
                        || NO_TEXT.matcher(decoded.toStringUtf8()).find());
    }
}
