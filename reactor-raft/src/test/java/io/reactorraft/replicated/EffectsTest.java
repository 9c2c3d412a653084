package io.reactorraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EffectsTest {
    private record Command(long stamp, long time, int version) {}

    /** One part is busy, and the other one leaves whole blocks empty. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void effectsAgreeWithAPlainListThroughCompactionsAndSnapshots(long seed) {
        Random random = new Random(seed);
        Map<String, TreeMap<Long, Command>> plain = Map.of("", new TreeMap<>(), "quiet", new TreeMap<>());
        Effects effects = new Effects(0);
        long first = 1;
        for (long index = 1; index < 40_000; index++) {
            String part = random.nextInt(5_000) == 0 ? "quiet" : "";
            if (random.nextInt(4) > 0) {
                Command command =
                        new Command(index, index + (random.nextInt(500) == 0 ? 99 : 0), (int) (index / 9_000));
                plain.getOrDefault(part, new TreeMap<>()).put(index, command);
                effects.applied(part, index, command.stamp, command.time, command.version);
            }
            if (random.nextInt(2_000) == 0) {
                first += random.nextLong(index - first + 1);
                effects.forgetBefore(first);
                effects = Effects.of(effects.capture());
            }
            if (random.nextInt(20) == 0) {
                for (Map.Entry<String, TreeMap<Long, Command>> each : plain.entrySet()) {
                    compare(effects, each.getKey(), each.getValue(), random.nextLong(index + 1), first);
                }
            }
        }
    }

    private static void compare(
            Effects effects, String part, NavigableMap<Long, Command> plain, long after, long first) {
        Map.Entry<Long, Command> expected = plain.higherEntry(after);
        long next = effects.next(part, after);
        if (expected == null) {
            assertThat(next).isEqualTo(Effects.NONE);
        } else if (expected.getKey() < first) {
            assertThat(next).isLessThan(first);
        } else {
            assertThat(next).isEqualTo(expected.getKey());
            Effects.Effect effect = effects.from(part, next, next).get(0);
            Command command = expected.getValue();
            assertThat(new Command(command.stamp, Math.max(command.stamp, effect.leastTimeMillis()), effect.version()))
                    .isEqualTo(command);
        }
    }

    @Test
    void effectsTakeAboutOneBitForEachEntryOfTheLog() {
        Effects effects = new Effects(0);
        for (long index = 1; index <= 1_000_000; index += 2) {
            effects.applied("", index, index, index, 1);
        }
        effects.forgetBefore(920_000);

        assertThat(effects.capture().getSerializedSize()).isBetween(10_000, 11_500);
    }

    @Test
    void aSkipThatIsForgottenMakesItsEntriesUnknown() {
        Effects effects = new Effects(0);
        for (long skip = 1; skip <= RuntimeState.MAX_PASSED_OVER + 1; skip++) {
            effects.passedOver(10 * skip);
            effects.skipped(10 * skip, 10 * skip + 2);
        }

        assertThat(List.of(19L, 20L, 21L, 22L)).map(effects::undoneAt).containsExactly(0L, 20L, 20L, 0L);
        assertThat(effects.from("", effects.next("", 11), 99)).isEmpty();
        assertThat(effects.next("", 11)).isNotEqualTo(Effects.NONE);
        assertThat(effects.next("", 12)).isEqualTo(Effects.NONE);
    }

    @Test
    void outcomesWaitForTheirCheckUpToALimit() {
        Effects waiting = new Effects(0);
        waiting.checkedUpTo(0);
        waiting.applied("", 5, 0, 0, 1);
        waiting.applied("part", 4_100, 0, 0, 1);

        waiting.forgetBefore(Effects.MAX_KEPT_FOR_CHECKS);
        assertThat(waiting.accepted(2, 5_000, 10_000).bits().stream()).containsExactly(2, 4_097);

        waiting.forgetBefore(Effects.MAX_KEPT_FOR_CHECKS + 4_096);
        Effects.Accepted rest = waiting.accepted(2, 5_000, 10_000);
        assertThat(rest.after()).isEqualTo(5);
        assertThat(rest.bits().stream()).containsExactly(4_094);
    }
}
