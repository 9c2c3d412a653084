package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.security.autoconfigure.ReactiveUserDetailsServiceAutoConfiguration;
import org.springframework.boot.security.autoconfigure.actuate.web.reactive.ReactiveManagementWebSecurityAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.reactive.ReactiveWebSecurityAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatchers;

/** Who may use {@code /actuator/raft}, as the page about Spring Boot says it. */
@Tag("slow")
class ProtectedEndpointTest {
    private static final String EXCLUDE = "spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName()
            + "," + R2dbcAutoConfiguration.class.getName();

    private static final String SECURITY = Stream.of(
                    ReactiveWebSecurityAutoConfiguration.class,
                    ReactiveUserDetailsServiceAutoConfiguration.class,
                    ReactiveManagementWebSecurityAutoConfiguration.class)
            .map(Class::getName)
            .collect(Collectors.joining(","));

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    /** The beans that the page shows. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Protected {
        @Bean
        @Order(1)
        SecurityWebFilterChain actuator(ServerHttpSecurity http) {
            return http.securityMatcher(ServerWebExchangeMatchers.pathMatchers("/actuator/**"))
                    .authorizeExchange(all -> all.pathMatchers("/actuator/health/**")
                            .permitAll()
                            .anyExchange()
                            .hasRole("OPERATOR"))
                    .httpBasic(Customizer.withDefaults())
                    .csrf(ServerHttpSecurity.CsrfSpec::disable)
                    .build();
        }

        @Bean
        @Order(2)
        SecurityWebFilterChain application(ServerHttpSecurity http) {
            return http.authorizeExchange(all -> all.anyExchange().authenticated())
                    .httpBasic(Customizer.withDefaults())
                    .formLogin(Customizer.withDefaults())
                    .build();
        }
    }

    private ConfigurableApplicationContext start(Class<?> source, String... more) throws IOException {
        ConfigurableApplicationContext application = new SpringApplicationBuilder(source)
                .web(WebApplicationType.REACTIVE)
                .registerShutdownHook(false)
                .properties(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory.resolve("n1"),
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "spring.reactor.netty.shutdown-quiet-period=0",
                        "spring.security.user.name=ann",
                        "spring.security.user.password=secret",
                        "spring.security.user.roles=OPERATOR",
                        "management.endpoints.web.exposure.include=health,raft",
                        "management.endpoint.raft.access=unrestricted",
                        EXCLUDE,
                        "spring.main.banner-mode=off")
                .run(more);
        application.getBean(RaftNode.class).ready().block(Duration.ofSeconds(60));
        return application;
    }

    private static int get(ConfigurableApplicationContext at, String port, boolean known) throws Exception {
        return status(request(at, port, "/actuator/raft", known).GET());
    }

    private static int post(ConfigurableApplicationContext at, String port, String type, boolean known)
            throws Exception {
        HttpRequest.Builder request =
                request(at, port, "/actuator/raft/snapshot", known).POST(HttpRequest.BodyPublishers.noBody());
        return status(type.isEmpty() ? request : request.header("Content-Type", type));
    }

    private static HttpRequest.Builder request(
            ConfigurableApplicationContext at, String port, String path, boolean known) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + at.getEnvironment().getRequiredProperty(port) + path));
        String login = Base64.getEncoder().encodeToString("ann:secret".getBytes(StandardCharsets.UTF_8));
        return known ? request.header("Authorization", "Basic " + login) : request;
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void withoutSpringSecurityAForeignPageCannotPost() throws Exception {
        try (ConfigurableApplicationContext application = start(Application.class, "--" + EXCLUDE + "," + SECURITY)) {
            assertThat(get(application, "local.server.port", false)).isEqualTo(200);
            // What a browser sends without asking first.
            for (String type : List.of("", "text/plain", "application/x-www-form-urlencoded", "multipart/form-data")) {
                assertThat(post(application, "local.server.port", type, false))
                        .as(type)
                        .isEqualTo(415);
            }
            assertThat(post(application, "local.server.port", "application/json", false))
                    .isEqualTo(200);
        }
    }

    @Test
    void theDefaultsOfSpringSecurityAllowReadingToUsersAlone() throws Exception {
        try (ConfigurableApplicationContext application = start(Application.class)) {
            assertThat(get(application, "local.server.port", false)).isEqualTo(401);
            assertThat(get(application, "local.server.port", true)).isEqualTo(200);
            assertThat(post(application, "local.server.port", "application/json", true))
                    .isEqualTo(403);
        }
    }

    @Test
    void theBeanOfThePageLetsOperatorsDoAllAlsoOnAPortOfItsOwn() throws Exception {
        try (ConfigurableApplicationContext application =
                start(Protected.class, "--management.server.port=0", "--management.server.address=127.0.0.1")) {
            assertThat(get(application, "local.server.port", true)).isEqualTo(404);
            assertThat(status(request(application, "local.server.port", "/orders", false)))
                    .as("the rest of the application")
                    .isEqualTo(401);
            assertThat(get(application, "local.management.port", false)).isEqualTo(401);
            assertThat(post(application, "local.management.port", "application/json", true))
                    .isEqualTo(200);
        }
    }
}
