package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class JoiningTest {

    @Test
    void eachSeedThatDoesNotLetANodeInIsToldOnce() {
        Logger logger = (Logger) LoggerFactory.getLogger(Joining.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        try {
            VirtualCluster cluster = new VirtualCluster(1, 3).started();
            cluster.join("n4", "host8:7000", "host9:7000");
            cluster.pass(Duration.ofSeconds(20));
        } finally {
            logger.detachAppender(logged);
        }
        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSize(2)
                .allMatch(warning -> warning.contains("is not let in yet"));
    }
}
