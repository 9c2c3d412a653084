package io.reactorraft.server.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.server.access.Rights.Grant;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A line with prefixes grants what its author meant, or its author is told. */
class RightsTextTest {

    private static final Rights OF_ORDERS =
            new Rights(List.of(new Grant(Role.READ, "config/Zo\u00EB/"), new Grant(Role.WRITE, "services/")));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3cret read:config/Zo\u00EB/,write:services/",
                "# teams\r\n\r\n  s3cret\tREAD:config/Zo\u00EB/,Write:services/\torders \r\n",
                "s3cret \"read:config/Zo\u00EB/,write:services/\" orders # see wiki/teams",
                "s3cret 'read:config/Zo\u00EB/','write:services/' orders",
                "s3cret read:\"config/Zo\u00EB/\",write:'services/' orders"
            })
    void prefixesAreReadAsTheyAreTypedAndSaved(String text) throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            Tokens tokens = Tokens.read(Files.write(directory.resolve("tokens"), text.getBytes(charset)));

            assertThat(rights(tokens)).isEqualTo(OF_ORDERS);
            assertThat(tokens.warnings()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "s3cret write: orders | prefix 1 is missing",
                "s3cret write:'' orders | prefix 1 is missing",
                "s3cret read,write:a/ | prefix 1 is missing",
                "s3cret read:a/,b/ | each comma must be followed by a role",
                "s3cret read:a/, | each comma must be followed by a role",
                "s3cret read:a/, write:b/ | without blanks",
                "s3cret read:a/ write:b | without blanks",
                "s3cret read: a/ | without blanks",
                "s3cret read:my folder/ | without blanks",
                "s3cret read:a/;write:b/ | Separate the roles with commas",
                "s3cret read:a/,write:b/* | prefix 2 has a *",
                "s3cret read:/a/ | must not begin with a slash",
                "s3cret read:a//b | two slashes",
                "s3cret read:'a/ | stray character",
                "s3cret read:a\u200Bb/ | U+200B",
                "s3cret read:\u201Ca/\u201D | U+201C",
                "s3cret \u201Cread\u201D | U+201C",
                "s3cret read\uFF1Aa/ | U+FF1A",
                "s3cret read:a/\uFF0Cwrite\uFF1Ab/ | U+FF0C",
                "s3cret read:a/ write\uFF1Ab | without blanks",
                "s3cret admin:a/ | the role admin holds for the whole cluster",
                "s3cret read=a/ | the second word must be a role",
                "read:a/ s3cret | the second word must be a role"
            })
    void aMistakeIsNamedWithoutTheToken(String line, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(line))
                .withMessageContainingAll(":1: ", cause)
                .withMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cret write orders/", "s3cret write :orders", "s3cret write orders read:config"})
    void aPlainRoleBeforeANameThatLooksLikeAPrefixIsRefused(String line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(line))
                .withMessageContainingAll(":1: ", "would hold for all keys", "with a colon")
                .withMessageNotContaining("s3cret");
    }

    @Test
    void aStarStandsForAllKeysAndAPrefixCoversWholeSegments() throws IOException {
        Tokens tokens = read("s3cret read:*,write:orders");

        assertThat(rights(tokens).allowEverywhere(Role.READ)).isTrue();
        assertThat(List.of("order", "orders", "orders/", "orders/1", "orders-archive", "orders-archive/1"))
                .filteredOn(name -> rights(tokens).allow(Role.WRITE, name))
                .containsExactly("orders", "orders/", "orders/1");
        assertThat(tokens.warnings()).isEmpty();
    }

    @Test
    void aPrefixThatLooksLikeTheBeginningOfANameGetsAWarning() throws IOException {
        assertThat(read("s3cret read:a/,write:orders-").warnings())
                .singleElement()
                .asString()
                .contains("prefix 2 looks like the beginning of a name");
    }

    @Test
    void aCommentIsNoPartOfTheName() throws IOException {
        Tokens tokens = read("a write:a/ # new in May\nb write:b/ # new in May\nc write:c/ shop  # new in May");

        assertThat(requireNonNull(tokens.ofToken("a")).id())
                .isNotEqualTo(requireNonNull(tokens.ofToken("b")).id());
        assertThat(tokens.ofToken("c")).extracting(Caller::name).isEqualTo("shop");
    }

    @Test
    void aCertificateHasPrefixesToo() throws IOException {
        assertThat(read("cert:orders read:config/Zo\u00EB/,write:services/").ofCertificate("orders"))
                .isEqualTo(new Caller("orders", OF_ORDERS));
    }

    @Test
    void aLineHasALimitedNumberOfPrefixes() throws IOException {
        String full = "s3cret " + String.join(",", Collections.nCopies(RightsText.MAX_PREFIXES, "read:a/"));

        assertThat(rights(read(full)).grants()).hasSize(RightsText.MAX_PREFIXES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(full + ",read:b/"))
                .withMessageContaining("at most 100 prefixes");
    }

    private static Rights rights(Tokens tokens) {
        return requireNonNull(tokens.ofToken("s3cret")).rights();
    }

    private Tokens read(String text) throws IOException {
        return Tokens.read(Files.writeString(directory.resolve("tokens"), text));
    }
}
