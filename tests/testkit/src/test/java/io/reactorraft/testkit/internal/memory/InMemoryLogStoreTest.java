package io.reactorraft.testkit.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.FullDiskContract;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

@DisplayName("The log store in memory")
class InMemoryLogStoreTest extends FullDiskContract {
    private final InMemoryDisk disk = new InMemoryDisk();

    @Override
    protected LogStore store() {
        return new InMemoryLogStore(disk);
    }

    @Override
    protected long fill(LogStore store) {
        append(store, entries(1, 3, 1));
        disk.fill();
        return 3;
    }

    @Override
    protected void makeRoom(LogStore store) {
        disk.makeRoom();
    }

    @Test
    void whileSyncsAreHeldNothingIsShownOrAnswered() {
        LogStore store = open();
        disk.hold();

        Mono<Void> first = store.append(GROUP, HardState.getDefaultInstance(), entries(1, 2, 1));
        Mono<Void> second = store.append(GROUP, HardState.getDefaultInstance(), entries(3, 3, 1));
        first.subscribe();
        second.subscribe();

        assertThat(store.view(GROUP).lastIndex()).isZero();
        StepVerifier.create(first.and(second))
                .then(disk::release)
                .expectComplete()
                .verify(SOON);
        assertLog(store, entries(1, 3, 1));
    }

    @Test
    void aLossOfPowerTakesWhatWasNotSynced() {
        LogStore store = open();
        store.append(GROUP, hardState(2, "n1", 0), entries(1, 2, 2)).block(SOON);
        store.append(GROUP, hardState(2, "n1", 2), List.of()).block(SOON);
        disk.hold();
        Mono<Void> lost = store.append(GROUP, hardState(3, "n2", 2), entries(3, 3, 3));
        lost.subscribe();

        disk.losePower();

        assertThatThrownBy(() -> append(store, entries(3, 3, 2))).isInstanceOf(IllegalStateException.class);
        LogStore again = open();
        assertThat(again.hardState(GROUP)).isEqualTo(hardState(2, "n1", 0));
        assertLog(again, entries(1, 2, 2));
        StepVerifier.create(lost).expectSubscription().thenCancel().verify(SOON);
    }

    @Test
    void aLossOfPowerTakesNoCommitIndexThatPassedAChangeOfTheConfiguration() {
        LogStore store = open();
        Entry change = entries(3, 3, 2).get(0).toBuilder()
                .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                .build();
        store.append(GROUP, hardState(2, "n1", 2), entries(1, 2, 2)).block(SOON);
        store.append(GROUP, hardState(2, "n1", 2), List.of(change)).block(SOON);
        store.append(GROUP, hardState(2, "n1", 3), List.of()).block(SOON);

        disk.losePower();

        assertThat(open().hardState(GROUP).getCommit()).isEqualTo(3);
    }

    @Test
    void directoriesOfTwoDisksHaveDifferentIds() {
        Path path = Path.of("data");
        assertThat(disk.take(path, this, "cluster", "n1").dataId())
                .isNotEqualTo(
                        new InMemoryDisk().take(path, this, "cluster", "n1").dataId());
    }
}
