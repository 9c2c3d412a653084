package io.reactorraft.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.machine.PureMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The example of an outbox, compiled from its file, in applications whose group is in a database. */
@Tag("slow")
class DocumentedOutboxTest {
    private static final Path EXAMPLE = Path.of("../../examples/outbox/Outbox.java");

    @SuppressWarnings("NullAway.Init")
    private static URLClassLoader shown;

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1", "sa", "");
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private final Target target = new Target();
    private final List<Message> added = new ArrayList<>();

    private record Message(String id, String text) {}

    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
    static class Application {}

    @BeforeAll
    static void compileTheExample(@TempDir Path directory) throws IOException {
        Path source = Files.copy(EXAMPLE, directory.resolve("Outbox.java"));
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        String classes = System.getProperty("java.class.path");
        int exit = ToolProvider.getSystemJavaCompiler()
                .run(null, said, said, "-proc:none", "-parameters", "-cp", classes, source.toString());
        assertThat(exit).as(said.toString(StandardCharsets.UTF_8)).isZero();
        shown = new URLClassLoader(new URL[] {directory.toUri().toURL()}, DocumentedOutboxTest.class.getClassLoader());
    }

    @AfterEach
    void stop() {
        instances.forEach(ConfigurableApplicationContext::close);
    }

    @AfterAll
    static void close() throws IOException {
        shown.close();
    }

    @Test
    void everyMessageArrivesInOrderThroughARolloutAndAStopOfAllInstances() throws Exception {
        target.failingCalls = Set.of(10, 45);
        target.hangsAt = 30;
        ConfigurableApplicationContext old = start("Outbox", "Sender");
        add(old, 100);
        awaitArrivals(30);

        ConfigurableApplicationContext second = start("Outbox", "Sender");
        ConfigurableApplicationContext third = start("Outbox", "Sender");
        old.close();
        target.hangsAt = 60;
        awaitArrivals(60);

        second.close();
        third.close();
        assertThat(target.arrivals()).as("before the new start").hasSize(60);
        target.hangsAt = Integer.MAX_VALUE;
        ConfigurableApplicationContext later = start("Outbox", "Sender");
        add(later, 5);
        awaitEmptyOutbox(later);

        assertThat(target.arrivals()).isEqualTo(added);
        assertThat(target.received).as("with doubles").hasSizeGreaterThan(added.size());
        assertThat(added).extracting(Message::id).doesNotHaveDuplicates();
        assertThat(term(added.get(100))).as("the term in the new group").isGreaterThan(term(added.get(99)));
    }

    @Test
    void aProposalOfSentMayFailAndMayTakeEffectLate() throws Exception {
        ConfigurableApplicationContext instance = start("Outbox");
        RaftNode<Object, String> node = node(instance);
        add(instance, 3);
        AtomicInteger proposals = new AtomicInteger();
        InvocationHandler unreliable =
                (proxy, method, arguments) -> !method.getName().equals("propose")
                        ? method.invoke(node, arguments)
                        : Mono.defer(() -> switch (proposals.incrementAndGet()) {
                            case 1 -> Mono.error(new RaftException.OutcomeUnknown("it takes effect later"));
                            case 3 -> // the first Sent arrives only now, when the second message is the oldest
                                node.propose(make("Outbox$Sent", added.get(0).id()))
                                        .then(Mono.error(new RaftException.Overloaded("no room", Duration.ZERO)));
                            case 4 ->
                                node.propose(arguments[0])
                                        .then(Mono.error(new RaftException.OutcomeUnknown("the answer is lost")));
                            default -> node.propose(arguments[0]);
                        });
        Object sender = make(
                "Sender",
                Proxy.newProxyInstance(shown, new Class<?>[] {RaftNode.class}, unreliable),
                instance.getBean(type("Outbox")),
                target.asOfThePage());
        ReflectionTestUtils.invokeMethod(sender, "start");
        awaitEmptyOutbox(instance);

        assertThat(target.received).extracting(Message::text).containsExactly("0", "0", "1", "1", "2");
        assertThat(target.arrivals()).isEqualTo(added);
    }

