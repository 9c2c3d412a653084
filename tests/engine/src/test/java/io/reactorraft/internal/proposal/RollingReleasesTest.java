package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposable;

/** Members are upgraded and rolled back at random under load, with new commands among the old ones. Nobody halts. */
@Tag("slow")
class RollingReleasesTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", 3));
    }

    /** Two members roll, and an old one stays. New commands come at all times, also while a member is down. */
    @ParameterizedTest
    @MethodSource("seeds")
    void withVersionedCommands(long seed) {
        new Run(seed, true).run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void withDescribedCodecsAlone(long seed) {
        new Run(seed, false).run();
    }

    private static final class Run {
        private final Rollout group;
        private final Random dice;
        private final boolean isVersioned;
        private final List<String> acknowledged = new ArrayList<>();
        private final List<String> refused = new ArrayList<>();
        private int proposed;

        Run(long seed, boolean isVersioned) {
            this.group = new Rollout(seed, 3);
            this.dice = new Random(seed);
            this.isVersioned = isVersioned;
        }

        private Seats release(int number) {
            return isVersioned ? new Seats.Versioned(number) : new Seats(number);
        }

        void run() {
            group.started(() -> release(1));
            Disposable load = group.time.schedulePeriodically(this::propose, 0, 13, TimeUnit.MILLISECONDS);
            String staysOld = ALL.get(dice.nextInt(3));
            List<String> rolling =
                    ALL.stream().filter(id -> !id.equals(staysOld)).toList();
            for (int step = 0; step < 6; step++) {
                roll(rolling.get(dice.nextInt(2)), step == 0 ? 2 : 1 + dice.nextInt(2));
            }
            rolling.forEach(id -> roll(id, 2));
            group.stop(staysOld); // the only old member is down
            group.pass(Duration.ofSeconds(3));
            group.await(group.start(staysOld, release(1), Map.of()).ready());
            assertThat(acknowledged).noneMatch(command -> command.startsWith("refund") || command.contains("note"));
            roll(staysOld, 2);
            group.pass(Duration.ofSeconds(2));
            load.dispose();
            group.pass(Duration.ofSeconds(12));

            List<String> applied = group.machine("n1").commands;
            group.assertAllHave(applied);
            Set<String> distinct = Set.copyOf(applied);
            assertThat(distinct).hasSameSizeAs(applied);
            assertThat(acknowledged).allMatch(distinct::contains);
            assertThat(refused).noneMatch(distinct::contains);
            assertThat(acknowledged).anyMatch(command -> command.startsWith("refund"));
            assertThat(refused).anyMatch(command -> command.startsWith("refund"));
        }

        private void roll(String id, int release) {
            group.stop(id);
            group.pass(Duration.ofMillis(dice.nextInt(500)));
            assertThat(group.await(group.start(id, release(release), Map.of()).ready())
                            .failed())
                    .isFalse();
            group.pass(Duration.ofMillis(dice.nextInt(1_500)));
            if (dice.nextInt(3) == 0) {
                group.await(group.node(id).snapshot());
            }
        }

        private void propose() {
            String id = ALL.get(dice.nextInt(3));
            List<String> kinds = List.of("buy", "buy", "refund", "buy note=x");
            String command = kinds.get(dice.nextInt(group.machine(id).release == 1 ? 2 : 4)) + " seat=" + proposed++;
            group.node(id).propose(command).subscribe(applied -> acknowledged.add(command), failure -> {
                if (!(failure instanceof RaftException.OutcomeUnknown)) {
                    refused.add(command);
                }
            });
        }
    }
}
