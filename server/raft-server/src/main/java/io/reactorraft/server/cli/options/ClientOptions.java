package io.reactorraft.server.cli.options;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that sends requests to a cluster. */
public final class ClientOptions {

    @Option(
            names = "--endpoints",
            paramLabel = "URL,...",
            defaultValue = "http://127.0.0.1:8001",
            description = "Members to ask, one after the other until one answers. Default: ${DEFAULT-VALUE}.")
    public String endpoints = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            defaultValue = "table",
            description = "For people, or for programs: one JSON object a line. Default: ${DEFAULT-VALUE}.")
    Output output = Output.TABLE;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "How long to try, over all endpoints. Default: ${DEFAULT-VALUE}.")
    public Duration timeout = Duration.ZERO;

    @Option(
            names = "--profile",
            paramLabel = "FILE",
            description = "Settings as YAML: these flags without dashes. 'raft-server certs' writes one.")
    @Nullable
    Path profile;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The token that members ask for, in the first line.")
    public @Nullable Path tokenFile;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "The authorities that vouch for members at https://. Default: those that Java knows.")
    public @Nullable Path authorities;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "A certificate to show in place of a token.")
    public @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key.")
    public @Nullable Path key;

    @Option(
            names = "--tls-key-password-file",
            paramLabel = "FILE",
            description = "The password of that key, in the first line.")
    public @Nullable Path keyPassword;

    enum Output {
        TABLE,
        JSON
    }

    public boolean json() {
        return output == Output.JSON;
    }
}
