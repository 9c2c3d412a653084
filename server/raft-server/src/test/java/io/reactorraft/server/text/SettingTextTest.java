package io.reactorraft.server.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"prod", "prod\r", "prod\r\n", " prod\t", "\"prod\"", "'prod '", "\"'prod'\" "})
    void whatSurroundsANameIsNoPartOfIt(String typed) {
        assertThat(SettingText.clean(typed)).isEqualTo("prod");
    }

    @Test
    void quotesAndDollarSignsInsideAValueStay() {
        assertThat(SettingText.clean("pa$$word ${x} 'a' b")).isEqualTo("pa$$word ${x} 'a' b");
        assertThat(SettingText.clean("\"a\",\"b\"")).isEqualTo("\"a\",\"b\"");
        assertThat(SettingText.clean("\"")).isEqualTo("\"");
        assertThat(SettingText.clean("\"\"")).isEmpty();
    }

    @Test
    void anIdOrAddressMayHaveLettersOfAnyScriptButNothingThatOnlyLooksLikeAscii() {
        assertThat(SettingText.plain(" 'müller.example:7001'\r")).isEqualTo("müller.example:7001");
        assertThat(SettingText.word(" JSON\r")).isEqualTo("json");
        for (int odd : new int[] {0xFF16, 0xFF2D, 0x0661, 0x2013, 0x2212, 0x3001, 0x200B, 0x00A0}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SettingText.plain("a" + Character.toString(odd) + "b"))
                    .withMessageContaining(SettingText.named(odd));
        }
    }

    @Test
    void aCharacterThatNobodyMeansIsNamed() {
        assertThat(SettingText.strayCharacter("größe 1 'x' y")).isNull();
        assertThat(SettingText.strayCharacter("a\rb")).isEqualTo("U+000D, CARRIAGE RETURN (CR)");
        assertThat(SettingText.strayCharacter("a\u200Bb")).isEqualTo("U+200B, ZERO WIDTH SPACE");
        assertThat(SettingText.strayCharacter("\"prod")).isEqualTo("U+0022, QUOTATION MARK");
        assertThat(SettingText.strayCharacter("gr\uFFFDn")).contains("REPLACEMENT");
        assertThat(SettingText.shown("a\r\n\t\u200Bb")).isEqualTo("a\\r\\n\\t\\u200Bb");
    }
}
