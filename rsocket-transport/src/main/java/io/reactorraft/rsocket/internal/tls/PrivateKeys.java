package io.reactorraft.rsocket.internal.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/** Decodes DER private keys in PKCS #8, PKCS #1 and SEC 1 format. The JDK reads only PKCS #8, so the others are wrapped in it. */
public final class PrivateKeys {

    private static final int SEQUENCE = 0x30;
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEC1_CURVE = 0xa0;

    private static final byte[] VERSION_0 = {INTEGER, 1, 0};

    /** The object identifier rsaEncryption, followed by its NULL parameters. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");

    /** The object identifier id-ecPublicKey, which takes the curve as its parameter. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

    private PrivateKeys() {}

    static PrivateKey ofPkcs8(byte[] der) {
        String reason = "";
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (GeneralSecurityException other) {
                reason += (reason.isEmpty() ? "" : "; ") + algorithm + ": " + other.getMessage();
            }
        }
        throw new IllegalArgumentException(reason);
    }

    static PrivateKey ofPkcs1(byte[] der) {
        return ofPkcs8(value(SEQUENCE, VERSION_0, value(SEQUENCE, RSA), value(OCTET_STRING, der)));
    }

    /** Decodes an EC key. If the key does not specify its curve, {@code otherwise} is used as the curve. */
    static PrivateKey ofSec1(byte[] der, byte[] otherwise) {
        byte[] curve = curve(der);
        if (curve.length == 0) {
            curve = otherwise;
        }
        if (curve.length == 0) {
            throw new IllegalArgumentException("it does not name its curve");
        }
        return ofPkcs8(value(SEQUENCE, VERSION_0, value(SEQUENCE, EC, curve), value(OCTET_STRING, der)));
    }

    private static byte[] curve(byte[] sec1) {
        try {
            ByteBuffer fields = content(ByteBuffer.wrap(sec1), SEQUENCE);
            while (fields.hasRemaining()) {
                int tag = fields.get(fields.position()) & 0xff;
                ByteBuffer field = content(fields, tag);
                if (tag == SEC1_CURVE) {
                    byte[] curve = new byte[field.remaining()];
                    field.get(curve);
                    return curve;
                }
            }
            return new byte[0];
        } catch (BufferUnderflowException | IndexOutOfBoundsException cutOff) {
            throw new IllegalArgumentException("it ends too early", cutOff);
        }
    }

    /** Returns the content of the DER value at the buffer's position, and advances the position past it. */
    private static ByteBuffer content(ByteBuffer from, int tag) {
        int found = from.get() & 0xff;
        if (found != tag) {
            throw new IllegalArgumentException("it has the tag " + found + " in place of " + tag);
        }
        int length = from.get() & 0xff;
        if (length >= 0x80) {
            int lengthBytes = length & 0x7f;
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = length << 8 | (from.get() & 0xff);
            }
        }
        if (length < 0 || length > from.remaining()) {
            throw new IllegalArgumentException("it ends too early");
        }
        ByteBuffer content = from.slice(from.position(), length);
        from.position(from.position() + length);
        return content;
    }

    private static byte[] value(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        int length = content.size();
        if (length >= 0x80) {
            int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
            value.write(0x80 | lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                value.write(length >> (8 * i));
            }
        } else {
            value.write(length);
        }
        value.writeBytes(content.toByteArray());
        return value.toByteArray();
    }

    public static boolean arePair(PrivateKey key, PublicKey of) {
        if (key instanceof RSAKey mine && of instanceof RSAKey theirs) {
            return mine.getModulus().equals(theirs.getModulus());
        }
        String algorithm = signature(key);
        if (!algorithm.equals(signature(of))) {
            return false;
        }
        try {
            byte[] text = VERSION_0;
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(key);
            signer.update(text);
            byte[] signed = signer.sign();
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(of);
            verifier.update(text);
            return verifier.verify(signed);
        } catch (GeneralSecurityException differ) { // e.g. the keys use different curves
            return false;
        }
    }

    private static String signature(Key key) {
        return switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
            default -> "SHA256with" + key.getAlgorithm();
        };
    }
}
