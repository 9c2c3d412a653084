package io.reactorraft.server.cli.options;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of {@code serve} that name what guards its ports. All of them are names of files: no secret is a setting. */
public final class SecurityOptions {

    /** In a settings file such names count from the folder of that file, so that the folder can be copied to another machine. */
    static final Pattern FILES_BESIDE = Pattern.compile("(peer-|http-)?tls-.*|http-tokens|token-file");

    @Option(
            names = "--peer-tls-cert",
            paramLabel = "FILE",
            description = "The PEM certificate, with its chain, that this member presents to other members. It must"
                    + " name the member's id or host, and allow both server and client authentication.")
    public @Nullable Path peerCertificate;

    @Option(names = "--peer-tls-key", paramLabel = "FILE", description = "The private key of the peer certificate.")
    public @Nullable Path peerKey;

    @Option(
            names = "--peer-tls-key-password-file",
            paramLabel = "FILE",
            description = "A file whose first line is the password of the peer key.")
    public @Nullable Path peerKeyPassword;

    @Option(
            names = "--peer-tls-ca",
            paramLabel = "FILE",
            description = "The certificate authorities that issued the members' peer certificates.")
    public @Nullable Path peerAuthorities;

    @Option(
            names = "--http-tls-cert",
            paramLabel = "FILE",
            description = "The certificate for HTTP and RSocket clients. It must cover the host names that they"
                    + " connect to.")
    public @Nullable Path httpCertificate;

    @Option(names = "--http-tls-key", paramLabel = "FILE", description = "The private key of the HTTP certificate.")
    public @Nullable Path httpKey;

    @Option(
            names = "--http-tls-key-password-file",
            paramLabel = "FILE",
            description = "A file whose first line is the password of the HTTP key.")
    public @Nullable Path httpKeyPassword;

    @Option(
            names = "--http-tls-client-ca",
            paramLabel = "FILE",
            description = "The certificate authorities whose certificates clients may present instead of a token.")
    public @Nullable Path httpClientAuthorities;

    @Option(
            names = "--http-tokens",
            paramLabel = "FILE",
            description = "The allowed clients, in lines of TOKEN|sha256:HEX|cert:NAME read|write|admin [NAME]."
                    + " Roles may have prefixes: read:config/,write:services/orders/.")
    public @Nullable Path tokens;

    @Option(
            names = "--transition",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "peer,http,tokens",
            description = "Makes TLS and tokens optional while you migrate a running cluster to them. A list"
                    + " restricts this to members (peer) or clients (http,tokens).")
    public String transition = "";
}
