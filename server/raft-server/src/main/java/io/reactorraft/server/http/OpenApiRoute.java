package io.reactorraft.server.http;

import io.reactorraft.server.http.Route.Trait;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import reactor.core.publisher.Mono;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code GET /v1/openapi.json}: the description of all routes. People maintain it as YAML, and tools get it as JSON. */
final class OpenApiRoute {

    private static final String FILE = "openapi.yaml";

    private OpenApiRoute() {}

    /** The first request reads the document, so that the start of a member does not pay for it. */
    static Route create() {
        Mono<Answer> document = Mono.defer(
                        () -> Mono.fromCallable(OpenApiRoute::read).subscribeOn(RaftSchedulers.blocking()))
                .map(Answer::json)
                .cache();
        Route.Handler get = exchange -> {
            exchange.refuseParameters();
            return document;
        };
        return new Route("/v1/openapi.json", Map.of("GET", get), Trait.BY_PREFIX);
    }

    private static ObjectNode read() throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        try (InputStream yaml = Objects.requireNonNull(OpenApiRoute.class.getResourceAsStream(FILE), FILE)) {
            Object document = new Yaml(new SafeConstructor(options)).load(yaml);
            return new ObjectMapper().valueToTree(document);
        }
    }
}
