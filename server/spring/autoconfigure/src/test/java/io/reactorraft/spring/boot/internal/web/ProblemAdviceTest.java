package io.reactorraft.spring.boot.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.spring.boot.RaftClientAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.TestMember;
import io.reactorraft.stream.GapException;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.reactive.result.method.annotation.ResponseEntityExceptionHandler;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Problem responses in WebFlux. The test starter has the test for MVC. */
@ExtendWith(OutputCaptureExtension.class)
class ProblemAdviceTest {
    private static final String ON = "reactor-raft.web.problems=true";
    private static final String INTERNAL = "n2 at 10.0.0.2:7001";
    private static final Map<String, RuntimeException> FAILURES = Map.of(
            "rejected", taken(),
            "failed", RaftException.Rejected.failure(INTERNAL, true),
            "unknown", new RaftException.OutcomeUnknown(INTERNAL + " is silent"),
            "no-leader", new RaftException.NotLeader(INTERNAL + " does not lead", null),
            "stopped", new RaftException.Stopped(INTERNAL + " has stopped", null),
            "overloaded", new RaftException.Overloaded(INTERNAL + " is full", Duration.ofMillis(2100)),
            "gap", new GapException(GapException.Kind.OTHER_HISTORY, INTERNAL + " has another log"),
            "wrapped", new IllegalStateException("retries exhausted", taken()),
            "with-status", new ResponseStatusException(HttpStatus.NOT_FOUND, "no such seat", taken()));

    @Configuration(proxyBeanMethods = false)
    @EnableWebFlux
    @RestController
    static class Seats {
        @GetMapping("/{failure}")
        Flux<String> fail(@PathVariable("failure") String failure) {
            return Flux.error(FAILURES.getOrDefault(failure, taken()));
        }

        @Bean
        RouterFunction<ServerResponse> routes() {
            return RouterFunctions.route()
                    .GET("/route/rejected", request -> Mono.error(taken()))
                    .build();
        }
    }

    @RestControllerAdvice
    static class OwnAdvice {
        @ExceptionHandler
        @ResponseStatus(HttpStatus.BAD_REQUEST)
        void answer(RaftException.Rejected rejection) {}
    }

    /** What {@code spring.webflux.problemdetails.enabled} adds. */
    @ControllerAdvice
    @Order(0)
    static class ProblemDetailsOfSpring extends ResponseEntityExceptionHandler {}

    private static RaftException taken() {
        return new RaftException.Rejected("the seat is taken");
    }

    private static ApplicationContextRunner application() {
        return TestMember.application().withUserConfiguration(Seats.class);
    }

    private static WebTestClient.ResponseSpec get(ApplicationContext context, String path, MediaType accepted) {
        return WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(Soon.LIMIT)
                .build()
                .get()
                .uri("/" + path)
                .accept(accepted)
                .exchange();
    }

    private static void expectStatus(ApplicationContext context, String path, int status) {
        get(context, path, MediaType.ALL).expectStatus().isEqualTo(status);
    }

    /** Returns the document. */
    private static String expectProblem(
            ApplicationContext context, String path, int status, String type, String... retryAfter) {
        get(context, path, MediaType.TEXT_EVENT_STREAM).expectStatus().isEqualTo(status);
        return Objects.requireNonNull(get(context, path, MediaType.ALL)
                .expectStatus()
                .isEqualTo(status)
                .expectHeader()
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .expectHeader()
                .valueEquals(HttpHeaders.RETRY_AFTER, retryAfter)
                .expectBody(String.class)
                .value(body -> assertThat(body)
                        .contains("\"urn:reactor-raft:problem:" + type + "\"")
                        .doesNotContain(INTERNAL))
                .returnResult()
                .getResponseBody());
    }

    @Test
    void eachFailureHasItsStatusAndOnlyTheLogNamesMembers(CapturedOutput log) {
        application().withPropertyValues(ON).run(context -> {
            assertThat(expectProblem(context, "rejected", 409, "rejected")).contains("the seat is taken");
            assertThat(expectProblem(context, "unknown", 500, "outcome-unknown"))
                    .contains("may have had an effect");
            expectProblem(context, "failed", 500, "failed");
            expectProblem(context, "no-leader", 503, "unavailable", "1");
            expectProblem(context, "stopped", 503, "unavailable", "1");
            expectProblem(context, "overloaded", 503, "unavailable", "3");
            expectProblem(context, "gap", 410, "gap");
            expectProblem(context, "wrapped", 409, "rejected");
            expectProblem(context, "route/rejected", 409, "rejected");
            expectStatus(context, "with-status", 404);
            assertThat(log).contains(INTERNAL + " is silent", INTERNAL + " is full", INTERNAL + " has another log");
        });
    }

    @Test
    void theHandlersOfTheApplicationAndOfSpringComeFirst() {
        application()
                .withPropertyValues(ON)
                .withUserConfiguration(OwnAdvice.class, ProblemDetailsOfSpring.class)
                .run(context -> {
                    expectStatus(context, "rejected", 400);
                    expectStatus(context, "with-status", 404);
                    expectProblem(context, "unknown", 500, "outcome-unknown");
                });
    }

    @Test
    void withoutThePropertyThereIsNoAdvice() {
        application().run(context -> {
            assertThat(context).doesNotHaveBean(ProblemAdvice.class);
            expectStatus(context, "rejected", 500);
        });
    }

    @Test
    void aClientOfServersHasTheAdvice() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftClientAutoConfiguration.class))
                .withPropertyValues(
                        ON, "spring.application.name=seats", "reactor-raft.servers=127.0.0.1:" + FreePorts.one())
                .run(context -> assertThat(context).hasSingleBean(ProblemAdvice.class));
    }

    @Test
    void theStartOverrulesABuildAheadOfTime() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        MockEnvironment on = new MockEnvironment().withProperty("reactor-raft.web.problems", "true");
        ProblemAdvice.definedIfWanted(on).postProcessBeanDefinitionRegistry(beans);
        assertThat(beans.getBeanNamesForType(ProblemAdvice.class)).hasSize(1);

        ProblemAdvice.definedIfWanted(new MockEnvironment()).postProcessBeanDefinitionRegistry(beans);
        assertThat(beans.getBeanNamesForType(ProblemAdvice.class)).isEmpty();
    }
}
