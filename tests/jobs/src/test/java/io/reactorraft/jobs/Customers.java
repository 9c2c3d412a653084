package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Pauses;
import io.reactorraft.jobs.WebInstance.Answer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The load on the seat application, with commands that both releases know. Each customer asks for one seat too many, so that the group
 * both accepts and rejects. No request is repeated.
 */
final class Customers implements AutoCloseable {

    private final SeatServers servers;

    /** By the line that the sale would have. */
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();

    private final List<CompletableFuture<Void>> queues;
    private volatile boolean isRunning = true;

    Customers(SeatServers servers) {
        this.servers = servers;
        this.queues = Stream.of("ann", "bob")
                .map(name -> CompletableFuture.runAsync(() -> buy(name), work -> new Thread(work, name).start()))
                .toList();
    }

    private void buy(String name) {
        for (int ticket = 0; isRunning; ticket++) {
            String customer = name + ticket / (Hall.USUAL_LIMIT + 1);
            String area = ticket % 3 == 0 ? "BALCONY" : "STALLS";
            List<SeatServer> balanced = servers.balanced();
            SeatServer server = balanced.get(ticket % balanced.size());
            answers.put(
                    customer + " " + ticket + " " + area,
                    server.post("/sales", purchase(customer, ticket, area, false))
                            .join());
            Pauses.betweenRequests(servers.isAwaitingStart());
        }
    }

    /** Release 1 ignores the property {@code wheelchair} of a request. */
    static String purchase(String customer, int ticket, String area, boolean wheelchair) {
        return "{\"type\":\"buy\",\"customer\":\"%s\",\"ticket\":%s,\"area\":\"%s\",\"wheelchair\":%s}"
                .formatted(customer, ticket, area, wheelchair);
    }

    /** Waits for further sales and rejections. */
    void awaitMore() {
        long sold = count(200);
        long rejected = count(422);
        Instance.await("more sales and rejections", () -> count(200) >= sold + 20 && count(422) >= rejected + 4);
    }

    private long count(int status) {
        return answers.values().stream().filter(each -> each.status() == status).count();
    }

    /** Each acknowledged sale has the seat that its customer was told, no sale has two seats, and no refused sale has any. */
    void assertAnswersFit(List<String> sales) {
        System.out.printf(
                "%d sold, %d rejected, %d refused, %d with unknown outcome, %d without an answer%n",
                count(200), count(422), count(503), count(504), count(0));
        assertThat(sales).doesNotHaveDuplicates();
        answers.forEach((sale, answer) -> {
            assertThat(answer.status()).as("%s: %s", sale, answer).isIn(0, 200, 422, 503, 504);
            if (answer.status() != 0 && answer.status() != 504) {
                assertThat(sales.indexOf(sale))
                        .as("the seat of %s after %s", sale, answer)
                        .isEqualTo(answer.status() == 200 ? Integer.parseInt(answer.body()) : -1);
            }
        });
    }

    /** Waits for the requests under way. */
    void stop() {
        isRunning = false;
        queues.forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        isRunning = false;
    }
}
