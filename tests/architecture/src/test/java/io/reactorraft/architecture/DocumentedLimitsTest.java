package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaField;
import io.reactorraft.RaftConfig;
import io.reactorraft.rsocket.RSocketTransportConfig;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page on limits has the values that the code has. */
@Tag("slow")
class DocumentedLimitsTest {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| .* \\| ([^|]+) \\| [^|]+ \\| `([\\w.]+)` \\|$");
    private static final Map<String, Double> UNITS =
            Map.of("", 1.0, " s", 1.0, " min", 60.0, " KiB", 1024.0, " MiB", 1024.0 * 1024.0);

    @Test
    void thePageHasTheValuesOfTheCode() {
        Map<String, List<Double>> constants = constants();
        String page = Pages.read(Pages.ROOT.resolve("server/docs/internals/limits.md"));
        List<MatchResult> rows = ROW.matcher(page).results().toList();
        long written = page.lines()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| what is limited |"))
                .count();
        assertThat(rows).as("the rows that name their limit").isNotEmpty().hasSize((int) written);
        for (MatchResult row : rows) {
            String name = row.group(2);
            List<Double> known = name.contains(".") ? constants.getOrDefault(name, List.of()) : settings(name);
            assertThat(known).as(row.group()).contains(number(row.group(1)));
        }
    }

    private static double number(String text) {
        String digits = text.replaceFirst("[^0-9.,].*", "");
        return Double.parseDouble(digits.replace(",", "")) * UNITS.getOrDefault(text.substring(digits.length()), 0.0);
    }

    /** The constants of the engine, the log and the transport, by names of the form {@code Class.CONSTANT}. */
    private static Map<String, List<Double>> constants() {
        return Modules.classes().stream()
                .filter(type -> type.getPackageName()
                        .matches("io\\.reactorraft(\\.replicated|\\.spi|\\.rsocket|\\.wal)?(\\.internal\\..*)?"))
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getName().matches("[A-Z_]+"))
                .filter(field -> List.of("int", "long", Duration.class.getName())
                        .contains(field.getRawType().getName()))
                .collect(Collectors.groupingBy(
                        field -> field.getOwner().getSimpleName() + "." + field.getName(),
                        Collectors.mapping(DocumentedLimitsTest::value, Collectors.toList())));
    }

    private static double value(JavaField constant) {
        try {
            Field field = constant.reflect();
            field.setAccessible(true);
            return numberOf(field.get(null));
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** A time counts in seconds. */
    private static double numberOf(Object value) {
        return value instanceof Duration time ? time.toMillis() / 1e3 : ((Number) value).doubleValue();
    }

    /** What the setting of this name is by default, in seconds where it is a time. */
    private static List<Double> settings(String name) {
        return Stream.of(RaftConfig.defaults(), RSocketTransportConfig.defaults())
                .flatMap(config -> Stream.of(config.getClass().getMethods())
                        .filter(method -> method.getName().equals(name))
                        .map(method -> value(config, method)))
                .toList();
    }

    private static double value(Object config, Method getter) {
        try {
            return numberOf(getter.invoke(config));
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError(impossible.getMessage(), impossible);
        }
    }
}
