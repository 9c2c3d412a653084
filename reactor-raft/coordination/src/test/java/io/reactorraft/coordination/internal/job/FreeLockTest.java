package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.CoordinationAdmin.Party;
import io.reactorraft.coordination.CoordinationAdmin.SessionStatus;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** An operator sees who holds a lock, and frees it, in virtual time. */
class FreeLockTest {
    private static final Duration SESSION_TIME = Duration.ofSeconds(15);

    private final JobWorld world =
            new JobWorld(new SplittableRandom(1), CoordinationState::apply, ModelGroup.BEGIN, SESSION_TIME);
    private final JobInstance holder = world.start("holder", Duration.ZERO);
    private final JobInstance waiter = world.start("waiter", Duration.ZERO);
    private final CoordinationAdmin admin =
            world.start("operator", Duration.ZERO).coordination().admin();
    private final List<String> steps = new ArrayList<>();

    @BeforeEach
    void holdAndWait() {
        world.group().calmDown();
        hold(holder);
        world.pass(Duration.ofSeconds(3));
        hold(waiter);
        world.pass(Duration.ofSeconds(3));
    }

    @Test
    void theHolderEndsItsWorkAtItsNextHeartbeatAndThenTheWaiterBegins() {
        assertThat(world.await(admin.locks()).items()).singleElement().satisfies(lock -> {
            assertThat(lock.holder().instance()).isEqualTo("holder");
            assertThat(lock.waiting()).extracting(Party::instance).containsExactly("waiter");
        });
        assertThat(world.await(admin.freeLock("other"))).isFalse();
        assertThat(world.await(admin.freeLock("stock"))).isTrue();
        assertThat(world.await(admin.sessions()).items())
                .filteredOn(SessionStatus::revoked)
                .extracting(SessionStatus::instance)
                .containsExactly("holder");
        world.pass(SESSION_TIME.dividedBy(3));

        assertThat(steps).containsExactly("holder begins", "holder is cancelled", "waiter begins");
    }

    @Test
    void aHolderThatHearsNothingKeepsTheLockUntilItsTrustHasRunOut() {
        holder.member().cut(true);
        world.pass(Duration.ofSeconds(1));
        assertThat(world.await(admin.freeLock("stock"))).isTrue();
        world.pass(SESSION_TIME.dividedBy(3));
        assertThat(steps).containsExactly("holder begins");
        world.pass(SESSION_TIME);

        assertThat(steps).containsExactly("holder begins", "holder is cancelled", "waiter begins");
    }

    private void hold(JobInstance instance) {
        instance.coordination()
                .lock("stock")
                .hold(grant -> Mono.never()
                        .doFirst(() -> steps.add(instance.id() + " begins"))
                        .doOnCancel(() -> steps.add(instance.id() + " is cancelled")))
                .onErrorComplete()
                .subscribe();
    }
}
