package io.reactorraft.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Base64TextTest {

    @ParameterizedTest
    @ValueSource(strings = {"5432", "2500", "true", "TRUE", "INFO", "disabled", "Passw0rd", "/var/log"})
    void plainTextThatIsValidBase64IsRecognized(String text) {
        assertThat(Base64Text.looksPlain(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "db2", "ABC", "5432", "öl", "日本", "a\r\n", "\0"})
    void encodedTextIsNotSuspected(String text) {
        assertThat(Base64Text.looksPlain(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))))
                .isFalse();
    }

    @Test
    void aLongBinaryValueIsNotSuspected() {
        assertThat(Base64Text.looksPlain("9f86".repeat(32))).isTrue();
        assertThat(Base64Text.looksPlain("9f86".repeat(33))).isFalse();
    }
}
