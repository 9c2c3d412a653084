package io.reactorraft.coordination.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.coordination.proto.KeyColumn;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Keys sort as their values do, come back whole, and keep their stored form. */
class KeyLayoutTest {

    private static final byte[] TABLE = {'R'};
    private static final char[] CHARACTERS = {0, 1, 'a', 0x7E, 0x7F, 0x80, 0xFF, 0xD800, 0xDFFF, 0xE000, 0xFFFF};

    record Inner(UUID id, boolean isSet) {}

    record Everything(String text, int number, DayOfWeek day, Inner inner, Instant time, LocalDate date, long large) {}

    private static final Comparator<Everything> ORDER = Comparator.comparing(Everything::text)
            .thenComparingInt(Everything::number)
            .thenComparing(Everything::day)
            .thenComparing(key -> key.inner.id.toString())
            .thenComparing(key -> key.inner.isSet)
            .thenComparing(Everything::time)
            .thenComparing(Everything::date)
            .thenComparingLong(Everything::large);

    /** Each component is often that of the other key, so that the later ones decide, too. */
    private static Everything near(Everything other, Random random) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(3), 0, CHARACTERS.length).forEach(i -> text.append(CHARACTERS[i]));
        int same = random.nextInt(8);
        return new Everything(
                same > 0 ? other.text : text.toString(),
                same > 1 ? other.number : random.nextInt(),
                same > 2 ? other.day : DayOfWeek.of(random.nextInt(1, 8)),
                new Inner(
                        same > 3 ? other.inner.id : new UUID(random.nextInt(-1, 2), random.nextLong()),
                        same > 4 ? other.inner.isSet : random.nextBoolean()),
                same > 5 ? other.time : Instant.ofEpochSecond(random.nextInt(-1, 2), random.nextInt(1_000_000_000)),
                same > 6 ? other.date : LocalDate.ofEpochDay(random.nextInt()),
                random.nextLong());
    }

    @Test
    void keysSortAsTheirValuesAndComeBack() {
        KeyLayout<Everything> layout = new KeyLayout<>(Everything.class, KeyColumn.Type.UUID);
        Random random = new Random(1);
        Everything key = new Everything(
                "", 0, DayOfWeek.MONDAY, new Inner(new UUID(0, 0), false), Instant.EPOCH, LocalDate.EPOCH, 0);
        for (int i = 0; i < 10_000; i++) {
            Everything next = near(key, random);
            byte[] bytes = layout.append(TABLE, next);
            assertThat(Integer.signum(Arrays.compareUnsigned(layout.append(TABLE, key), bytes)))
                    .isEqualTo(Integer.signum(ORDER.compare(key, next)));
            assertThat(layout.read(ByteBuffer.wrap(bytes).position(1))).isEqualTo(next);
            Span under = Span.under(layout.appendLeading(TABLE, new Object[] {key.text, key.number}));
            assertThat(under.has(bytes)).isEqualTo(key.text.equals(next.text) && key.number == next.number);
            assertThat(under.commonPrefix()).isEqualTo(under.from());
            key = next;
        }
    }

    record Named(String tenant, String name) {}

    @Test
    void theStoredFormStays() {
        assertThat(new KeyLayout<>(Named.class, KeyColumn.Type.UUID).append(TABLE, new Named("aé", "")))
                .asHexString()
                .isEqualTo("52628000EA0000");
        assertThat(new KeyLayout<>(Integer.class, KeyColumn.Type.UUID).append(TABLE, -2))
                .asHexString()
                .isEqualTo("527FFFFFFFFFFFFFFE");
    }

    @Test
    void anUnfitKeyIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new KeyLayout<>(Double.class, KeyColumn.Type.UUID))
                .withMessageContaining("java.lang.Double");
        KeyLayout<Named> layout = new KeyLayout<>(Named.class, KeyColumn.Type.UUID);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> layout.appendLeading(TABLE, new Object[] {1}))
                .withMessage(
                        "the key (tenant string, name string) needs java.lang.String as its tenant, got java.lang.Integer");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> layout.appendLeading(TABLE, new Object[] {"a", "b", "c"}))
                .withMessageContaining("takes 1 to 2 components");
    }

    record Renamed(String tenant, String flag) {}

    record Swapped(String name, String tenant) {}

    enum Two {
        A,
        B
    }

    enum Appended {
        A,
        B,
        C
    }

    enum Inserted {
        C,
        A,
        B
    }

    private static boolean continues(Class<?> earlier, Class<?> later) {
        return KeyLayout.continues(
                new KeyLayout<>(earlier, KeyColumn.Type.UUID).columns(),
                new KeyLayout<>(later, KeyColumn.Type.UUID).columns());
    }

    @Test
    void aKeyMayChangeOnlyIfStoredKeysKeepTheirMeaning() {
        assertThat(continues(Named.class, Renamed.class)).isTrue();
        assertThat(continues(Two.class, Appended.class)).isTrue();
        assertThat(continues(Integer.class, Long.class)).isTrue();
        assertThat(continues(Long.class, Integer.class)).isFalse();
        assertThat(continues(Named.class, Swapped.class)).isFalse();
        assertThat(continues(Named.class, String.class)).isFalse();
        assertThat(continues(Two.class, Inserted.class)).isFalse();
        assertThat(continues(Appended.class, Two.class)).isFalse();
    }
}
