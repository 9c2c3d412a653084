package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The time of the last backup. */
class BackupMeterTest {
    @Test
    void onlyABackupThatWasSentToItsEndCounts() throws IOException {
        try (HttpFixture http = new HttpFixture(Duration.ofMinutes(1), HttpSettings.Limits.DEFAULTS).running()) {
            assertThat(http.send("HEAD", "/v1/backup", "").status()).isEqualTo(200);
            assertThat(http.get("/v1/backup?consistency=old").status()).isEqualTo(400);
            assertThat(completedSeconds(http)).isZero();

            double before = System.currentTimeMillis() / 1e3;
            assertThat(http.get("/v1/backup").status()).isEqualTo(200);
            double completed = completedSeconds(http);
            assertThat(completed).isBetween(before, System.currentTimeMillis() / 1e3);

            ByteString value = ByteString.copyFrom(new byte[1 << 20]);
            for (int i = 1; i <= 40; i++) { // more than the sockets in between take
                http.store.apply(new Committed<>(
                        i, 1, Instant.EPOCH, i, Commands.put(Key.of("k" + i), value, Commands.always())));
            }
            // One backup more than there are places, so the server has finished with at least one of them.
            for (int aborted = 0; aborted <= BackupRoute.MAX_BACKUPS; ) {
                aborted += beginAndAbort(http) ? 1 : 0;
            }
            assertThat(completedSeconds(http)).isEqualTo(completed);
        }
    }

    private static boolean beginAndAbort(HttpFixture http) throws IOException {
        try (Socket socket =
                new Socket(http.api.address().host(), http.api.address().port())) {
            socket.getOutputStream()
                    .write("GET /v1/backup HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
            assertThat(status).isIn("HTTP/1.1 200", "HTTP/1.1 503");
            return status.endsWith("200");
        }
    }

    private static double completedSeconds(HttpFixture http) {
        return Double.parseDouble(http.get("/metrics")
                .body()
                .replaceFirst("(?s).*\nraft_backup_completed_timestamp_seconds\\S+ (\\S+).*", "$1"));
    }
}
