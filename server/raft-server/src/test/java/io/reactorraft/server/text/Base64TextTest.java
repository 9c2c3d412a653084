package io.reactorraft.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Base64TextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "5432",
                "2500",
                "true",
                "TRUE",
                "anon",
                "SEND",
                "disabled",
                "Passw0rd",
                "/var/log",
                "db2",
                "250m",
                "UTF8",
                "SHA1",
                "en01",
                "ZGIyZGIyZGIy",
                "k3/x9w=="
            })
    void plainTextThatIsValidBase64IsRecognized(String text) {
        assertThat(isEncodedText(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "db", "5432", "ö", "日本日本", "ab\r\n", "\0", "twelve bytes"})
    void encodedTextIsNotSuspected(String text) {
        assertThat(isEncodedText(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))))
                .isTrue();
    }

    @Test
    void aLongHexadecimalNumberIsRecognized() {
        assertThat(isEncodedText("9f86".repeat(33))).isFalse();
    }

    private static boolean isEncodedText(String base64) {
        return Base64Text.isEncodedText(
                base64, ByteString.copyFrom(Base64.getDecoder().decode(base64)));
    }
}
