package io.reactorraft.rsocket.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.rsocket.fixtures.TestCertificates;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of a member, in the forms in which tools write them and people save them. */
class CredentialsTest {

    /** How PKCS #8 with an RSA key of 2048 bits begins; behind it is PKCS #1. */
    private static final int PKCS8_HEAD_OF_RSA = 26;

    private static final int P256_BYTES = 32;
    private static final String P256 = "06082a8648ce3d030107";

    @TempDir
    private Path directory;

    private TestCertificates authority;
    private TlsFiles files;

    @BeforeEach
    void issue() {
        authority = new TestCertificates(directory, "ours");
        files = authority.issue("a", "a");
    }

    @Test
    void aKeyMayBeInPkcs1AsCertManagerWritesIt() throws Exception {
        KeyPair rsa = keyPair("RSA", 1024);
        files = authority.issue("rsa", rsa, "a");
        byte[] pkcs8 = rsa.getPrivate().getEncoded();

        write(files.key(), pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, PKCS8_HEAD_OF_RSA, pkcs8.length)));

        assertThat(Credentials.read(files).key()).isEqualTo(rsa.getPrivate());
    }

    @Test
    void aKeyMayBeInSec1WithItsCurveInsideOrBeforeIt() throws Exception {
        PrivateKey key = Credentials.read(files).key();
        byte[] pkcs8 = key.getEncoded();
        // RFC 5915: version 1, the secret, and perhaps the curve.
        String secret = "0201010420"
                + HexFormat.of().formatHex(Arrays.copyOfRange(pkcs8, pkcs8.length - P256_BYTES, pkcs8.length));
        byte[] withCurve = HexFormat.of().parseHex("3031" + secret + "a00a" + P256);
        byte[] without = HexFormat.of().parseHex("3025" + secret);

        write(files.key(), pem("EC PRIVATE KEY", withCurve));
        assertThat(secret(Credentials.read(files).key())).isEqualTo(secret(key));

        write(files.key(), pem("EC PARAMETERS", HexFormat.of().parseHex(P256)) + pem("EC PRIVATE KEY", without));
        assertThat(secret(Credentials.read(files).key())).isEqualTo(secret(key));

        write(files.key(), pem("EC PRIVATE KEY", without));
        refuses(files.key() + " cannot be decoded: it does not name its curve");
    }

    @ParameterizedTest
    @CsvSource({"RSA,1024", "EC,384", "Ed25519,255", "RSASSA-PSS,1024"})
    void aKeyMayBeOfAnyAlgorithmOfTls(String algorithm, int bits) throws Exception {
        KeyPair pair = keyPair(algorithm, bits);
        files = authority.issue("any", pair, "a");

        assertThat(Credentials.read(files).key()).isEqualTo(pair.getPrivate());
        write(
                files.key(),
                text(authority.issue("other", keyPair("EC", 256), "a").key()));
        refuses("does not belong to the certificate");
    }

    @Test
    void lineEndsByteOrderMarksIndentationAndTextAroundBlocksDoNotMatter() throws IOException {
        PrivateKey key = Credentials.read(files).key();
        for (Path file : new Path[] {files.certificate(), files.key(), files.authorities()}) {
            String text = text(file);
            for (byte[] saved : new byte[][] {
                text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
                text.replace("\n", "\r").getBytes(StandardCharsets.UTF_8),
                text.replace("\n", "\n    ").getBytes(StandardCharsets.UTF_8),
                ('\uFEFF' + text).getBytes(StandardCharsets.UTF_8),
                ("Bag Attributes\n    friendlyName: Müller\nKey Attributes: <No Attributes>\n" + text + "the end")
                        .getBytes(StandardCharsets.ISO_8859_1),
                text.strip().getBytes(StandardCharsets.UTF_8)
            }) {
                Files.write(file, saved);
                assertThat(Credentials.read(files).key()).isEqualTo(key);
            }
            write(file, text);
        }
    }

    @Test
    void anotherEncodingAndAStrayCharacterAreNamed() throws IOException {
        String text = text(files.key());
        Files.writeString(files.key(), text, StandardCharsets.UTF_16);
        refuses("If it is UTF-16, save it as UTF-8");

        Files.writeString(files.key(), text.replace("\n", "\\n"));
        refuses(files.key() + " is not base64: it has the character U+005C");
    }

    @Test
    void oneFileMayHoldEverythingInAnyOrder() throws IOException {
        Credentials apart = Credentials.read(files);
        Path all = directory.resolve("all.pem");
        write(all, text(files.authorities()) + text(files.key()) + text(files.certificate()));

        Credentials together = Credentials.read(new TlsFiles(all, all, all));

        assertThat(together.key()).isEqualTo(apart.key());
        assertThat(together.chain())
                .containsExactly(apart.chain().get(0), apart.authorities().get(0));
    }

    @Test
    void theFormOfAKeyThatCannotBeReadIsNamed() throws IOException {
        write(files.key(), pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        refuses("the private key in " + files.key() + " is encrypted");

        write(
                files.key(),
                pem("RSA PRIVATE KEY", new byte[9])
                        .replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00FF\n\n"));
        refuses("the private key in " + files.key() + " is encrypted");

        write(files.key(), pem("OPENSSH PRIVATE KEY", new byte[9]));
        refuses("has the form 'OPENSSH PRIVATE KEY'");
    }

    @Test
    void whatIsWrongWithAFileIsSaidAndWithWhichOne() throws IOException {
        String key = text(files.key());
        refuses(
                new TlsFiles(files.key(), files.certificate(), files.authorities()),
                files.key() + " has no certificate; it has PRIVATE KEY");
        refuses(
                new TlsFiles(files.certificate(), files.certificate(), files.authorities()),
                files.certificate() + " has no private key; it has CERTIFICATE");
        refuses(new TlsFiles(files.certificate(), directory, files.authorities()), directory + " is a directory");
        refuses(
                new TlsFiles(directory.resolve("x"), files.key(), files.authorities()),
                "there is no file " + directory);
        write(files.key(), " \n");
        refuses(files.key() + " is empty");
        write(files.key(), "\0\1\2");
        refuses(files.key() + " is not a PEM file");
        write(files.key(), key.substring(0, key.length() / 2));
        refuses(files.key() + " ends before the line '-----END PRIVATE KEY-----'");
        write(files.key(), pem("PRIVATE KEY", new byte[9]));
        refuses("the private key in " + files.key() + " cannot be decoded");
        write(files.key(), key.replaceFirst("M", "?"));
        refuses("the block PRIVATE KEY in " + files.key() + " is not base64");
        write(files.key(), text(authority.issue("b", "b").key()));
        refuses("the private key in " + files.key() + " does not belong to the certificate in " + files.certificate());
    }

    /** DER that ends anywhere is refused in words, never by an exception of the parser. */
    @ParameterizedTest
    @CsvSource({"EC PRIVATE KEY", "RSA PRIVATE KEY", "PRIVATE KEY"})
    void keysThatAreCutOffAreRefused(String form) throws IOException {
        byte[] key = Credentials.read(files).key().getEncoded();
        for (int length = 0; length < key.length; length++) {
            write(files.key(), pem(form, Arrays.copyOf(key, length)));
            refuses("the private key in " + files.key() + " cannot be decoded");
        }
    }

    private static BigInteger secret(PrivateKey key) {
        return ((ECPrivateKey) key).getS();
    }

    private void refuses(String reason) {
        refuses(files, reason);
    }

    private static void refuses(TlsFiles files, String reason) {
        assertThatThrownBy(() -> Credentials.read(files))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    private static KeyPair keyPair(String algorithm, int bits) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IOException(impossible);
        }
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file);
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
