package io.reactorraft.rsocket.internal.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Decrypts private keys in PKCS #8 format, and in OpenSSL's legacy format, which names its cipher in a PEM header. */
final class EncryptedKeys {

    private static final Pattern CIPHER = Pattern.compile("DEK-Info: *([A-Z0-9-]+), *([0-9A-Fa-f]+)");

    /** Maps OpenSSL's cipher names to the JDK's algorithm names and key lengths. */
    private static final Map<String, OldCipher> OLD_CIPHERS = Map.of(
            "AES-128-CBC", new OldCipher("AES", 16),
            "AES-192-CBC", new OldCipher("AES", 24),
            "AES-256-CBC", new OldCipher("AES", 32),
            "DES-EDE3-CBC", new OldCipher("DESede", 24));

    private static final int SALT_BYTES = 8;

    private record OldCipher(String algorithm, int keyBytes) {}

    private EncryptedKeys() {}

    /** Reads the password from the first line of the file. May block. */
    static String password(Path file) throws IOException {
        try {
            String first = PemFile.decoded(Files.readAllBytes(file)).split("[\r\n]", 2)[0];
            if (first.isEmpty()) {
                throw new IOException("the first line of " + file + " should be a password, and is empty");
            }
            return first;
        } catch (java.nio.file.FileSystemException unreadable) {
            throw new IOException("the password in " + file + " cannot be read: " + unreadable, unreadable);
        }
    }

    /** Returns the decrypted PKCS #8 encoding. */
    static byte[] ofPkcs8(byte[] der, String password) throws GeneralSecurityException, IOException {
        EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(der);
        AlgorithmParameters parameters = encrypted.getAlgParameters();
        // For PBES2, the JDK exposes the algorithm name only through toString() of the parameters.
        String algorithm =
                encrypted.getAlgName().startsWith("PBEWith") ? encrypted.getAlgName() : String.valueOf(parameters);
        Key key = SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray()));
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(Cipher.DECRYPT_MODE, key, parameters);
        return encrypted.getKeySpec(cipher).getEncoded();
    }

    /** Decrypts a legacy PEM block, using the cipher in the {@code DEK-Info} line of {@code head}. */
    static byte[] ofOldForm(byte[] data, String head, String password) throws GeneralSecurityException {
        Matcher named = CIPHER.matcher(head);
        OldCipher old = named.find() ? OLD_CIPHERS.get(named.group(1)) : null;
        if (old == null) {
            throw new GeneralSecurityException("its cipher is none of " + String.join(", ", OLD_CIPHERS.keySet())
                    + ": 'openssl pkey' converts it");
        }
        byte[] vector = HexFormat.of().parseHex(named.group(2));
        byte[] key = key(password.getBytes(StandardCharsets.UTF_8), Arrays.copyOf(vector, SALT_BYTES), old.keyBytes);
        Cipher cipher = Cipher.getInstance(old.algorithm + "/CBC/PKCS5Padding");
        cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, old.algorithm), new IvParameterSpec(vector));
        return cipher.doFinal(data);
    }

    /** Derives the key by repeated MD5 hashing, as OpenSSL's legacy format requires. */
    private static byte[] key(byte[] password, byte[] salt, int length) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("MD5");
        byte[] key = new byte[0];
        byte[] last = new byte[0];
        while (key.length < length) {
            digest.update(last);
            digest.update(password);
            last = digest.digest(salt);
            int filled = key.length;
            key = Arrays.copyOf(key, filled + last.length);
            System.arraycopy(last, 0, key, filled, last.length);
        }
        return Arrays.copyOf(key, length);
    }
}
