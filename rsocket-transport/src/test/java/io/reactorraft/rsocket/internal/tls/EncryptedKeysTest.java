package io.reactorraft.rsocket.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One key in the two encrypted forms in which OpenSSL 3 writes it. It was made for this test. */
class EncryptedKeysTest {

    private static final String PLAIN = """
            -----BEGIN EC PRIVATE KEY-----
            MHcCAQEEIJssvkZYPgh3h9k9vruCJN1AcZFNZFhBNMq8jIOU450IoAoGCCqGSM49
            AwEHoUQDQgAE/Ic+Ny4EoP7edBRLuxS4eMHihWS710C3f6gB9gTfZoothDqN/qwe
            3IwFnPceOJcRB4Xo4t/SD/GQ/iQYRCJ2Mw==
            -----END EC PRIVATE KEY-----
            """;

    private static final String OLD_FORM = """
            -----BEGIN EC PRIVATE KEY-----
            Proc-Type: 4,ENCRYPTED
            DEK-Info: AES-256-CBC,081F51BBE900B1A86D5D194C637C699A

            c8tLRwa2moPiV0Ss2/TGITgxJCEbHJPSB02C+6ztQOqdtK1pjhMYyk2gW2CjzW8X
            1OcKjPulRIuhJVZiIV8i8D1GS5jkYjn80SDF0lQlYTIdxLx4W/Hb3mImp22iShOw
            mzjWfcLUM4f5XM34k8RyYN6USJAoFJ/nytP1fy28x5I=
            -----END EC PRIVATE KEY-----
            """;

    private static final String PKCS8 = """
            -----BEGIN ENCRYPTED PRIVATE KEY-----
            MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAiQplkkK5j7lAICCAAw
            DAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEB7dBzQqR303zSL+2zLcU7AEgZDX
            rh+9IzC1wQASh8TdAD9WB5+lNZWsLKqRvPk3MsXvG9jcj1HdCs5JZPzRmSnkOlLS
            8S85fSgdQdQThbSxyuozKPsiN+JgEz6oZf2KTfc9/nBONxL/21oUlcbAoWSrr3rD
            EiD04NpslnOjX3EMadU+S8TZNCjTde5a8ITbr/ERxcmKJA3vukCuf5ovOz8wzCU=
            -----END ENCRYPTED PRIVATE KEY-----
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {OLD_FORM, PKCS8})
    void thePasswordOpensAnEncryptedKey(String encrypted) throws IOException {
        for (String saved : new String[] {"open sesame", "open sesame\n", "\uFEFFopen sesame\r\nmade in May\r\n"}) {
            assertThat(read(encrypted, saved)).isEqualTo(read(PLAIN, "unused"));
        }
    }

    /** As {@code >} of Windows PowerShell does. */
    @Test
    void aPasswordInUtf16IsRefusedByItsFile() throws IOException {
        Path key = Files.writeString(directory.resolve("key.pem"), PKCS8);
        Path file = Files.writeString(directory.resolve("wide"), "\uFEFFopen sesame\r\n", StandardCharsets.UTF_16LE);

        assertThatThrownBy(() -> PemFile.read(key).keys(file))
                .hasMessage("the password in " + file + " is not UTF-8: save the file as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {OLD_FORM, PKCS8})
    void aWrongPasswordIsNamedByItsFileAndNeverShown(String encrypted) {
        assertThatThrownBy(() -> read(encrypted, "guesswork"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.resolve("password") + " does not open the private key in ")
                .hasMessageNotContaining("guesswork");
        assertThatThrownBy(() -> read(encrypted, "\n")).hasMessageContaining("password, and is empty");
    }

    @Test
    void anUnknownCipherIsRefusedWithThoseThatAreKnown() {
        assertThatThrownBy(() -> read(OLD_FORM.replace("AES-256-CBC", "IDEA-CBC"), "open sesame"))
                .hasMessageContaining("AES-256-CBC");
        assertThatThrownBy(() -> read(OLD_FORM.replace("081F", "081"), "open sesame"))
                .isInstanceOf(IOException.class);
    }

    private BigInteger read(String pem, String password) throws IOException {
        Path key = Files.writeString(directory.resolve("key.pem"), pem);
        Path file = Files.writeString(directory.resolve("password"), password, StandardCharsets.UTF_8);
        return ((ECPrivateKey) PemFile.read(key).keys(file).get(0)).getS();
    }
}
