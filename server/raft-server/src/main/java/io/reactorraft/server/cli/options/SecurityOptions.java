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
            description = "This member's certificate, as PEM. It names the member's id or host.")
    public @Nullable Path peerCertificate;

    @Option(names = "--peer-tls-key", paramLabel = "FILE", description = "Its private key.")
    public @Nullable Path peerKey;

    @Option(
            names = "--peer-tls-key-password-file",
            paramLabel = "FILE",
            description = "The password of that key, in the first line.")
    public @Nullable Path peerKeyPassword;

    @Option(
            names = "--peer-tls-ca",
            paramLabel = "FILE",
            description = "The authorities whose certificates members have.")
    public @Nullable Path peerAuthorities;

    @Option(
            names = "--http-tls-cert",
            paramLabel = "FILE",
            description = "The certificate for clients, over HTTP and RSocket. It names the hosts that they ask for.")
    public @Nullable Path httpCertificate;

    @Option(names = "--http-tls-key", paramLabel = "FILE", description = "Its private key.")
    public @Nullable Path httpKey;

    @Option(
            names = "--http-tls-key-password-file",
            paramLabel = "FILE",
            description = "The password of that key, in the first line.")
    public @Nullable Path httpKeyPassword;

    @Option(
            names = "--http-tls-client-ca",
            paramLabel = "FILE",
            description = "The authorities whose certificates clients may show in place of a token.")
    public @Nullable Path httpClientAuthorities;

    @Option(
            names = "--http-tokens",
            paramLabel = "FILE",
            description = "Who may come in: lines of TOKEN|sha256:HEX|cert:NAME read|write|admin [NAME]."
                    + " Roles may have prefixes: read:config/,write:services/orders/.")
    public @Nullable Path tokens;

    @Option(
            names = "--transition",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "peer,http,tokens",
            description =
                    "While a running cluster changes to TLS and tokens: peers (peer) and clients (http,tokens) may still"
                            + " come without.")
    public String transition = "";
}
