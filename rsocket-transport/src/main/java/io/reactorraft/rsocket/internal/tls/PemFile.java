package io.reactorraft.rsocket.internal.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses the blocks of a PEM file. It tolerates any line endings, a byte-order mark, indentation, and text around the blocks. Every error
 * names the file and what was found in it.
 */
public final class PemFile {

    private static final long MAX_BYTES = 16 << 20;

    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");

    private static final String ENCRYPTED = "ENCRYPTED ";

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

    /** Matches the header lines that may precede the data of a block. */
    private static final Pattern HEADER = Pattern.compile("(?m)^.*:.*$");

    private static final Pattern NOT_BASE64 = Pattern.compile("[^A-Za-z0-9+/=]");

    private final Path file;
    private final List<Block> blocks;

    private PemFile(Path file, List<Block> blocks) {
        this.file = file;
        this.blocks = blocks;
    }

    /** Reads the file; may block. */
    public static PemFile read(Path file) throws IOException {
        String text = text(file);
        if (text.isBlank()) {
            throw new IOException(file + " is empty");
        }
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        for (int at = 0; begin.find(at); ) {
            String end = "-----END " + begin.group(1) + "-----";
            int to = text.indexOf(end, begin.end());
            if (to < 0) {
                throw new IOException(file + " ends before the line '" + end + "'");
            }
            blocks.add(new Block(begin.group(1), text.substring(begin.end(), to)));
            at = to + end.length();
        }
        if (blocks.isEmpty()) {
            throw new IOException(file + " is not a PEM file: it has no line '-----BEGIN …-----' in ASCII."
                    + " If it is UTF-16, save it as UTF-8");
        }
        return new PemFile(file, blocks);
    }

    private static String text(Path file) throws IOException {
        try {
            if (Files.isDirectory(file)) {
                throw new IOException(file + " is a directory");
            }
            if (Files.size(file) > MAX_BYTES) {
                throw new IOException(file + " has more than " + (MAX_BYTES >> 20) + " MiB");
            }
            // The blocks are ASCII. The text around them may have any encoding, and Files.readString would refuse it.
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException missing) {
            throw new IOException("there is no file " + file, missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("this process may not read " + file, denied);
        }
    }

    /** Decodes UTF-8, and removes a byte-order mark. */
    static String decoded(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString()
                .replaceFirst("^\uFEFF", "");
    }

    /** Returns all certificates in file order, and fails if there are none. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (CERTIFICATES.contains(block.label)) {
                certificates.add(certificate(block));
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(file + " has no certificate; it has " + labels());
        }
        return certificates;
    }

    private X509Certificate certificate(Block block) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der(block)));
        } catch (CertificateException unreadable) {
            throw new IOException(
                    "a certificate in " + file + " cannot be decoded: " + unreadable.getMessage(), unreadable);
        }
    }

    /** Returns all private keys in file order, and fails if there are none. Encrypted keys need the {@code passwordFile}. */
    public List<PrivateKey> keys(@Nullable Path passwordFile) throws IOException {
        List<PrivateKey> keys = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label.endsWith("PRIVATE KEY")) {
                boolean encrypted = block.label.startsWith(ENCRYPTED) || block.body.contains("4,ENCRYPTED");
                keys.add(key(encrypted ? decrypted(block, passwordFile) : block));
            }
        }
        if (keys.isEmpty()) {
            throw new IOException(file + " has no private key; it has " + labels());
        }
        return keys;
    }

    private Block decrypted(Block block, @Nullable Path passwordFile) throws IOException {
        if (passwordFile == null) {
            throw new IOException(
                    "the private key in " + file + " is encrypted, and no file with its password is given;"
                            + " 'openssl pkey -in FILE -out NEW-FILE' decrypts it");
        }
        String password = password(passwordFile);
        try {
            boolean pkcs8 = block.label.startsWith(ENCRYPTED);
            byte[] der = pkcs8
                    ? EncryptedKeys.ofPkcs8(der(block), password)
                    : EncryptedKeys.ofOldForm(der(block), block.body, password);
            return new Block(
                    pkcs8 ? block.label.substring(ENCRYPTED.length()) : block.label,
                    Base64.getEncoder().encodeToString(der));
        } catch (GeneralSecurityException | IllegalArgumentException wrong) {
            throw new IOException(
                    "the password in " + passwordFile + " does not open the private key in " + file + ": "
                            + wrong.getMessage(),
                    wrong);
        }
    }

    private static String password(Path file) throws IOException {
        try {
            return EncryptedKeys.password(file);
        } catch (CharacterCodingException otherEncoding) {
            throw new IOException("the password in " + file + " is not UTF-8: save the file as UTF-8", otherEncoding);
        }
    }

    private PrivateKey key(Block block) throws IOException {
        try {
            return switch (block.label) {
                case "PRIVATE KEY" -> PrivateKeys.ofPkcs8(der(block));
                case "RSA PRIVATE KEY" -> PrivateKeys.ofPkcs1(der(block));
                case "EC PRIVATE KEY" -> PrivateKeys.ofSec1(der(block), curve());
                default ->
                    throw new IOException("the private key in " + file + " has the form '" + block.label
                            + "'; PKCS #8 (PRIVATE KEY), PKCS #1 (RSA PRIVATE KEY) and SEC 1 (EC PRIVATE KEY)"
                            + " can be read");
            };
        } catch (IllegalArgumentException undecodable) {
            throw new IOException(
                    "the private key in " + file + " cannot be decoded: " + undecodable.getMessage(), undecodable);
        }
    }

    /** Returns the curve from OpenSSL's separate EC PARAMETERS block, or an empty array if there is no such block. */
    private byte[] curve() throws IOException {
        for (Block block : blocks) {
            if (block.label.equals("EC PARAMETERS")) {
                return der(block);
            }
        }
        return new byte[0];
    }

    private byte[] der(Block block) throws IOException {
        String data = HEADER.matcher(block.body).replaceAll("").replaceAll("\\s", "");
        Matcher stray = NOT_BASE64.matcher(data);
        if (stray.find()) {
            int character = data.codePointAt(stray.start());
            throw new IOException("the block " + block.label + " in " + file + " is not base64: it has the character "
                    + "U+%04X, %s".formatted(character, Character.getName(character)));
        }
        try {
            return Base64.getDecoder().decode(data);
        } catch (IllegalArgumentException damaged) {
            throw new IOException(
                    "the block " + block.label + " in " + file + " is not base64: " + damaged.getMessage(), damaged);
        }
    }

    private String labels() {
        return blocks.stream().map(block -> block.label).distinct().collect(Collectors.joining(", "));
    }

    private record Block(String label, String body) {}
}
