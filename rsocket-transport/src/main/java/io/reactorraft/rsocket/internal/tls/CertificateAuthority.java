package io.reactorraft.rsocket.internal.tls;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.IDN;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Issues X.509 certificates (RFC 5280) for keys on the curve P-256, signed with ECDSA. Immutable. */
public final class CertificateAuthority {

    /** How authorities sign, by the kind of their key: Java's name, and what stands in the certificate. */
    private static final Map<String, Algorithm> ALGORITHMS = Map.of(
            "EC", new Algorithm("SHA256withECDSA", Der.sequence(Der.identifier("2a8648ce3d040302"))),
            "RSA", new Algorithm("SHA256withRSA", Der.sequence(Der.identifier("2a864886f70d01010b"), Der.value(0x05))));

    /** In the list of what a key is for (RFC 5280, 4.2.1.3). */
    private static final int SIGNS_CERTIFICATES = 5;

    private static final String SUBJECT_KEY_ID = "2.5.29.14";

    /** Clocks of other machines may be behind this one. */
    private static final Duration SKEW = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;

    private final X509Certificate certificate;
    private final PrivateKey key;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Algorithm(String name, byte[] identifier) {}

    /** An {@link IllegalArgumentException} says why nobody would accept what this authority issues. */
    public CertificateAuthority(X509Certificate certificate, PrivateKey key) {
        boolean[] usage = certificate.getKeyUsage();
        if (certificate.getBasicConstraints() < 0 || (usage != null && !usage[SIGNS_CERTIFICATES])) {
            throw new IllegalArgumentException("it is no authority's certificate");
        }
        if (end(certificate).isBefore(Instant.now())) {
            throw new IllegalArgumentException("the authority has expired on " + end(certificate));
        }
        if (!ALGORITHMS.containsKey(key.getAlgorithm())) {
            throw new IllegalArgumentException(
                    "its key is of the kind " + key.getAlgorithm() + ", and must be EC or RSA");
        }
        this.certificate = certificate;
        this.key = key;
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** Until when it can vouch for others. */
    public Instant end() {
        return end(certificate);
    }

    /** A certificate with its private key. */
    public record Issued(X509Certificate certificate, PrivateKey key) {

        public String certificatePem() {
            try {
                return pem("CERTIFICATE", certificate.getEncoded());
            } catch (GeneralSecurityException impossible) { // it was decoded before
                throw new IllegalStateException(impossible);
            }
        }

        /** The private key as a PEM file has it, in PKCS #8. */
        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        private static String pem(String label, byte[] der) {
            String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
            return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
        }

        /** Without the key. */
        @Override
        public String toString() {
            return certificate.getSubjectX500Principal().toString();
        }
    }

    public static Issued create(String name, Duration valid) throws GeneralSecurityException {
        KeyPair pair = keyPair();
        X500Principal subject = subject(name);
        byte[] extensions = Der.joined(
                extension(
                        "551d13",
                        true,
                        Der.sequence(Der.isTrue(), Der.integer(BigInteger.ZERO))), // no further authorities
                extension("551d0f", true, Der.bits(1, new byte[] {0b0000_0110
                })), // signs certificates and lists of revoked ones
                extension("551d0e", false, Der.octets(keyId(pair.getPublic()))));
        return new Issued(
                sign(subject, pair.getPrivate(), subject, pair.getPublic(), valid, extensions), pair.getPrivate());
    }

    /** A certificate for both sides of TLS that needs no authority, because its peers trust this very certificate. */
    public static Issued selfSigned(String name, Duration valid) throws GeneralSecurityException {
        KeyPair pair = keyPair();
        X500Principal subject = subject(name);
        return new Issued(
                sign(subject, pair.getPrivate(), subject, pair.getPublic(), valid, forTls()), pair.getPrivate());
    }

    private static byte[] forTls() {
        return Der.joined(
                extension("551d0f", true, Der.bits(7, new byte[] {(byte) 0b1000_0000})), // signs handshakes
                extension(
                        "551d25",
                        false,
                        Der.sequence(Der.identifier("2b06010505070301"), Der.identifier("2b06010505070302"))));
    }

    /** A certificate, for both sides of TLS, that names these hosts and IP addresses. */
    public Issued issue(String name, Collection<String> hosts, Duration valid) throws GeneralSecurityException {
        KeyPair pair = keyPair();
        byte[] names = Der.joined(hosts.stream().map(CertificateAuthority::name).toArray(byte[][]::new));
        byte[] extensions = Der.joined(
                forTls(),
                hosts.isEmpty() ? new byte[0] : extension("551d11", false, Der.sequence(names)),
                extension("551d0e", false, Der.octets(keyId(pair.getPublic()))),
                authorityKeyId());
        X509Certificate issued =
                sign(certificate.getSubjectX500Principal(), key, subject(name), pair.getPublic(), valid, extensions);
        return new Issued(issued, pair.getPrivate());
    }

    /** As the authority's own certificate has it (RFC 5280, 4.2.1.1): others make it in other ways. Empty where it has none. */
    private byte[] authorityKeyId() {
        byte[] own = certificate.getExtensionValue(SUBJECT_KEY_ID);
        if (own == null) {
            return new byte[0];
        }
        byte[] id = Arrays.copyOfRange(own, 4, own.length); // octets in octets, each of less than 128
        return extension("551d23", false, Der.sequence(Der.tagged(0, false, id)));
    }

    private static X509Certificate sign(
            X500Principal issuer, PrivateKey by, X500Principal subject, PublicKey of, Duration valid, byte[] extensions)
            throws GeneralSecurityException {
        Algorithm algorithm = Objects.requireNonNull(ALGORITHMS.get(by.getAlgorithm()));
        Instant begin = Instant.now().minus(SKEW);
        // The last second counts. Some clients refuse certificates for more than 825 days.
        Instant end = begin.plus(valid).minusSeconds(1);
        byte[] content = Der.sequence(
                Der.tagged(0, true, Der.integer(BigInteger.TWO)), // version 3
                Der.integer(new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE)),
                algorithm.identifier,
                issuer.getEncoded(),
                Der.sequence(Der.time(begin), Der.time(end)),
                subject.getEncoded(),
                of.getEncoded(),
                Der.tagged(3, true, Der.sequence(extensions)));
        Signature signature = Signature.getInstance(algorithm.name);
        signature.initSign(by);
        signature.update(content);
        byte[] signed = Der.sequence(content, algorithm.identifier, Der.bits(0, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }

    private static byte[] extension(String identifier, boolean critical, byte[] value) {
        return Der.sequence(Der.identifier(identifier), critical ? Der.isTrue() : new byte[0], Der.octets(value));
    }

    private static byte[] name(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? Der.tagged(2, false, IDN.toASCII(host).getBytes(StandardCharsets.US_ASCII))
                : Der.tagged(7, false, address);
    }

    private static X500Principal subject(String name) {
        return new X500Principal("CN=" + Rdn.escapeValue(name));
    }

    private static KeyPair keyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** Any hash will do: it only tells the keys of one authority apart (RFC 5280, 4.2.1.2). */
    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-1").digest(key.getEncoded());
    }
}
