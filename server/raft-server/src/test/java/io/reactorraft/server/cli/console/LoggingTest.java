package io.reactorraft.server.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class LoggingTest {

    @Test
    void jsonIsOneObjectALineOnStandardError() throws IOException, JoranException {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        PrintStream before = System.err;
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        try {
            Logging.use(Logging.Format.JSON);
            LoggerFactory.getLogger("test").warn("two\nlines of {}", "text");
        } finally {
            System.setErr(before);
            context.reset();
            JoranConfigurator tests = new JoranConfigurator();
            tests.setContext(context);
            URL configuration = LoggingTest.class.getResource("/logback-test.xml");
            tests.doConfigure(Objects.requireNonNull(configuration));
        }
        String written = err.toString(StandardCharsets.UTF_8);
        assertThat(written).hasLineCount(1);
        JsonNode line = new ObjectMapper().readTree(written);
        assertThat(line.path("level").asString()).isEqualTo("WARN");
        assertThat(line.path("formattedMessage").asString()).isEqualTo("two\nlines of text");
        assertThat(line.propertyNames())
                .as("the fields that messages.md names")
                .contains("timestamp", "nanoseconds", "level", "loggerName", "threadName", "formattedMessage", "mdc");
    }
}
