package io.reactorraft.internal.check;

import static io.reactorraft.Alarm.Kind.STATE_DIFFERS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StateHashesTest {
    private static final int INTERVAL = (int) StateHashes.INTERVAL.toSeconds();

    private final Boxes group = new Boxes(3);

    @Test
    void aDifferentStateRaisesAnAlarmUntilItIsEqualAgain() {
        group.startAll(Box.Hashed::new);
        String damaged = group.followers().get(0);
        group.write(1);
        group.pass(5);
        group.box(damaged).sum += 10;

        group.write(1);
        group.pass(INTERVAL + 5);

        assertThat(group.alarms(damaged)).containsExactly(STATE_DIFFERS);
        assertThat(group.message(damaged, STATE_DIFFERS))
                .contains("is 12 on this member, and was 2 on the leader " + group.leader());
        assertThat(group.alarms(group.followers().get(1))).isEmpty();

        group.box(damaged).sum -= 10;
        group.write(1);
        group.pass(INTERVAL + 5);

        assertThat(group.alarms(damaged)).isEmpty();
    }

    @Test
    void anIdleGroupHashesOnceAndThenWritesNothing() {
        group.startAll(Box.Hashed::new);
        group.write(1);
        group.pass(5);
        long index = group.lastIndex();

        group.pass(5 * INTERVAL);

        assertThat(group.lastIndex()).isEqualTo(index);
        assertThat(group.ids).allSatisfy(id -> assertThat(hashes(id)).isEqualTo(1));
    }

    @Test
    @Tag("slow")
    void aReplayHashesOnlyAtItsBeginningAndNearItsEnd() {
        group.startAll(Box.Hashed::new);
        for (int minute = 0; minute < 12; minute++) {
            group.write(1);
            group.pass(INTERVAL + 5);
        }
        String restarted = group.followers().get(0);
        assertThat(hashes(restarted)).isEqualTo(12);
        Box.Hashed wrong = new Box.Hashed() {
            @Override
            public long stateHash(int version) {
                return super.stateHash(version) == 12 ? -1 : sum;
            }
        };

        group.restart(restarted, wrong);

        assertThat(wrong.hashes).isLessThan((int) StateHashes.NEAR_THE_END);
        assertThat(group.alarms(restarted)).containsExactly(STATE_DIFFERS);
    }

    @Test
    void aMemberWhoseHashFailsOrIsMissingRaisesNothing() {
        group.start("n1", new Box.Hashed());
        group.start("n2", new Box(4));
        group.start("n3", new Box.Hashed() {
            @Override
            public long stateHash(int version) {
                throw new IllegalStateException("no hash");
            }
        });
        group.pass(4);

        for (String id : group.ids) {
            group.await(group.node(id).transferLeadership(id));
            group.write(1);
            group.pass(INTERVAL + 5);
        }

        assertThat(group.ids).allSatisfy(id -> assertThat(group.alarms(id)).isEmpty());
    }

    @Test
    void theIntervalGrowsWithTheTimeOfAHashUpToAnHour() {
        assertThat(StateHashes.intervalAfter(Duration.ofMillis(100))).isEqualTo(Duration.ofMinutes(1));
        assertThat(StateHashes.intervalAfter(Duration.ofSeconds(3))).isEqualTo(Duration.ofMinutes(5));
        assertThat(StateHashes.intervalAfter(Duration.ofDays(1))).isEqualTo(Duration.ofHours(1));
    }

    private int hashes(String id) {
        return ((Box.Hashed) group.box(id)).hashes;
    }
}
