package io.reactorraft.server.cli.options;

import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that sends requests to a cluster. */
public final class ClientOptions {

    @Option(
            names = "--endpoints",
            paramLabel = "URL,...",
            defaultValue = "http://127.0.0.1:8001",
            description = "The members to contact. The command tries them in order until one responds. Default:"
                    + " ${DEFAULT-VALUE}.")
    public String endpoints = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            defaultValue = "table",
            description = "The output format. With json, each line is one object. Default: ${DEFAULT-VALUE}.")
    Output output = Output.TABLE;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "The total time for which the command keeps trying, across all endpoints. Default:"
                    + " ${DEFAULT-VALUE}.")
    public Duration timeout = Duration.ZERO;

    @Option(
            names = "--profile",
            paramLabel = "FILE",
            description = "A YAML file with these settings, without the leading dashes. 'raft-server certs'"
                    + " generates one.")
    @Nullable
    Path profile;

    @Option(names = "--token-file", paramLabel = "FILE", description = "A file whose first line is the access token.")
    public @Nullable Path tokenFile;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "The certificate authorities that issued the members' certificates. Default: Java's trust"
                    + " store.")
    public @Nullable Path authorities;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "A client certificate with which to authenticate instead of a token.")
    public @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of the client certificate.")
    public @Nullable Path key;

    @Option(
            names = "--tls-key-password-file",
            paramLabel = "FILE",
            description = "A file whose first line is the password of the private key.")
    public @Nullable Path keyPassword;

    private final List<HttpClient> opened = new CopyOnWriteArrayList<>();

    enum Output {
        TABLE,
        JSON
    }

    public boolean json() {
        return output == Output.JSON;
    }

    /** Builds an HTTP client that lasts until the command ends. */
    public HttpClient open(HttpClient.Builder builder) {
        HttpClient client = builder.build();
        opened.add(client);
        return client;
    }

    /** Closes the command's HTTP clients and their streams. Otherwise the JVM would wait 300 ms for their selectors at its exit. */
    public void closeClients() {
        for (HttpClient client : opened) {
            client.shutdownNow();
        }
    }
}
