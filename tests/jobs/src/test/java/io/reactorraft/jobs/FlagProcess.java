package io.reactorraft.jobs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.client.ReactorResourceFactory;

/**
 * Runs all instances of the flag and quota service, because a JVM for each start would take most of a test's time. Each instance has its
 * own class loader, Spring context and ports.
 */
final class FlagProcess {
    /** The words of a question are separated by tabs: this word, a name, a folder with classes, and Spring's arguments. */
    static final String START = "start";

    /** This word and a name. */
    static final String STOP = "stop";

    /** Followed by a name, and by {@link #RUNS} or the reason why the start has failed. */
    static final String STARTED = "started ";

    static final String RUNS = "runs";

    private static final Map<String, ConfigurableApplicationContext> RUNNING = new ConcurrentHashMap<>();

    private FlagProcess() {}

    public static void main(String[] arguments) {
        // Spring Boot would reset the logging at each start, and lose lines of the other instances meanwhile.
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.INFO);
        Questions.answer(question -> {
            String[] words = question.split("\t", -1);
            if (words[0].equals(START)) {
                Thread.ofPlatform().start(() -> System.out.println(STARTED + words[1] + " " + start(words)));
            } else {
                Objects.requireNonNull(RUNNING.remove(words[1])).close();
            }
            return "";
        });
    }

    private static String start(String[] words) {
        try {
            ClassLoader release =
                    new URLClassLoader(new URL[] {Path.of(words[2]).toUri().toURL()});
            Thread.currentThread().setContextClassLoader(release);
            RUNNING.put(
                    words[1],
                    new SpringApplicationBuilder(release.loadClass("io.reactorraft.examples.flags.FlagService"))
                            .initializers((GenericApplicationContext context) ->
                                    context.registerBean(ReactorResourceFactory.class, FlagProcess::ownEventLoops))
                            .run(Arrays.copyOfRange(words, 3, words.length)));
            return RUNS;
        } catch (IOException | ClassNotFoundException | RuntimeException failed) {
            return NestedExceptionUtils.getMostSpecificCause(failed).toString().replace('\n', ' ');
        }
    }

    /** An instance that stops would otherwise end the event loops of all web servers. */
    private static ReactorResourceFactory ownEventLoops() {
        ReactorResourceFactory resources = new ReactorResourceFactory();
        resources.setUseGlobalResources(false);
        resources.setShutdownQuietPeriod(Duration.ZERO);
        return resources;
    }
}
