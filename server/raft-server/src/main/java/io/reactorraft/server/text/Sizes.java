package io.reactorraft.server.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sizes as people write them: a number of bytes, or a number and KiB, MiB, GiB or TiB, in any letter case and with or without
 * the B. KB, MB, GB and TB are refused: some programs count them by 1000, others by 1024.
 */
public final class Sizes {

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18}(?:[.,][0-9]{1,9})?) *([a-z]*)");
    private static final Pattern THOUSANDS = Pattern.compile("[0-9]{1,3}(?:[.,'_ ][0-9]{3})+ *[a-z]*");
    private static final Pattern UNIT = Pattern.compile("([kmgt])(i?)b?");
    private static final String PREFIXES = "kmgt";
    private static final int BITS = 10;

    private Sizes() {}

    /** Reads a size. Any other text is an {@link IllegalArgumentException}, which shows it and says what to write. */
    public static long parse(String text) {
        String word = SettingText.word(text);
        if (THOUSANDS.matcher(word).matches()) {
            throw SettingText.refused(
                    text, "may have a separator of thousands in it: write a whole number, like 1536MiB");
        }
        Matcher size = SIZE.matcher(word);
        if (!size.matches()) {
            throw notASize(text);
        }
        if (size.group(1).contains(",")) {
            throw SettingText.refused(text, "has a comma: write a fraction with a point, like 1.5GiB");
        }
        BigDecimal number = new BigDecimal(size.group(1));
        String unit = size.group(2);
        if (unit.matches("|b|bytes?")) {
            return bytes(text, number);
        }
        Matcher known = UNIT.matcher(unit);
        if (!known.matches()) {
            throw notASize(text);
        }
        int power = PREFIXES.indexOf(known.group(1)) + 1;
        BigDecimal binary = number.multiply(BigDecimal.valueOf(1L << (BITS * power)));
        if (known.group(2).isEmpty()) {
            String prefix = known.group(1).toUpperCase(Locale.ROOT);
            throw SettingText.refused(
                    text,
                    "may be counted by 1000 or by 1024: write " + number.toPlainString() + prefix + "iB, or "
                            + number.scaleByPowerOfTen(3 * power)
                                    .stripTrailingZeros()
                                    .toPlainString());
        }
        return bytes(text, binary);
    }

    /** For people to read, in the largest unit that fits: 512 bytes, 1.5 MiB. */
    public static String rounded(long bytes) {
        int power = Math.min((Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / BITS, PREFIXES.length());
        if (power == 0) {
            return bytes + " bytes";
        }
        double amount = (double) bytes / (1L << (BITS * power));
        return String.format(Locale.ROOT, "%.1f %CiB", amount, PREFIXES.charAt(power - 1));
    }

    private static long bytes(String text, BigDecimal number) {
        if (number.stripTrailingZeros().scale() > 0) {
            throw SettingText.refused(text, "is not a whole number of bytes");
        }
        if (number.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw SettingText.refused(text, "is too large a size");
        }
        return number.longValueExact();
    }

    private static IllegalArgumentException notASize(String text) {
        return SettingText.refused(text, "is not a size like 65536, 64KiB, 256MiB or 4GiB");
    }
}
