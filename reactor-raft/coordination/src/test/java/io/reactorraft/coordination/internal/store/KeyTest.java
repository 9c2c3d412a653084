package io.reactorraft.coordination.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTest {

    @ParameterizedTest
    @ValueSource(strings = {"a", "a/b", "a/.b/..c", "...", "grüße/🚣", " ", "%41", "a?b#c", "a\u0000b"})
    void takesAnyTextWhoseSegmentsSurviveAProxy(String text) {
        assertThat(Key.of(text)).hasToString(text).isEqualTo(Key.of(text)).hasSameHashCodeAs(Key.of(text));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "/, begin with a slash",
                "/a, begin with a slash",
                "a/, end with a slash",
                "a//b, two slashes in a row",
                "., segment '.'",
                ".., segment '..'",
                "a/., segment '.'",
                "../a, segment '..'",
                "a/./b, segment '.'",
                "a/../b, segment '..'"
            })
    void refusesSegmentsThatProxiesRewrite(String text, String cause) {
        assertThatIllegalArgumentException().isThrownBy(() -> Key.of(text)).withMessageContaining(cause);
    }

    /** All texts of up to six characters that matter to the rule. */
    @Test
    void takesAPrefixExactlyIfAKeyCanBeginWithIt() {
        List<String> texts = List.of("");
        for (int length = 0; length <= 6; length++) {
            for (String text : texts) {
                assertThat(isTaken(() -> Key.prefix(text))).as(text).isEqualTo(isTaken(() -> Key.of(text + "a")));
            }
            texts = texts.stream()
                    .flatMap(text -> Stream.of("a", ".", "/").map(text::concat))
                    .toList();
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Key.prefix("a\uD83D"))
                .withMessageContaining("surrogate");
    }

    private static boolean isTaken(Runnable check) {
        try {
            check.run();
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    @Test
    void refusesTheEmptyKey() {
        assertThatIllegalArgumentException().isThrownBy(() -> Key.of("")).withMessage("a key must not be empty");
    }

    @Test
    void hasAtMost1024BytesWhateverTheCharacters() {
        assertThat(Key.of("é".repeat(512)).bytes()).hasSize(Key.MAX_BYTES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Key.of("é".repeat(512) + "x"))
                .withMessage("a key has at most 1024 bytes, this one 1025");
    }

    @Test
    void refusesWhatIsNotUtf8() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Key(ByteString.copyFrom(new byte[] {'a', (byte) 0xC3})))
                .withMessage("a key must be UTF-8");
        byte[] overlongSlash = {(byte) 0xC0, (byte) 0xAF};
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Key(ByteString.copyFrom(overlongSlash)))
                .withMessage("a key must be UTF-8");
    }

    @Test
    void differsByItsBytes() {
        assertThat(Key.of("a")).isNotEqualTo(Key.of("b")).isNotEqualTo("a");
    }
}
