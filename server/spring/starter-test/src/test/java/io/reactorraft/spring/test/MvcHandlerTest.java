package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.header;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.reactorraft.RaftException;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.web.RaftEvents;
import io.reactorraft.testkit.TestRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import reactor.core.publisher.Flux;

/** A guarded handler and a problem response of MVC. */
@SpringBootTest(properties = "reactor-raft.web.problems=true")
@AutoConfigureTestRaft
@Tag("slow")
class MvcHandlerTest {
    @Configuration(proxyBeanMethods = false)
    @EnableWebMvc
    @Import(Lenient.class)
    @RestController
    static class Imports {
        @LeaderOnly
        @PostMapping("/imports")
        String add() {
            return "done";
        }

        @PostMapping("/events")
        Flux<ServerSentEvent<String>> events() {
            return RaftEvents.sse(Flux.never());
        }

        @PostMapping("/seats")
        String reserve() {
            throw new RaftException.Rejected("the seat is taken");
        }
    }

    @LeaderOnly
    @RestController
    static class Lenient {
        @PostMapping("/lenient")
        public void run() {}

        @ExceptionHandler
        public void ignore(Exception failure) {}
    }

    @Test
    void aRejectionBecomesAProblemDocument(@Autowired WebApplicationContext context) throws Exception {
        MockMvcBuilders.webAppContextSetup(context)
                .build()
                .perform(post("/seats").accept("text/event-stream"))
                .andExpectAll(
                        status().isConflict(),
                        content().contentType("application/problem+json"),
                        content().json("{'detail':'the seat is taken'}"));
    }

    @Test
    @DirtiesContext
    void aStreamOfEventsEndsBeforeTheWebServerStops(@Autowired WebApplicationContext context) throws Exception {
        MvcResult open = MockMvcBuilders.webAppContextSetup(context)
                .build()
                .perform(post("/events"))
                .andReturn();

        context.getBean("raftEventStreams", Lifecycle.class).stop();

        assertThat(open.getAsyncResult(60_000)).as("the error of the stream").isNull();
    }

    @Test
    void aFollowerRefusesTheRequestAndADirectCall(@Autowired WebApplicationContext context, @Autowired TestRaft raft)
            throws Exception {
        MockMvc mvc = MockMvcBuilders.webAppContextSetup(context).build();
        mvc.perform(post("/imports")).andExpectAll(status().isOk(), content().string("done"));

        raft.moveLeadershipTo("n2");

        mvc.perform(post("/imports").accept("text/html"))
                .andExpectAll(
                        status().isServiceUnavailable(),
                        header().string("Retry-After", "1"),
                        content().contentType("application/problem+json"),
                        content().json("{'applied':'no','leader':'n2'}"));
        mvc.perform(post("/lenient"))
                .andExpectAll(status().isServiceUnavailable(), header().string("Retry-After", "1"));
        assertThatThrownBy(context.getBean(Imports.class)::add).isInstanceOf(RaftException.NotLeader.class);
    }
}