    @Test
    void theQueueIsBounded() {
        ConfigurableApplicationContext instance = start("Outbox");
        RaftNode<Object, String> node = node(instance);
        assertThatThrownBy(() ->
                        node.propose(make("Outbox$Add", "x".repeat(2_001))).block(Soon.LIMIT))
                .hasMessageContaining("at most 2,000 characters");
        add(instance, 1_000);
        assertThatThrownBy(() -> add(instance, 1)).hasMessageContaining("the outbox is full");

        node.propose(make("Outbox$Sent", added.get(0).id())).block(Soon.LIMIT);
        add(instance, 1);
        assertThat(added).hasSize(1_001);
    }

    /** It is slow, and removes no double, so that the test sees them. */
    private static final class Target {
        private final List<Message> received = new CopyOnWriteArrayList<>();
        private final AtomicInteger calls = new AtomicInteger();
        private volatile Set<Integer> failingCalls = Set.of();

        /** It takes the message with this number, and does not answer. So a stop meets a backlog, and a message that is under way. */
        private volatile int hangsAt = Integer.MAX_VALUE;

        Object asOfThePage() {
            return Proxy.newProxyInstance(
                    shown,
                    new Class<?>[] {type("Target")},
                    (proxy, method, arguments) -> method.getName().equals("send")
                            ? Mono.delay(Duration.ofMillis(10))
                                    .flatMap(tick -> take(new Message((String) arguments[0], (String) arguments[1])))
                            : method.invoke(this, arguments));
        }

        private Mono<Void> take(Message message) {
            if (failingCalls.contains(calls.incrementAndGet())) {
                return Mono.error(new IOException("the target is down"));
            }
            received.add(message);
            return arrivals().size() < hangsAt
                    ? Mono.empty()
                    : Flux.interval(Duration.ofMillis(10))
                            .takeUntil(tick -> arrivals().size() < hangsAt)
                            .then();
        }

        /** A text that came again with another id would be here twice. */
        List<Message> arrivals() {
            return received.stream().distinct().toList();
        }
    }

    @SuppressWarnings("unchecked")
    private ConfigurableApplicationContext start(String... beans) {
        ConfigurableApplicationContext instance = new SpringApplicationBuilder(
                        new DefaultResourceLoader(shown), Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(DataSource.class, () -> database);
                    context.registerBean((Class<Object>) type("Target"), target::asOfThePage);
                    Stream.of(beans).forEach(bean -> context.registerBean(type(bean)));
                })
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=outbox",
                        "--reactor-raft.listen=127.0.0.1:0",
                        "--reactor-raft.discovery.database=true",
                        "--spring.datasource.url=jdbc:h2:mem:");
        instances.add(instance);
        node(instance).ready().block(Soon.LIMIT);
        return instance;
    }

    /** Adds so many messages at once. The text of each is its number. */
    private void add(ConfigurableApplicationContext instance, int count) {
        List<String> ids = requireNonNull(node(instance)
                .proposeAll(Flux.range(added.size(), count).map(number -> make("Outbox$Add", number.toString())))
                .mapNotNull(Applied::result)
                .collectList()
                .block(Soon.LIMIT));
        ids.forEach(id -> added.add(new Message(id, Integer.toString(added.size()))));
    }

    private void awaitArrivals(int count) throws Exception {
        Soon.until(count + " messages", () -> target.arrivals().size() >= count);
    }

    private static void awaitEmptyOutbox(ConfigurableApplicationContext instance) {
        PureMachine<?, ?, ?> outbox = instance.getBean(PureMachine.class);
        node(instance).watch(outbox::state).filter(List.of()::equals).blockFirst(Soon.LIMIT);
    }

    private static long term(Message message) {
        return Long.parseLong(message.id().substring(0, message.id().indexOf('-')));
    }

    @SuppressWarnings("unchecked")
    private static RaftNode<Object, String> node(ConfigurableApplicationContext instance) {
        return instance.getBean(RaftNode.class);
    }

    private static Object make(String name, Object... arguments) {
        Constructor<?> constructor = type(name).getDeclaredConstructors()[0];
        return BeanUtils.instantiateClass(constructor, arguments);
    }

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName(name, shown);
    }
}
