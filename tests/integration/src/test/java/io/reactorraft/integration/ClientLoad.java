package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftVersion;
import io.reactorraft.client.Change;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.harness.Java;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A Java client of any build, in a process of its own. It holds a lock, writes one new key after another, and watches those keys. A failed
 * write or a lost lock ends the process.
 *
 * @param stop the file whose appearance ends the load
 */
record ClientLoad(String name, MemberProcesses members, ServerProcess process, Path stop) implements AutoCloseable {
    private static final String VERSION = "version ";
    private static final String WROTE = "wrote ";
    private static final String SAW = "saw ";

    static ClientLoad start(String name, String classPath, ServersForClients servers, Path directory) {
        Path stop = directory.resolve("stop-" + name);
        List<String> command = Java.quick()
                .with("-cp", classPath + File.pathSeparator + "target/test-classes")
                .command(Program.class.getName(), name, stop.toString());
        servers.members().ids().forEach(id -> command.add(servers.address(id)));
        return new ClientLoad(
                name, servers.members(), ServerProcess.run(directory.resolve("logs"), name, command), stop);
    }

    /** The version of the client's libraries. */
    String version() {
        return said(VERSION).get(0);
    }

    void awaitMore(int writes) {
        int before = said(WROTE).size();
        members.await("writes of the client " + name, () -> {
            assertThat(process.alive()).as(process::everything).isTrue();
            return said(WROTE).size() >= before + writes;
        });
    }

    /** The watch and every member have each write once, with the revision of its acknowledgement. */
    void stopAndAssertNothingIsLost() throws IOException {
        Files.createFile(stop);
        assertThat(process.awaitExit(SOON)).as(process::everything).isZero();
        List<String> acknowledged = said(WROTE);
        assertThat(said(SAW)).isNotEmpty().isEqualTo(acknowledged);
        for (String id : members.ids()) {
            List<String> held = new ArrayList<>();
            WritesOnce.revisionsOn(members, id, name + "/").forEach((key, revision) -> held.add(key + " " + revision));
            assertThat(held).as("on %s", id).containsExactlyInAnyOrderElementsOf(acknowledged);
        }
    }

    private List<String> said(String word) {
        return process.outLines().stream()
                .filter(line -> line.startsWith(word))
                .map(line -> line.substring(word.length()))
                .toList();
    }

    @Override
    public void close() {
        process.close();
    }

    /** It also runs on the classes of a release. The arguments are a name, the file that ends the load, and the servers' addresses. */
    static final class Program {
        private static final Duration PATIENCE = Duration.ofMinutes(2);
        private static final Duration PAUSE = Duration.ofMillis(50);

        private Program() {}

        public static void main(String[] arguments) {
            int code = 1;
            try {
                run(arguments[0], Path.of(arguments[1]), List.of(arguments).subList(2, arguments.length));
                code = 0;
            } catch (RuntimeException failed) {
                System.err.println(failed);
            }
            System.exit(code);
        }

        private static void run(String name, Path stop, List<String> addresses) {
            System.out.println(VERSION + RaftVersion.text());
            RaftClient client = RaftClient.builder(addresses)
                    .requestTimeout(PATIENCE)
                    .sessionTime(PATIENCE)
                    .build();
            Keys<String> keys = client.keys(Codec.utf8());
            Flux<Change<String>> changes = keys.watch(name + "/", 1).replay().autoConnect(0);
            AtomicInteger writes = new AtomicInteger();
            Mono<Long> write = Mono.defer(() -> {
                String key = name + "/" + writes.incrementAndGet();
                return keys.put(key, key).doOnNext(revision -> System.out.println(WROTE + key + " " + revision));
            });
            client.coordination()
                    .lock(name)
                    .hold(grant -> write.then(Mono.delay(PAUSE, Schedulers.boundedElastic()))
                            .repeat(() -> !Files.exists(stop))
                            .then())
                    .block();
            changes.take(writes.get())
                    .doOnNext(change -> System.out.println(SAW + change.key() + " " + change.revision()))
                    .blockLast(PATIENCE);
        }
    }
}
