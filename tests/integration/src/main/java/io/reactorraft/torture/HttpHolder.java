package io.reactorraft.torture;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Takes a name over HTTP again and again, for a moment each time. While the Java clients are cut off, it gets the name once their session
 * has run out. Their work must have ended by then.
 *
 * @param path of the name, below {@code /v1/}
 */
record HttpHolder(String name, String path, Supplier<List<String>> urls, SplittableRandom random, Holders holders)
        implements Runnable {

    private static final Duration SESSION = Duration.ofSeconds(5);

    /** The session gets no heartbeat, so a later grant may be over before it arrives. */
    private static final Duration TRUSTED = Duration.ofSeconds(3);

    private static final long PAUSE_MILLIS = 300;

    /** Until it is interrupted. */
    @Override
    public void run() {
        HttpClient http = Http.client();
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                List<String> now = urls.get();
                try {
                    hold(http, now.get(random.nextInt(now.size())) + "/v1/");
                } catch (IOException refusedOrLost) {
                    // its session runs out
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void hold(HttpClient http, String api) throws IOException, InterruptedException {
        long opened = System.nanoTime();
        long session = number(http, "POST", api + "sessions?client=http&time=" + SESSION.toSeconds() + "s");
        try {
            long fence = number(http, "PUT", api + path + "?request=1&wait=2s&session=" + session);
            synchronized (holders) { // no time passes between the look at the clock and the end of the work
                if (System.nanoTime() - opened < TRUSTED.toNanos()) {
                    holders.begin(name, "the client of HTTP", fence).end();
                }
            }
        } finally {
            number(http, "DELETE", api + "sessions/" + session);
        }
    }

    /** The only number of the answer. */
    private static long number(HttpClient http, String method, String uri) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(uri))
                .method(method, BodyPublishers.noBody())
                .timeout(TRUSTED)
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
        return Long.parseLong(response.body().replaceAll("\\D", ""));
    }
}
