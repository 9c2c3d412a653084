package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import io.reactorraft.harness.Namespaces;
import io.reactorraft.launcher.Serve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers are killed and partitioned under a {@link Bank}, which has the checks. {@code transfers.seed} picks another run. */
@Tag("campaign")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class TransfersTest {
    private static final long SEED = Long.getLong("transfers.seed", 1);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final String BANK = "bank";

    /** A sample has the first two. */
    private enum Fault {
        ISOLATE_LEADER,
        KILL_LEADER,
        LOSE_ANSWERS,
        ISOLATE_ANY,
        KILL_ALL
    }

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);
    private final Map<String, ServerProcess> processes = new HashMap<>();
    private final Namespaces network =
            new Namespaces(Map.of("n1", "10.78.0.1", "n2", "10.78.0.2", "n3", "10.78.0.3", BANK, "10.78.0.4"));

    @AfterEach
    void end() {
        try (network) {
            processes.values().forEach(ServerProcess::close);
        }
    }

    @Test
    void everyRevisionAndEveryCommitHasTheSameSum() throws IOException {
        Path stop = directory.resolve("stop");
        start(IDS);
        String addresses = IDS.stream().map(id -> network.address(id) + ":9001").collect(Collectors.joining(","));
        run(BANK, Java.quick().running(Bank.class, addresses, Long.toString(SEED), stop.toString()));
        awaitTransfers();
        int faults = Campaigns.share(20, 2);
        for (int i = 0; i < faults; i++) {
            inflict(Fault.values()[i % Fault.values().length]);
            awaitTransfers();
        }
        Files.createFile(stop);

        assertThat(process(BANK).awaitExit(SOON))
                .as("seed %d: %s", SEED, process(BANK).everything())
                .isZero();
        assertThat(said("audited")).hasSize(1);
        System.out.println(
                "Seed " + SEED + ", " + faults + " faults: " + said("audited").get(0));
    }

    private void inflict(Fault fault) {
        List<String> leaders = said("leader ");
        String leader = leaders.get(leaders.size() - 1).substring("leader ".length());
        switch (fault) {
            case ISOLATE_LEADER -> isolate(leader);
            case ISOLATE_ANY -> isolate(IDS.get(random.nextInt(IDS.size())));
            case KILL_LEADER -> {
                kill(leader);
                awaitTransfers();
                start(List.of(leader));
            }
            case LOSE_ANSWERS -> {
                network.cut(leader, BANK);
                awaitTransfers();
                network.mend(leader, BANK);
            }
            case KILL_ALL -> {
                IDS.forEach(this::kill);
                start(IDS);
            }
        }
    }

    /** The bank still reaches the member. */
    private void isolate(String id) {
        List<String> others = IDS.stream().filter(other -> !other.equals(id)).toList();
        for (String other : others) {
            network.cut(other, id);
            network.cut(id, other);
        }
        awaitTransfers();
        for (String other : others) {
            network.mend(other, id);
            network.mend(id, other);
        }
    }

    private void awaitTransfers() {
        int goal = said("transferred").size() + random.nextInt(15, 40);
        TooSlow.await("transfers with seed " + SEED, SOON, processes.values(), () -> {
            processes
                    .values()
                    .forEach(process -> assertThat(process.alive())
                            .as(() -> "seed " + SEED + ": " + process.everything())
                            .isTrue());
            return said("transferred").size() >= goal;
        });
    }

    private List<String> said(String beginning) {
        return process(BANK).outLines().stream()
                .filter(line -> line.startsWith(beginning))
                .toList();
    }

    private void start(List<String> ids) {
        String cluster =
                IDS.stream().map(id -> id + "=" + network.address(id) + ":7001").collect(Collectors.joining(","));
        for (String id : ids) {
            String host = network.address(id);
            List<String> flags = List.of(
                    "--initial-cluster=" + cluster,
                    "--rsocket-listen=" + host + ":9001",
                    "--insecure",
                    "--snapshot-entries=100");
            run(
                    id,
                    new Serve("transfers", id, directory.resolve(id), host + ":7001", host + ":8001")
                            .command(QuickStart.jar(), flags));
        }
        ids.forEach(id -> process(id).awaitOut(line -> line.startsWith("ready id="), SOON));
    }

    private void kill(String id) {
        process(id).kill();
        processes.remove(id);
    }

    private void run(String name, List<String> command) {
        processes.put(name, ServerProcess.run(directory.resolve("logs"), name, network.in(name, command)));
    }

    private ServerProcess process(String name) {
        return requireNonNull(processes.get(name));
    }
}
