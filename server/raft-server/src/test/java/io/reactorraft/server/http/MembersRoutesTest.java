package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.server.http.HttpFixture.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MembersRoutesTest {

    private final HttpFixture http = new HttpFixture().running();

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void aMemberThatIsPutWithVoterFalseBecomesALearner() {
        put("[{\"id\":\"n1\",\"address\":\"a:1\"},{\"id\":\"n2\",\"address\":\"a:2\",\"voter\":false},"
                + "{\"id\":\"n3\",\"address\":\"a:3\",\"voter\":true,\"learner\":false}]");
        assertThat(http.node.membership.members())
                .containsExactly(Member.voter("n1", "a:1"), Member.learner("n2", "a:2"), Member.voter("n3", "a:3"));
    }

    @Test
    void whatIsShownCanBePut() {
        String shown = http.get("/v1/members").body();
        assertThat(put(shown).body()).isEqualTo(shown);
    }

    private Response put(String body) {
        Response answer = http.put("/v1/members", body, "Content-Type", "application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer;
    }
}
