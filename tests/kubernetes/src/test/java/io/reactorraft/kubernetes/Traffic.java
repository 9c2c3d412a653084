package io.reactorraft.kubernetes;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Web requests to the pods that the service shows as ready, in turn, one after the other and without retries.
 *
 * <p>A request that needs no group must always succeed, unless the campaign has killed its pod. While all stops are planned, writes and
 * reads must succeed, too, and the counter must have every acknowledged write.
 */
final class Traffic {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final Endpoints ready;
    private final Predicate<String> isKilled;
    private final Consumer<String> problems;
    private final Object turn = new Object();
    private volatile boolean isPlanned;
    private long acknowledged; // the counter is at least this
    private long requests;
    private int rounds;

    Traffic(Endpoints ready, Predicate<String> isKilled, Consumer<String> problems) {
        this.ready = ready;
        this.isKilled = isKilled;
        this.problems = problems;
    }

    void start() {
        Shell.repeat("traffic", PAUSE, this::round);
    }

    /** Says whether only planned stops follow. Returns once no request of the time before is under way. */
    void expectGroup(boolean planned) {
        synchronized (turn) {
            isPlanned = planned;
        }
    }

    /** The group may have lost its state. */
    void forgetWrites() {
        synchronized (turn) {
            acknowledged = 0;
        }
    }

    long requests() {
        synchronized (turn) {
            return requests;
        }
    }

    private void round() {
        List<String> addresses =
                ready.addresses().stream().filter(isKilled.negate()).toList();
        if (addresses.isEmpty()) {
            if (isPlanned) {
                problems.accept("the service has no ready pod");
            }
            return;
        }
        synchronized (turn) {
            String address = addresses.get(rounds++ % addresses.size());
            ask("GET", address, "/job");
            if (isPlanned) {
                count(address, ask("POST", address, "/counter/1"), "/result", 1);
                count(address, ask("GET", address, "/counter"), "", 0);
            }
        }
    }

    private Http.Answer ask(String method, String address, String path) {
        requests++;
        Http.Answer answer = Http.send(method, "http://" + address + ":8080" + path, "", PATIENCE);
        if (!answer.isOk() && !isKilled.test(address)) {
            problems.accept(method + " " + path + " failed at " + address + ": " + answer);
        }
        return answer;
    }

    private void count(String address, Http.Answer answer, String field, int added) {
        if (answer.isOk()) {
            long counter = answer.json().at(field).asLong();
            if (counter < acknowledged + added) {
                problems.accept(
                        "the counter is " + counter + " at " + address + ", and was " + acknowledged + " before");
            }
            acknowledged = counter;
        }
    }
}
