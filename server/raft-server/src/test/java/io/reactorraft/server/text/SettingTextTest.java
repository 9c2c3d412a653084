package io.reactorraft.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingTextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "prod",
                "prod\r",
                "prod\r\n",
                " prod\t",
                "\"prod\"",
                "'prod '",
                "\u201Cprod\u201D",
                "\uFEFFprod",
                "\u00A0prod\u200B",
                "\"'prod'\" "
            })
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
    void numbersAndWordsAreReadInAnyWidthAndScript() {
        assertThat(SettingText.plain("\uFF16\uFF14\uFF2D\uFF49\uFF22")).isEqualTo("64MiB");
        assertThat(SettingText.plain("\u0661\u0662s")).isEqualTo("12s");
        assertThat(SettingText.plain("\u2013\u2013id")).isEqualTo("--id");
        assertThat(SettingText.plain("127.0.0.1:\u200B7001")).isEqualTo("127.0.0.1:7001");
        assertThat(SettingText.word(" JSON\r")).isEqualTo("json");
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
