package io.reactorraft.server.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokensTest {

    private static final String FILE = """
            # who may come in
            first-token-of-this-file read Grafana
            sha256:9B8B9C6E27D3A5E29D1F5D1F1F5A0D6B8B2B6E8C7E3B5F5A6C8D9E0F1A2B3C4D write

            cert:alice admin Alice in the cellar
            "cert:Bob Miller"  READ
            short write
            """;

    @TempDir
    private Path directory;

    @Test
    void eachLineLetsSomebodyIn() throws IOException {
        for (String saved : new String[] {FILE, FILE.replace("\n", "\r\n"), "\uFEFF" + FILE, FILE.strip()}) {
            Tokens tokens = read(saved);

            assertThat(tokens.ofToken("first-token-of-this-file"))
                    .isEqualTo(new Caller("Grafana", Rights.everywhere(Role.READ)));
            assertThat(tokens.ofToken("short"))
                    .extracting(Caller::name, Caller::role)
                    .containsExactly("write of line 7", Role.WRITE);
            assertThat(tokens.ofCertificate("alice"))
                    .isEqualTo(new Caller("Alice in the cellar", Rights.everywhere(Role.ADMIN)));
            assertThat(tokens.ofCertificate("Bob Miller"))
                    .isEqualTo(new Caller("Bob Miller", Rights.everywhere(Role.READ)));
            assertThat(tokens.weakLines()).containsExactly(7);
            for (String nobodys : new String[] {"", "first", "First-token-of-this-file", "cert:alice", "#", "alice"}) {
                assertThat(tokens.ofToken(nobodys)).as(nobodys).isNull();
            }
            assertThat(tokens.ofCertificate("Alice")).isNull();
        }
    }

    /** It would let in whoever sends the name of a certificate. */
    @Test
    void aCertificateIsNoTokenInWhateverLettersItIsNamed() throws IOException {
        Tokens tokens = read("Cert:backup-agent admin\nCERT:\"alice\" read");

        assertThat(tokens.ofToken("Cert:backup-agent")).isNull();
        assertThat(tokens.ofCertificate("backup-agent"))
                .isEqualTo(new Caller("backup-agent", Rights.everywhere(Role.ADMIN)));
        assertThat(tokens.ofCertificate("alice")).isEqualTo(new Caller("alice", Rights.everywhere(Role.READ)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"s3cret\" write Ann",
                " s3cret\twrite  Ann ",
                "'s3cret write Ann'",
                "# \u201Cours\u201D\u00A0\ns3cret write Ann"
            })
    void spacesAndDoubleQuotesAreNoPartOfAToken(String line) throws IOException {
        Caller caller = read(line).ofToken("s3cret");

        assertThat(caller).extracting(Caller::name, Caller::role).containsExactly("Ann", Role.WRITE);
    }

    @Test
    void aTokenWithoutANameStaysTheSameCallerWhenItsLineMoves() throws IOException {
        long id = requireNonNull(read("s3cret write").ofToken("s3cret")).id();
        Tokens moved = read("other write\ns3cret write");

        assertThat(moved.ofToken("s3cret")).extracting(Caller::id).isEqualTo(id);
        assertThat(moved.ofToken("other")).extracting(Caller::id).isNotEqualTo(id);
    }

    @Test
    void aHashedLineAcceptsItsTokenButNotTheHash() throws IOException {
        Tokens tokens = read(Tokens.hashed("open sesame!") + " admin Ali");

        assertThat(tokens.ofToken("open sesame!")).isEqualTo(new Caller("Ali", Rights.everywhere(Role.ADMIN)));
        assertThat(tokens.ofToken(Tokens.hashed("open sesame!")))
                .as("the hash is no token: it may be seen by others")
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "s3cret | :1: the second word must be a role",
                "read s3cret | :1: the second word must be a role",
                "s3cret root | :1: the second word must be a role",
                "sha256:12 read | :1: sha256: is followed by 64",
                "s3cret read;s3cret write | :2: the token has a line already",
                "cert:s3cret read;cert:s3cret read | :2: the certificate has a line already",
                "'s3cret' read | :1: the token must not begin or end with a quotation mark: U+0027",
                "`s3cret` read | :1: the token must not begin or end with a quotation mark: U+0060",
                "'cert:s3cret' admin | :1: the token must not begin or end with a quotation mark",
                "'sha256:s3cret' admin | :1: the token must not begin or end with a quotation mark",
                "\u201Cs3cret\u201D read | :1: the token must not begin or end with a quotation mark: U+201C",
                "\u2018s3cret read Ann\u2019 | :1: the token must not begin or end with a quotation mark: U+2018",
                "cert:\u201Cs3cret\u201D read | :1: the common name must not begin or end with a quotation mark: U+201C",
                "s3cret\u200B read | :1: the line has the character U+200B",
                "s3cret read Ann\u200B | :1: the line has the character U+200B",
                "s3\u00ADcret read | :1: the line has the character U+00AD",
                "s3cret\u00A0read | :1: the line has the character U+00A0",
                "first read;\uFEFFs3cret read | :2: the line has the character U+FEFF",
                "s3cret\u2013one read | :1: the token has a character that no client can send: U+2013",
                "cert\uFF1As3cret read | :1: the token has a character that no client can send: U+FF1A",
                "s3cret\u001B[0m read | :1: the line has the character U+001B",
                "# nobody | lets nobody in",
                "s3cret read;\"\" admin | :2: the token is empty",
                "'' admin | :1: the token must not begin",
                "\u200B admin | :1: the line has the character U+200B",
                "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 admin | :1: this is the hash of an empty",
                "cert: admin | :1: cert: is followed by",
            })
    void whatIsWrongIsNamedWithoutTheToken(String lines, String named) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(lines.replace(';', '\n')))
                .withMessageContaining(directory.resolve("tokens") + (named.startsWith(":") ? named : ": " + named))
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain("s3cret"));
    }

    @Test
    void rolesIncludeTheLowerOnes() {
        assertThat(Role.ADMIN.allows(Role.WRITE)).isTrue();
        assertThat(Role.WRITE.allows(Role.READ)).isTrue();
        assertThat(Role.WRITE.allows(Role.ADMIN)).isFalse();
        assertThat(Role.READ.allows(Role.WRITE)).isFalse();
    }

    private Tokens read(String text) throws IOException {
        return Tokens.read(Files.write(directory.resolve("tokens"), text.getBytes(StandardCharsets.UTF_8)));
    }
}
