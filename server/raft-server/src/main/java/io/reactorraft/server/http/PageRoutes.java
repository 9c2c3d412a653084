package io.reactorraft.server.http;

import io.reactorraft.server.http.Route.Trait;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /}: a page for people. Its files are static and hold nothing of the cluster, so anybody may read them; what they
 * show, the browser asks of the other routes.
 */
final class PageRoutes {

    /** Runs only the page's own files, and turns no text into markup, even where one of them tried to. */
    static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";

    private static final String FOLDER = "/io/reactorraft/server/page/";
    private static final Pattern PART = Pattern.compile("/page/([a-z]+\\.(js|css))");

    private PageRoutes() {}

    static List<Route> all() {
        return List.of(
                new Route("/", Map.of("GET", exchange -> answer(exchange, "index.html", "text/html")), Trait.OPEN),
                new Route("/page/", Map.of("GET", PageRoutes::part), Trait.OPEN));
    }

    private static Mono<Answer> part(Exchange exchange) {
        Matcher part = PART.matcher(exchange.path());
        if (!part.matches()) {
            throw exchange.notFound();
        }
        return answer(exchange, part.group(1), part.group(2).equals("js") ? "text/javascript" : "text/css");
    }

    private static Mono<Answer> answer(Exchange exchange, String file, String mediaType) {
        exchange.refuseParameters();
        return Mono.fromCallable(() -> read(file))
                .subscribeOn(RaftSchedulers.blocking())
                .switchIfEmpty(Mono.error(exchange::notFound))
                .map(content -> new Answer(200, mediaType + "; charset=utf-8", content, Map.of())
                        .with("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                        .with("Referrer-Policy", "no-referrer"));
    }

    private static byte @Nullable [] read(String file) throws IOException {
        try (InputStream content = PageRoutes.class.getResourceAsStream(FOLDER + file)) {
            return content == null ? null : content.readAllBytes();
        }
    }
}
