package io.reactorraft.wal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** What a class warns of. */
final class Warnings {
    private Warnings() {}

    static List<String> of(Class<?> source, Runnable during) {
        Logger logger = (Logger) LoggerFactory.getLogger(source);
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        logger.addAppender(said);
        logger.setLevel(Level.WARN);
        logger.setAdditive(false);
        try {
            during.run();
        } finally {
            logger.detachAppender(said);
            logger.setLevel(null);
            logger.setAdditive(true);
        }
        return said.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
