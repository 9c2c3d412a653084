package io.reactorraft.integration;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.fixtures.ManyGroups;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that share real sockets and a real log, each with a fate of its own. */
@Tag("campaign")
class ManyRealGroupsTest {

    @Test
    void tenGroupsDoNotDisturbEachOther(@TempDir Path directory) {
        run(directory, 10);
    }

    @Test
    @FullCampaign
    void fiftyGroupsDoNotDisturbEachOther(@TempDir Path directory) {
        run(directory, 50);
    }

    private static void run(Path directory, int count) {
        Real real = new Real(directory, count);
        try {
            real.run();
        } finally {
            real.places.values().forEach(Real.Place::close);
        }
    }

    private static final class Real extends ManyGroups {
        private static final List<String> PROCESSES = List.of("n1", "n2", "n3", "n4");

        /** A machine that does other things as well is to cost no group its leader. */
        private static final RaftConfig PATIENT =
                RaftConfig.defaults().withTimeouts(Duration.ofMillis(500), Duration.ofSeconds(3));

        private static final List<Integer> PORTS = FreePorts.find(PROCESSES.size());

        private final Path directory;
        private final Map<String, Place> places = new HashMap<>();

        /** What all groups of a process share. */
        private record Place(RSocketTransport transport, ChronicleLogStore log) {
            static Place open() {
                return new Place(
                        new RSocketTransport(RSocketTransportConfig.defaults()),
                        new ChronicleLogStore(WalConfig.defaults().withSegmentBytes(8 << 20)));
            }

            void close() {
                transport.close().block(RealNodes.SOON);
                log.close().block(RealNodes.SOON);
            }
        }

        Real(Path directory, int count) {
            super(1, count, PROCESSES);
            this.directory = directory;
            PROCESSES.forEach(process -> places.put(process, Place.open()));
        }

        @Override
        protected RaftNode<String, Long> node(Start start, StateMachine<String, Long> machine) {
            Place place = Objects.requireNonNull(places.get(start.process()));
            RaftNodeBuilder<String, Long> node = RaftNode.builder(start.process(), machine)
                    .groupId(start.groupId())
                    .dataDir(directory.resolve(start.process()))
                    .transport(place.transport())
                    .logStore(place.log())
                    .config(PATIENT);
            Long forcedAt = start.forcedAt();
            if (forcedAt != null) {
                node = node.forceNewCluster(start.process(), forcedAt, report -> {});
            }
            return start.seeds().isEmpty()
                    ? node.members(start.members()).build()
                    : node.address(address(start.process()))
                            .join(start.seeds().toArray(String[]::new))
                            .build();
        }

        @Override
        protected String address(String process) {
            return "127.0.0.1:" + PORTS.get(PROCESSES.indexOf(process));
        }

        @Override
        protected void await(String what, BooleanSupplier condition) {
            RealNodes.await(what, condition);
        }

        @Override
        protected void restart(String process) {
            Objects.requireNonNull(places.put(process, Place.open())).close();
        }

        @Override
        protected boolean keepsTerms() {
            return false; // a busy machine may cost a leader its office
        }
    }
}
