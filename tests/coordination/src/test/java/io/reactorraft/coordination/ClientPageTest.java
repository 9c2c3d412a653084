package io.reactorraft.coordination;

import static io.reactorraft.coordination.Form.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Change;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.client.Written;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The examples of {@code embedding/client.md} stand here as they stand there. Those that name no other host run. */
@Isolated
class ClientPageTest {
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    private final RaftClient client =
            Servers.shared().client().namespace("orders").build();

    @AfterEach
    void close() {
        client.close().block(PATIENCE);
    }

    @Test
    void eachExampleIsHere() throws IOException {
        String page = Files.readString(Path.of("../../server/docs/embedding/client.md"));
        String source = Files.readString(Path.of("src/test/java/io/reactorraft/coordination/ClientPageTest.java"));

        assertThat(EXAMPLE.matcher(page).results())
                .isNotEmpty()
                .allSatisfy(example -> assertThat(source).containsIgnoringWhitespaces(example.group(1)));
    }

    @Test
    void buildingOpensNothing() {
        RaftClient client = RaftClient.builder("raft-1:9001", "raft-2:9001", "raft-3:9001")
                .namespace("orders")
                .build();
        RaftClientBuilder secured = RaftClient.builder("raft-1:9001")
                .trust(Path.of("certs/client/ca.pem"))
                .tokenFile(Path.of("certs/client/write.token"));

        assertThat(List.of(client, secured.build()))
                .allSatisfy(unused -> assertThat(unused.status().lastFailure()).isNull());
    }

    @Test
    void aLockAndAMapHaveTheirNamespace() {
        Coordination raft = client.coordination();
        Mono<Long> fence = raft.lock("stock").hold(grant -> Mono.just(grant.fence()));

        assertThat(fence.block(PATIENCE)).isPositive();
        raft.map("limits", Codec.utf8()).put("tea", "5").block(PATIENCE);
        assertThat(client.keys(Codec.utf8())
                        .get("maps/orders/limits/tea")
                        .map(KeyValue::value)
                        .block(PATIENCE))
                .isEqualTo("5");
    }

    @Test
    void thePricesAreReadAndThenFollowed() {
        Keys<String> keys = client.keys(Codec.utf8());
        Mono<Long> revision = keys.put("prices/tea", "3.20");
        Mono<KeyValue<String>> price = keys.get("prices/tea");
        Mono<Written> created = keys.putIf("prices/milk", "1.10", Keys.ABSENT);
        Mono<Written> raised = price.flatMap(old -> keys.putIf(old.key(), "3.40", old.revision()));
        Mono<Boolean> deleted = keys.delete("prices/milk");
        Flux<Change<String>> prices = keys.revision()
                .flatMapMany(now -> keys.range("prices/", now)
                        .map(each -> new Change<>(each.key(), each.value(), each.revision()))
                        .concatWith(keys.watch("prices/", now + 1)));
        revision.then(created).block(PATIENCE);

        StepVerifier.create(prices.map(change -> change.key() + "=" + change.value()))
                .expectNext("prices/milk=1.10", "prices/tea=3.20")
                .then(() -> raised.then(deleted).block(PATIENCE))
                .expectNext("prices/tea=3.40", "prices/milk=null")
                .thenCancel()
                .verify(PATIENCE);
    }
}
