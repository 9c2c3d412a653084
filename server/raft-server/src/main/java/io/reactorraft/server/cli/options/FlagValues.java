package io.reactorraft.server.cli.options;

import io.reactorraft.server.cli.console.Logging;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.server.text.Addresses;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.server.text.Sizes;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of flags as people type them. A refusal shows what was typed. */
public final class FlagValues {

    /**
     * What a flag without a value means; each of ours says so. Otherwise picocli takes it for the opposite of the flag's default,
     * so that {@code --learner} would be off where {@code RAFT_LEARNER} is on.
     */
    public static final String YES = "true";

    private static final Set<String> WORDS_FOR_YES = Set.of(YES, "yes", "on", "1");
    private static final Set<String> WORDS_FOR_NO = Set.of("false", "no", "off", "0");
    private static final Path HOME = Path.of("~");

    private FlagValues() {}

    /** Has a command and those below it read their values like this. */
    public static CommandLine readBy(CommandLine command) {
        return command.registerConverter(Boolean.class, FlagValues::yesOrNo)
                .registerConverter(Boolean.TYPE, FlagValues::yesOrNo)
                .registerConverter(Long.class, FlagValues::wholeNumber)
                .registerConverter(Long.TYPE, FlagValues::wholeNumber)
                .registerConverter(Integer.TYPE, FlagValues::smallNumber)
                .registerConverter(Path.class, FlagValues::path)
                .registerConverter(Duration.class, text -> read(text, Durations::parse))
                .registerConverter(HostPort.class, text -> read(text, Addresses::parse))
                .registerConverter(ClientOptions.Output.class, word(ClientOptions.Output.class))
                .registerConverter(ServerConfig.Sync.class, word(ServerConfig.Sync.class))
                .registerConverter(Logging.Format.class, word(Logging.Format.class));
    }

    /** Picocli shows the message of this exception alone. */
    private static <T> T read(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException wrong) {
            throw new TypeConversionException(String.valueOf(wrong.getMessage()));
        }
    }

    static TypeConversionException refused(String text, String why) {
        return new TypeConversionException(SettingText.refused(text, why).getMessage());
    }

    public static boolean isYes(String text) {
        return WORDS_FOR_YES.contains(SettingText.word(text));
    }

    public static boolean isNo(String text) {
        return WORDS_FOR_NO.contains(SettingText.word(text));
    }

    public static boolean yesOrNo(String text) {
        if (!isYes(text) && !isNo(text)) {
            throw refused(text, "is not true or false");
        }
        return isYes(text);
    }

    public static long wholeNumber(String text) {
        String plain = SettingText.clean(text);
        if (!plain.matches("[+-]?[0-9]{1,18}")) {
            throw refused(text, "is not a whole number, written with digits alone");
        }
        return Long.parseLong(plain);
    }

    private static int smallNumber(String text) {
        long number = wholeNumber(text);
        if (number != (int) number) {
            throw refused(text, "is too large");
        }
        return (int) number;
    }

    /** A file or folder. One that exists may have any name; any other name is cleaned, and refused if its ends are still odd. */
    public static Path path(String text) {
        Path typed = pathOrNull(text);
        if (typed != null && Files.exists(typed)) {
            return typed;
        }
        String stray = SettingText.strayCharacterAround(SettingText.clean(text));
        if (stray != null) {
            throw new TypeConversionException(
                    "'" + SettingText.shown(text) + "' begins or ends with the character " + stray);
        }
        Path clean = pathOrNull(SettingText.clean(text));
        if (clean == null) {
            throw refused(text, "is no path on this system");
        }
        if (clean.startsWith(HOME) && !Files.exists(clean)) {
            throw refused(
                    text,
                    "begins with ~, which only a shell fills in, and only at the beginning of a word: write "
                            + Path.of(System.getProperty("user.home")).resolve(HOME.relativize(clean)));
        }
        return clean;
    }

    private static @Nullable Path pathOrNull(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException wrong) {
            return null;
        }
    }

    /** One of a few words, in any letter case. */
    private static <E extends Enum<E>> ITypeConverter<E> word(Class<E> type) {
        return text -> {
            E found = EnumNames.find(type, SettingText.word(text));
            if (found == null) {
                throw refused(
                        text,
                        "is not "
                                + Stream.of(type.getEnumConstants())
                                        .map(EnumNames::of)
                                        .collect(Collectors.joining(" or ")));
            }
            return found;
        };
    }

    /**
     * The parts of a list, which has commas or semicolons between them, or else blanks or line ends. An empty part, between two commas
     * or behind the last, stays: what belongs there may have been forgotten. The caller checks the characters of each part.
     */
    public static List<String> list(String text) {
        String tight = SettingText.clean(text).replaceAll("\\s", " ").replaceAll(" *([=:]) *", "$1");
        String separator = tight.matches(".*[,;].*") ? " *[,;] *" : " +";
        return Stream.of(tight.split(separator, -1)).map(SettingText::clean).toList();
    }

    /** Ids and words, which have no blanks or quotes. Keys and values are the user's own, and taken as they are. */
    public static final class Word implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return read(text, SettingText::plain);
        }
    }

    /** A time that may be zero. */
    public static final class TimeOrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return read(text, Durations::parseOrZero);
        }
    }

    /** A time to live or {@code keep}, as a request has it. */
    public static final class TimeToLive implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return SettingText.word(text).equals("keep")
                    ? "keep"
                    : read(text, Durations::parseTimeToLive).toString();
        }
    }

    /** A number of bytes with or without a unit. */
    public static final class Size implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return read(text, Sizes::parse);
        }
    }
}
