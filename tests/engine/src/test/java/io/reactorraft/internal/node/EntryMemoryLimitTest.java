package io.reactorraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.MemoryLog;
import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.core.Write;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.Searches;
import io.reactorraft.internal.context.SharedBudget;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.sleep.HostHeartbeat;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A follower on a host keeps what its leader sends within the host's budget, however slow its disk is. */
class EntryMemoryLimitTest {
    private static final int ENTRY_BYTES = 1_000;

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final MemoryLog log = new MemoryLog(time, "n1");
    private final RawNode core = new RawNode(
            CoreConfig.builder("n1").build(),
            log,
            HardState.getDefaultInstance(),
            ConfState.newBuilder().addVoters("n1").addVoters("n2").build(),
            0);
    private final RunLoop loop = new RunLoop(time.createWorker(), () -> 0);
    private final SharedBudget budget = new SharedBudget(7 * ENTRY_BYTES);
    private final EntryMemoryLimit memory = new EntryMemoryLimit(
            new HostShare(
                    budget.account(),
                    budget.account(),
                    budget.account(),
                    budget.account(),
                    () -> ENTRY_BYTES,
                    new Searches(),
                    new FreeSpaceLimits(),
                    new HostHeartbeat(List.of(), Schedulers.immediate(), () -> 0, 0)),
            loop);
    private final List<Ready> readies = new ArrayList<>();

    @BeforeEach
    void receiveAllThatFits() {
        loop.begin(core, memory);
        loop.readies().subscribe(readies::add);
        LongStream.rangeClosed(1, 3)
                .forEach(index -> assertThat(memory.receive(append(index))).isTrue());
    }

    @Test
    void anAppendIsDroppedUntilEarlierEntriesAreDurable() {
        assertThat(memory.receive(append(4))).isFalse();
        assertThat(memory.receive(heartbeat())).isTrue();

        writeAll();

        assertThat(memory.receive(append(4))).isTrue();
        assertThat(core.lastIndex()).isEqualTo(4);
    }

    @Test
    void theStateMachineIsHandedNoMoreThanItsShare() {
        writeAll();
        memory.receive(heartbeat().toBuilder().setCommit(3).build());

        assertThat(core.commitIndex()).isEqualTo(3);
        assertThat(readies.stream().map(Ready::committed).filter(Objects::nonNull))
                .singleElement()
                .satisfies(batch -> assertThat(batch.entries()).hasSize(1));
    }

    private void writeAll() {
        for (Ready ready : List.copyOf(readies)) {
            Write write = ready.write();
            if (write != null) {
                Mono<Void> append =
                        log.append("default", HardState.newBuilder().setTerm(1).build(), write.entries());
                StepVerifier.create(append)
                        .then(() -> time.advanceTimeBy(Duration.ofSeconds(1)))
                        .expectComplete()
                        .verify(Duration.ofMinutes(1));
                loop.post(own -> own.written(write.number()));
            }
        }
    }

    private static Message heartbeat() {
        return Message.newBuilder()
                .setType(MessageType.MSG_HEARTBEAT)
                .setFrom("n2")
                .setTo("n1")
                .setTerm(1)
                .build();
    }

    private static Message append(long index) {
        return heartbeat().toBuilder()
                .setType(MessageType.MSG_APPEND)
                .setIndex(index - 1)
                .setLogTerm(index == 1 ? 0 : 1)
                .addEntries(Entry.newBuilder()
                        .setIndex(index)
                        .setTerm(1)
                        .setData(ByteString.copyFrom(new byte[ENTRY_BYTES])))
                .build();
    }
}
