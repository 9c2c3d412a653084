package io.reactorraft.spring.boot.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.SettableLeadership;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.TestMember;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** The manual's filter on two instances with real sockets. Each instance has its own idea of who leads. */
class ToLeaderTest {
    private final List<Member> members = new CopyOnWriteArrayList<>();

    @Configuration(proxyBeanMethods = false)
    @EnableWebFlux
    @RestController
    static class Imports {
        @LeaderOnly
        @PostMapping("/imports")
        @ResponseStatus(HttpStatus.CREATED)
        String add(@RequestParam("from") String from, @RequestBody String body) {
            return body + " from " + from;
        }
    }

    private interface Use {
        void of(DisposableServer server) throws Exception;
    }

    private void withInstance(String id, SettableLeadership own, AtomicReference<String> leader, Use use) {
        RaftNode<?, ?> node = Mockito.mock(RaftNode.class, Mockito.RETURNS_DEEP_STUBS);
        Mockito.when(node.id()).thenReturn(id);
        Mockito.when(node.status().leadership().leaderId()).thenAnswer(call -> leader.get());
        Mockito.when(node.membership().members()).thenReturn(members);
        TestMember.application()
                .withBean(SettableLeadership.class, () -> own)
                .withBean(ToLeader.class, () -> new ToLeader(node))
                .withUserConfiguration(Imports.class)
                .run(context -> {
                    DisposableServer server = HttpServer.create()
                            .host("127.0.0.1")
                            .handle(new ReactorHttpHandlerAdapter(WebHttpHandlerBuilder.applicationContext(context)
                                    .build()))
                            .bindNow(Soon.LIMIT);
                    members.add(new Member(id, id + ":1", false, Map.of("http", "http://127.0.0.1:" + server.port())));
                    try {
                        use.of(server);
                    } finally {
                        server.disposeNow(Soon.LIMIT);
                        own.end();
                    }
                });
    }

    private static WebTestClient.ResponseSpec post(DisposableServer server) {
        return WebTestClient.bindToServer()
                .responseTimeout(Soon.LIMIT)
                .build()
                .post()
                .uri(URI.create("http://127.0.0.1:" + server.port() + "/imports?from=a%26b"))
                .bodyValue("rows")
                .exchange();
    }

    @Test
    @Tag("slow")
    void aRequestIsForwardedOneHopAtMost() {
        SettableLeadership second = new SettableLeadership();
        AtomicReference<String> ofFirst = new AtomicReference<>("n2");
        AtomicReference<String> ofSecond = new AtomicReference<>("n2");
        second.lead(1);
        withInstance(
                "n1",
                new SettableLeadership(),
                ofFirst,
                first -> withInstance("n2", second, ofSecond, leader -> {
                    post(first)
                            .expectStatus()
                            .isCreated()
                            .expectBody(String.class)
                            .isEqualTo("rows from a&b");

                    second.follow(2);
                    ofSecond.set("n1");
                    post(first).expectStatus().isEqualTo(503).expectHeader().exists(HttpHeaders.RETRY_AFTER);

                    members.add(new Member("n3", "n3:1", false, Map.of("http", "http://127.0.0.1:1")));
                    ofFirst.set("n3");
                    post(first).expectStatus().isEqualTo(504);
                }));
    }

    @Test
    void theExampleIsThisFilter() throws IOException {
        String filter =
                Files.readString(Path.of("src/test/java/io/reactorraft/spring/boot/internal/web/ToLeader.java"));

        assertThat(Path.of("../../examples/forwarding/ToLeader.java"))
                .content()
                .contains(filter.substring(filter.indexOf("@Component")));
    }
}
