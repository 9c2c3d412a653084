package io.reactorraft.spring.boot.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.SettableLeadership;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.TestMember;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.leader.NamedLeaderships;
import io.reactorraft.spring.boot.internal.leader.Seat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerMapping;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Guarded handlers of WebFlux. The test starter has the test for MVC. */
@ExtendWith(OutputCaptureExtension.class)
class GuardedHandlersTest {
    private static final List<String> PATHS =
            List.of("/void", "/text", "/future", "/mono", "/flux", "/object", "/whole", "/async", "/suspending");

    private final SettableLeadership leadership = new SettableLeadership();

    @Configuration(proxyBeanMethods = false)
    @EnableWebFlux
    @EnableAsync
    @RestControllerAdvice
    static class Web {
        @ExceptionHandler
        @ResponseStatus(HttpStatus.INTERNAL_SERVER_ERROR)
        String anyFailure(Exception failure) {
            return failure.toString();
        }
    }

    @RestController
    static class Imports {
        private final SettableLeadership leadership;

        Imports(SettableLeadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @PostMapping("/void")
        void nothing() {}

        @LeaderOnly
        @PostMapping("/text")
        String text() {
            return "done";
        }

        @LeaderOnly
        @PostMapping("/future")
        CompletableFuture<String> future() {
            return CompletableFuture.completedFuture("done");
        }

        @LeaderOnly
        @PostMapping("/mono")
        Mono<Void> mono() {
            return Mono.empty();
        }

        @LeaderOnly
        @PostMapping("/flux")
        Flux<String> flux() {
            return Flux.just("do", "ne");
        }

        @LeaderOnly
        @PostMapping("/object")
        Object object() {
            return Mono.just("done");
        }

        @LeaderOnly
        @PostMapping("/lost")
        Mono<Void> lost() {
            return Mono.<Void>never().doOnRequest(any -> leadership.follow(2));
        }

        @LeaderOnly("invoices")
        @PostMapping("/named")
        void named() {}
    }

    /** Its exception handler must not turn the refusal into an empty answer. */
    @LeaderOnly
    @RestController
    static class WholeClass {
        private final SettableLeadership leadership;

        WholeClass(SettableLeadership leadership) {
            this.leadership = leadership;
        }

        @PostMapping("/whole")
        public void run() {}

        @PostMapping("/whole/lost")
        public Mono<Void> lost() {
            return Mono.<Void>never().doOnRequest(any -> leadership.follow(4));
        }

        @Async
        @PostMapping("/async")
        public void runLater() {}

        @ExceptionHandler
        public void ignore(Exception failure) {}
    }

    @RestController
    record Unguarded(Imports imports) {
        @PostMapping("/calls")
        Mono<String> calls() {
            return imports.mono().thenReturn("ran").onErrorReturn(RaftException.NotLeader.class, "refused");
        }
    }

    private ApplicationContextRunner application() {
        return TestMember.application()
                .withBean(SettableLeadership.class, () -> leadership)
                .withUserConfiguration(
                        Web.class, Imports.class, WholeClass.class, Unguarded.class, SuspendingHandler.class);
    }

    private static WebTestClient.ResponseSpec post(ApplicationContext context, String path) {
        return WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(Soon.LIMIT)
                .build()
                .post()
                .uri(path)
                .exchange();
    }

    private static void expectRefusal(ApplicationContext context, String path, String leader) {
        post(context, path)
                .expectStatus()
                .isEqualTo(503)
                .expectHeader()
                .valueEquals(HttpHeaders.RETRY_AFTER, "1")
                .expectHeader()
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .expectBody()
                .json("{'status':503,'applied':'no','leader':'" + leader + "'}");
    }

    @Test
    @Tag("slow")
    void aFollowerRefusesAndTheLeaderAnswers() {
        leadership.follow(1);
        application().run(context -> {
            PATHS.forEach(path -> expectRefusal(context, path, "n2"));
            post(context, "/calls").expectBody(String.class).isEqualTo("refused");

            leadership.lead(2);

            PATHS.forEach(path -> post(context, path).expectStatus().isOk());
            post(context, "/flux").expectBody(String.class).isEqualTo("done");
            assertThat(context.getBean(RequestMappingHandlerMapping.class)
                            .getHandlerMethods()
                            .values())
                    .extracting(handler -> handler.getBean().toString())
                    .allMatch(context::containsBean);
            leadership.end();
        });
    }

    @Test
    @Tag("slow")
    void workThatIsCancelledWithTheLeadershipIsNoSuccess() {
        leadership.lead(1);
        application().run(context -> {
            post(context, "/lost")
                    .expectStatus()
                    .isEqualTo(504)
                    .expectBody()
                    .json("{'applied':'unknown','leader':'n2'}");
            leadership.lead(3);
            post(context, "/whole/lost").expectStatus().isEqualTo(504);
            leadership.end();
        });
    }

    @Test
    @Tag("slow")
    void aLeaderThatHandsOverRefuses() {
        leadership.lead(1);
        application().run(context -> {
            context.getBean(LeaderOnlyProcessor.class)
                    .guards()
                    .drainGroupCalls(Mono.never(), Soon.LIMIT)
                    .block(Soon.LIMIT);

            PATHS.forEach(path -> expectRefusal(context, path, "n1"));
            leadership.end();
        });
    }

    @Test
    @Tag("slow")
    void aLossBetweenTheCallAndTheSubscriptionIsRefused() {
        leadership.lead(1);
        application().run(context -> {
            Imports ofTheDispatcher =
                    context.getBean(RequestMappingHandlerMapping.class).getHandlerMethods().values().stream()
                            .map(HandlerMethod::getBean)
                            .filter(Imports.class::isInstance)
                            .map(Imports.class::cast)
                            .findFirst()
                            .orElseThrow();
            Mono<Void> answer = ofTheDispatcher.mono();

            leadership.follow(2);

            StepVerifier.create(answer).expectError(LeadershipRequired.class).verify(Soon.LIMIT);
            leadership.end();
        });
    }

    @Test
    @Tag("slow")
    void theRefusalNamesTheHolderOfANamedLeadership() {
        Seat another = new Seat("named") {
            @Override
            public Optional<Grant> grant() {
                Optional<Grant> once = super.grant();
                take();
                return once;
            }
        };
        leadership.lead(1);
        application()
                .withBean(
                        "named",
                        NamedLeaderships.class,
                        () -> new NamedLeaderships(name -> another, () -> "n1"),
                        bean -> bean.setPrimary(true))
                .run(context -> {
                    expectRefusal(context, "/named", "n3");
                    another.give(); // and is lost before the guard holds it
                    expectRefusal(context, "/named", "n3");
                    leadership.end();
                });
    }

    static class Messages {
        @LeaderOnly
        @MessageMapping("imports")
        void receive() {}
    }

    @Test
    void aHandlerOfAnotherKindIsRefused() {
        TestMember.application()
                .withBean(Messages.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Messages.receive() would fail each message"));
    }
}
