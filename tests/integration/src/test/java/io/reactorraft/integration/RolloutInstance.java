package io.reactorraft.integration;

import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * An application with a discovery, in a process of its own. It also runs on the classes of a release, so it uses only their public types.
 * Its arguments are its address, the file with the list of all addresses, and its own folder.
 *
 * <p>It prints {@code group ID} for each group that it joins, and {@code wrote KEY} for each acknowledged write to a shared map. Files in
 * its folder are orders:
 *
 * <pre>
 *   lead   take leadership over, and print "leads"
 *   try    try a transaction, a time to live and a registration, and print "tried OUTCOME" for each
 *   quiet  stop writing, and print "quiet"
 *   stop   after "quiet": print "holds KEY" for each key in this file that the map holds, and leave the group in order
 * </pre>
 */
final class RolloutInstance {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int READS_AT_A_TIME = 32;

    /** The test ends the process if that takes too long. */
    private static final Retry AGAIN = Retry.fixedDelay(Long.MAX_VALUE, PAUSE).filter(RaftException.class::isInstance);

    private RolloutInstance() {}

    public static void main(String[] args) throws IOException {
        String address = args[0];
        Path folder = Path.of(args[2]);
        Discovery list = () -> Mono.fromCallable(() -> Set.copyOf(Files.readAllLines(Path.of(args[1]))))
                .subscribeOn(Schedulers.boundedElastic());
        RaftNode<?, ?> node = RaftNode.builder(list)
                .part("coordination", Coordination.state())
                .clusterId("rollout")
                .stateMayBeLost()
                .listen(address)
                .settle(Duration.ofSeconds(2))
                .dataDir(folder.resolve("data"))
                .build();
        SharedMap<String> map = Coordination.of(node).map("load", Codec.utf8());
        node.selfManaged()
                .orElseThrow()
                .groups()
                .subscribe(group -> say("group " + group.id()), Throwable::printStackTrace);
        node.start().then(node.ready()).block();
        appearanceOf(folder.resolve("lead"))
                .then(Mono.defer(() -> node.transferLeadership(node.id())).retryWhen(AGAIN))
                .subscribe(leadership -> say("leads"), Throwable::printStackTrace);

        for (int i = 0; !Files.exists(folder.resolve("quiet")); i++) {
            String key = address + "/" + i;
            map.put(key, key).retryWhen(AGAIN).delaySubscription(PAUSE).block();
            say("wrote " + key);
            if (Files.deleteIfExists(folder.resolve("try"))) {
                tryNewRequests(map);
            }
        }
        say("quiet");

        appearanceOf(folder.resolve("stop")).block();
        Flux.fromIterable(Files.readAllLines(folder.resolve("stop")))
                .flatMap(
                        key -> map.get(key)
                                .retryWhen(AGAIN)
                                .filter(entry -> entry.value().equals(key)),
                        READS_AT_A_TIME)
                .toIterable()
                .forEach(entry -> say("holds " + entry.value()));
        node.prepareToStop().then(node.stop()).block();
        System.exit(0);
    }

    private static void tryNewRequests(SharedMap<String> map) {
        List<Mono<?>> requests = List.of(
                map.transaction().put("a", "v").put("b", "v").commit(),
                map.put("c", "v", Duration.ofHours(1)),
                map.register("d", "v").next());
        Flux.fromIterable(requests)
                .flatMap(request -> request.map(result -> "with success")
                        .onErrorResume(RaftException.Rejected.class, refusal -> Mono.just(refusal.toString()))
                        .retryWhen(AGAIN))
                .toIterable()
                .forEach(outcome -> say("tried " + outcome));
    }

    /** The full stop tells the reader that the line is complete. */
    private static void say(String words) {
        System.out.println(words + ".");
    }

    private static Mono<Void> appearanceOf(Path file) {
        return Mono.delay(PAUSE, Schedulers.boundedElastic())
                .repeat(() -> !Files.exists(file))
                .then();
    }
}
