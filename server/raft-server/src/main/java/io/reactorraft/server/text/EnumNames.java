package io.reactorraft.server.text;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Constants of enums as people, documents and metrics write them: {@code slow-apply} for {@code SLOW_APPLY}. */
public final class EnumNames {

    private EnumNames() {}

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The constant that is written like this; null where there is none. */
    public static <E extends Enum<E>> @Nullable E find(Class<E> type, String word) {
        return Stream.of(type.getEnumConstants())
                .filter(each -> of(each).equals(word))
                .findFirst()
                .orElse(null);
    }
}
