package io.reactorraft.internal.groupstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SharedCertificate;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

class StoredCertificateTest {

    private static final String GROUP = "orders/default";
    private static final Duration SOON = Duration.ofMinutes(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final GroupStore store = new InMemoryGroupStore();
    private int created;

    private final class Member implements SharedCertificate {
        final StoredCertificate stored;
        final Duration timeToCreate;
        ByteString certificate = ByteString.EMPTY;

        Member(Duration timeToCreate) {
            this.timeToCreate = timeToCreate;
            NodeThreads threads =
                    new NodeThreads(time, time, time, time, Disposables.never(), () -> Instant.EPOCH, () -> 0, 1);
            StoreContext context = new StoreContext(
                    "default",
                    RaftConfig.defaults(),
                    Machines.of(NodeFactory.noStateMachine()),
                    threads,
                    new SerialQueue(time, Assertions::fail),
                    RaftMetrics.NONE);
            stored = new StoredCertificate(new StoreCalls(context, store, GROUP));
        }

        @Override
        public Mono<ByteString> create() {
            return Mono.delay(timeToCreate, time).map(_ -> ByteString.copyFromUtf8("certificate " + ++created));
        }

        @Override
        public void use(ByteString certificate) {
            this.certificate = certificate;
        }
    }

    private Member start(Duration timeToCreate) {
        Member member = new Member(timeToCreate);
        member.stored.refresh(member).subscribe(null, Assertions::fail, () -> member.stored.follow(member));
        time.advanceTime();
        return member;
    }

    private void write(String name, ByteBuffer value) {
        store.remove(GROUP, name)
                .then(store.replace(GROUP, name, GroupStore.ABSENT, new GroupStore.Versioned(1, value)))
                .block(SOON);
    }

    @Test
    void theSlowerOfTwoInstancesUsesTheCertificateOfTheFaster() {
        Member slow = start(Duration.ofMillis(200));
        Member fast = start(Duration.ofMillis(100));
        time.advanceTimeBy(Duration.ofMillis(200));

        assertThat(created).isEqualTo(2);
        assertThat(slow.certificate).isEqualTo(fast.certificate).isEqualTo(ByteString.copyFromUtf8("certificate 1"));
    }

    @Test
    void aDeletedCertificateIsReplacedOnAllInstances() {
        Member one = start(Duration.ZERO);
        Member other = start(Duration.ZERO);
        ByteString before = one.certificate;

        store.remove(GROUP, StoredCertificate.NAME).block(SOON);
        time.advanceTimeBy(StoredCertificate.PAUSE);

        assertThat(one.certificate).isEqualTo(other.certificate).isNotEqualTo(before);
    }

    @Test
    void aDamagedCertificateIsNamedAndNotUsed() {
        Member running = start(Duration.ZERO);
        ByteString before = running.certificate;

        write(StoredCertificate.NAME, ByteBuffer.allocate(20));
        time.advanceTimeBy(StoredCertificate.PAUSE);

        assertThat(running.certificate).isEqualTo(before);
        Member starting = new Member(Duration.ZERO);
        StepVerifier.create(starting.stored.refresh(starting))
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("Delete that record"))
                .verify(SOON);
    }
}
