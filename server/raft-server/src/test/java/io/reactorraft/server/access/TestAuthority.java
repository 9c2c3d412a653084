package io.reactorraft.server.access;

import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;

/** An authority, and the files of those that it vouches for. */
public final class TestAuthority {

    private static final Duration DAY = Duration.ofDays(1);

    private final Path directory;
    private final Path file;
    private final CertificateAuthority authority;

    /** Of this name, with files in a folder. */
    public TestAuthority(Path directory, String name) throws IOException, GeneralSecurityException {
        this.directory = directory;
        Issued root = CertificateAuthority.create(name, DAY);
        this.authority = new CertificateAuthority(root.certificate(), root.key());
        this.file = write(name + "-ca.pem", root.certificatePem());
    }

    /** Its own certificate. */
    public Path file() {
        return file;
    }

    /** A certificate of this common name for these hosts; clients may show others of this authority. */
    public ClientTls issue(String name, String... hosts) throws IOException, GeneralSecurityException {
        return issue(name, DAY, hosts);
    }

    /** One that has expired. */
    public ClientTls expired(String name, String... hosts) throws IOException, GeneralSecurityException {
        return issue(name, Duration.ofMinutes(30), hosts);
    }

    /** One that is valid for so long. */
    public ClientTls issue(String name, Duration valid, String... hosts) throws IOException, GeneralSecurityException {
        Issued issued = authority.issue(name, List.of(hosts), valid);
        return new ClientTls(
                write(name + ".pem", issued.certificatePem()), write(name + "-key.pem", issued.keyPem()), null, file);
    }

    /** A file that is there as a whole or not at all. */
    public Path write(String name, String text) throws IOException {
        Path draft = Files.writeString(directory.resolve(name + ".draft"), text);
        return Files.move(draft, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
}
