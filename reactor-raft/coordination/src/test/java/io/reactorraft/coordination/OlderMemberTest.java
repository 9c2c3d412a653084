package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** What release 0.8 could not hold or read waits until no member runs it. */
class OlderMemberTest {

    private static final UUID LOW = new UUID(1, 1);
    private static final UUID HIGH = new UUID(-1, 1);

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final List<Throwable> failures = new ArrayList<>();

    private <T> @Nullable T await(Mono<T> request) {
        CompletableFuture<T> answer = request.toFuture();
        VirtualMember.pass(world, 5);
        assertThat(failures).isEmpty();
        assertThat(answer).isDone();
        return answer.join();
    }

    @ParameterizedTest
    @ValueSource(ints = {Rules.SIXTH_VERSION, Rules.SEVENTH_VERSION})
    void theQuotaAndTheOrderOfUuidsFollowTheOldestMember(int oldest) {
        List<VirtualMember> members =
                VirtualMember.three(world, failures::add, id -> id.equals("n3") ? oldest : Rules.LATEST_VERSION);
        VirtualMember first = members.getFirst();
        Table<UUID, Long> users = first.tables.table("users", UUID.class, Long.class);
        await(first.node.ready());
        await(first.tables.verify().then(users.put(LOW, 1L)).then(users.put(HIGH, 2L)));

        boolean isMixed = oldest == Rules.SIXTH_VERSION;
        long least = 64 << 20;
        assertThat(await(first.tables.admin().status().map(TablesStatus::quotaBytes)))
                .isEqualTo(
                        isMixed ? least : Math.max(least, Runtime.getRuntime().maxMemory() / 4));
        assertThat(await(users.first(1).single())).isEqualTo(isMixed ? new Row<>(HIGH, 2L) : new Row<>(LOW, 1L));
        assertThat(first.node.status().parts().getFirst().version()).isEqualTo(oldest);
    }
}
