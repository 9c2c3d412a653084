package io.reactorraft.json.internal;

import java.nio.charset.StandardCharsets;
import java.time.Month;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Helps to read JSON that was written with other settings. */
final class StoredJson {
    private static final Pattern FOR_TYPES =
            Pattern.compile("(com\\.fasterxml|tools)\\.jackson\\.(datatype|module\\.(paramnames|kotlin))\\..*");
    private static final Pattern EMPTY = Pattern.compile("null|false|-?0(\\.0+)?([eE][-+]?\\d+)?");
    private static final Pattern SEPARATORS = Pattern.compile("[-_. ]");

    /** Matches an escaped surrogate in JSON, and also an escaped backslash, so that the letters after it are not taken for an escape. */
    private static final Pattern ESCAPED_SURROGATE = Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    private StoredJson() {}

    /** The same JSON with its surrogates unescaped. Only in that form does every Jackson read a name with half a surrogate pair. */
    static String asText(byte[] json) {
        return ESCAPED_SURROGATE
                .matcher(new String(json, StandardCharsets.UTF_8))
                .replaceAll(escape ->
                        escape.group(1) == null ? "$0" : String.valueOf((char) Integer.parseInt(escape.group(1), 16)));
    }

    /** Whether a Jackson module only adds support for more types. Other modules may rename properties, for example by XML annotations. */
    static boolean isForTypes(Class<?> module) {
        return FOR_TYPES.matcher(module.getName()).matches();
    }

    /** Whether a plain JSON value is null, zero, false or the empty string. */
    static boolean isEmpty(String text, boolean isString) {
        return isString ? text.isEmpty() : EMPTY.matcher(text).matches();
    }

    /** Reads {@link Locale#toString}, or a language tag. Jackson 3 would drop the script of {@code sr_RS_#Latn}. */
    static Locale locale(String text) {
        String[] halves = text.split("_?#", 2);
        String[] parts = halves[0].split("[-_]", 3);
        Locale plain = Locale.of(parts[0], parts.length > 1 ? parts[1] : "", parts.length > 2 ? parts[2] : "");
        if (halves.length == 1) {
            return plain;
        }
        String[] rest = halves[1].split("[-_]", 2);
        boolean hasScript = rest[0].length() == 4;
        Stream<String> tag = Stream.of(
                plain.getLanguage().isEmpty() ? "und" : plain.getLanguage(),
                hasScript ? rest[0] : "",
                plain.getCountry(),
                plain.getVariant().replace('_', '-'),
                hasScript ? halves[1].substring(Math.min(5, halves[1].length())) : halves[1]);
        return Locale.forLanguageTag(tag.filter(each -> !each.isEmpty()).collect(Collectors.joining("-")));
    }

    /** Returns the enum constant that Jackson 3 wrote as its {@code toString()}, or null if there is none. */
    static @Nullable Object constant(Class<?> type, String text) {
        Object[] constants = type.getEnumConstants();
        return constants == null
                ? null
                : List.of(constants).stream()
                        .filter(each -> text.equals(each.toString()))
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the enum constant with this number, or null. Jackson 3 counts months from 1, and all other enums from 0. */
    static @Nullable Object constant(Class<?> type, Number number) {
        Object[] constants = type.getEnumConstants();
        int index = number.intValue() - (type == Month.class ? 1 : 0);
        return constants == null || index < 0 || index >= constants.length ? null : constants[index];
    }

    /**
     * Returns an error message if an unknown property is a known property under another naming strategy, such as {@code unit_count} for
     * {@code unitCount}. Ignoring such a property would silently change the state.
     *
     * @return null if no known property matches, for example because only an earlier version of the class had the property
     */
    static @Nullable String otherNaming(String unknown, @Nullable Collection<Object> known) {
        String name = bare(unknown);
        return known == null
                ? null
                : known.stream()
                        .filter(each -> !unknown.equals(each)
                                && bare(String.valueOf(each)).equals(name))
                        .findFirst()
                        .map(
                                each -> "the JSON has '" + unknown + "' where the class has '" + each
                                        + "', so it was written with a naming strategy of the application. Give the codecs the mapper that"
                                        + " wrote it: JacksonRows.codecs(mapper), or with Spring the JsonCodecs new Jackson3Codecs(mapper)")
                        .orElse(null);
    }

    static String bare(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** The name that Jackson 2 gave by default to the property of a setter: {@code xposition} for {@code setXPosition}. */
    static @Nullable String formerName(String setter) {
        if (!setter.startsWith("set") || setter.length() < 5) {
            return null;
        }
        String name = setter.substring(3);
        int capitals = 0;
        while (capitals < name.length() && Character.isUpperCase(name.charAt(capitals))) {
            capitals++;
        }
        return capitals < 2 ? null : name.substring(0, capitals).toLowerCase(Locale.ROOT) + name.substring(capitals);
    }
}
