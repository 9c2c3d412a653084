package io.reactorraft.spring.boot.internal.client;

import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.Exclusions;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Turns the properties into the builder of a client, and names the property that it refuses. Opens nothing. */
public final class ClientAssembly {
    private static final String NAMESPACE = "reactor-raft.namespace";
    private static final String SESSION_TIME = "reactor-raft.coordination.session-time";
    private static final String TOKEN = "reactor-raft.client.token";
    private static final String TOKEN_FILE = "reactor-raft.client.token-file";

    private final ClientProperties properties;
    private final Environment environment;

    public ClientAssembly(ClientProperties properties, Environment environment) {
        this.properties = properties;
        this.environment = environment;
    }

    public RaftClientBuilder builder() {
        refuseNodeProperties();
        List<String> servers = properties.servers().stream()
                .map(String::strip)
                .filter(server -> !server.isEmpty())
                .toList();
        RaftClientBuilder builder = checked(Form.SERVERS_PROPERTY, () -> RaftClient.builder(servers));
        checked(NAMESPACE, () -> builder.namespace(namespace()));
        Binder.get(environment)
                .bind(SESSION_TIME, Duration.class)
                .ifBound(time -> checked(SESSION_TIME, () -> builder.sessionTime(time)));
        signIn(builder);
        return properties.client().tls() ? builder.tls() : builder;
    }

    /** Calls a setter of the builder, and blames the property for a refusal. */
    public RaftClientBuilder checked(String property, Supplier<RaftClientBuilder> setter) {
        try {
            return setter.get();
        } catch (IllegalArgumentException refused) {
            throw InvalidRaftPropertyException.of(
                    property, String.valueOf(refused.getMessage()), "Correct " + property + ".");
        }
    }

    /** Has no default of its own: two applications without a name would share one leader, and the jobs of one would never run. */
    private String namespace() {
        String own = text(properties.namespace());
        String namespace = own != null ? own : text(environment.getProperty("spring.application.name"));
        if (namespace == null) {
            throw InvalidRaftPropertyException.of(
                    NAMESPACE,
                    "is not set, and neither is spring.application.name: the servers cannot tell this application from others",
                    "Set spring.application.name, or " + NAMESPACE + ", to the same name on all instances.");
        }
        return namespace;
    }

    private void refuseNodeProperties() {
        List<String> wrong = Stream.concat(
                        Exclusions.OF_FIXED_MEMBERS.stream(),
                        Stream.of(
                                Form.DISCOVERY_PROPERTY,
                                Form.DATABASE_PROPERTY,
                                "reactor-raft.data-dir",
                                BackupProperties.RESTORE))
                .filter(property -> Exclusions.isSet(environment, property))
                .filter(property -> !property.equals(Form.DATABASE_PROPERTY) || Form.hasDatabase(environment))
                .toList();
        if (!wrong.isEmpty()) {
            throw InvalidRaftPropertyException.of(
                    wrong.get(0),
                    "is for an application with a node, but " + Form.SERVERS_PROPERTY + " makes this one a client",
                    "Remove " + String.join(" and ", wrong) + " to use the servers, or remove " + Form.SERVERS_PROPERTY
                            + ". Stop all instances before you change between the two.");
        }
    }

    private void signIn(RaftClientBuilder builder) {
        String token = text(properties.client().token());
        String file = text(properties.client().tokenFile());
        if (token != null && file != null) {
            throw InvalidRaftPropertyException.of(
                    TOKEN, "the token is given twice, here and by " + TOKEN_FILE, "Remove one of the two.");
        }
        if (token != null) {
            checked(TOKEN, () -> builder.token(() -> token));
        } else if (file != null) {
            checked(TOKEN_FILE, () -> builder.tokenFile(Path.of(file.replaceFirst("^file:", ""))));
        }
    }

    private static @Nullable String text(@Nullable String typed) {
        return typed == null || typed.isBlank() ? null : typed.strip();
    }
}
