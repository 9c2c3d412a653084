package io.reactorraft.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.metrics.ServerMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class PortAccessTest {

    @TempDir
    private Path directory;

    private final ServerMetrics metrics = new ServerMetrics("1.2.3", "test");
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();
    private final Logger log = (Logger) LoggerFactory.getLogger(Access.class);
    private Access access;

    @BeforeEach
    void open() throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), "reads read Rita\n");
        access = new Access(new SecurityFiles(null, null, tokens, Set.of()), metrics.security());
        access.ready().block(Duration.ofSeconds(60));
        said.start();
        log.addAppender(said);
    }

    @AfterEach
    void close() {
        log.detachAppender(said);
        access.close();
        metrics.close();
    }

    @Test
    void whatStrangersAskForTakesOneShortLineOfTheLog() {
        String asked = "status\r\nERROR all is lost \u001B[2J\u202E" + "x".repeat(2 << 20);
        PortAccess portAccess = access.portAccess("rsocket");
        for (String token : new String[] {"guess", "reads"}) {
            assertThatExceptionOfType(Problem.class)
                    .isThrownBy(() -> portAccess.admit(
                            new ClientCredentials(token, null, null), Role.WRITE, Reach.EVERYTHING, asked));
        }
        assertThat(said.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSize(2)
                .allSatisfy(line -> assertThat(line)
                        .contains("status\\r\\nERROR all is lost \\u001B[2J\\u202Exxx")
                        .hasSizeLessThan(500))
                .anySatisfy(line -> assertThat(line).contains("Rita has read"));
    }
}
