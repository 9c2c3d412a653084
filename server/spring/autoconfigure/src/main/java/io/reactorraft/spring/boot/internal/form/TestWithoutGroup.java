package io.reactorraft.spring.boot.internal.form;

import io.reactorraft.RaftNode;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Mono;

/**
 * Runs a test context standalone if its properties lead to no group: they choose no form, or they name the production
 * service. Only the context of a test has this object.
 */
public final class TestWithoutGroup {
    private static final String NAME = "raftTestWithoutGroup";
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

    /** A test with one of these properties has chosen its group. */
    private static final List<String> CHOICES = List.of("reactor-raft.standalone", "reactor-raft.id");

    /** Decided once, since all conditions have to agree. */
    private @Nullable Boolean isAlone;

    private TestWithoutGroup() {}

    public static void addTo(SingletonBeanRegistry beans) {
        beans.registerSingleton(NAME, new TestWithoutGroup());
    }

    /** Whether Spring's test framework has made the context of these beans. */
    public static boolean isTest(SingletonBeanRegistry beans) {
        return beans.containsSingleton(NAME);
    }

    /** Whether these are the beans of a test that has a group of its own in the database. */
    public static boolean hasOwnRecords(SingletonBeanRegistry beans, Environment environment) {
        return isTest(beans)
                && Form.hasDatabase(environment)
                && !Exclusions.isSet(environment, Form.STANDALONE_PROPERTY);
    }

    /**
     * Returns whether these beans belong to a test that has to run standalone. The first call may resolve a DNS name.
     */
    static boolean isIn(ListableBeanFactory beans, Environment environment) {
        return beans instanceof SingletonBeanRegistry singletons
                && singletons.getSingleton(NAME) instanceof TestWithoutGroup test
                && test.isAlone(beans, environment);
    }

    private synchronized boolean isAlone(ListableBeanFactory beans, Environment environment) {
        if (isAlone == null) {
            String name = Binder.get(environment)
                    .bind("reactor-raft.discovery.name", String.class)
                    .orElse("")
                    .strip();
            isAlone = Stream.concat(CHOICES.stream(), Exclusions.OF_FIXED_MEMBERS.stream())
                            .noneMatch(property -> Exclusions.isSet(environment, property))
                    && !hasOwnNode(beans)
                    && (name.isEmpty() || !listsThisMachine(name));
        }
        return isAlone;
    }

    /** The starter's node is defined later, unless the beans were generated ahead of time. */
    private static boolean hasOwnNode(ListableBeanFactory beans) {
        return !AotDetector.useGeneratedArtifacts()
                && beans.getBeanNamesForType(RaftNode.class, true, false).length > 0;
    }

    private static boolean listsThisMachine(String name) {
        return Mono.fromCallable(() -> isAnyLocal(InetAddress.getAllByName(name)))
                .onErrorReturn(IOException.class, false)
                .subscribeOn(RaftSchedulers.blocking())
                .timeout(LOOKUP_TIMEOUT, Mono.empty())
                .blockOptional()
                .orElse(false);
    }

    private static boolean isAnyLocal(InetAddress[] addresses) throws IOException {
        for (InetAddress address : addresses) {
            if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                return true;
            }
        }
        return false;
    }
}
