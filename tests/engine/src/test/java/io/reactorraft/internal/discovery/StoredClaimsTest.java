package io.reactorraft.internal.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Claimant;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.GroupBegan;
import io.reactorraft.StateMachine;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class StoredClaimsTest {

    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());
    private final Map<String, byte[]> promised = new TreeMap<>();
    private final Map<String, byte[]> resumed = new TreeMap<>();
    private boolean knowsAllClaims = true;

    /** Claims what the test has promised. */
    private final class Promises implements StateMachine<String, String>, Claimant {
        @Override
        public Claims claims() {
            return new Claims(Map.copyOf(promised), 0, Duration.ZERO, false, 0);
        }

        @Override
        public void checkClaims(Map<String, byte[]> stored) {
            if (!knowsAllClaims) {
                throw new IllegalArgumentException("the claim 'c0' is garbled");
            }
        }

        @Override
        public void resume(@Nullable Map<String, byte[]> stored, long tokenFloor, Instant now) {
            resumed.clear();
            resumed.putAll(stored == null ? Map.of() : stored);
        }

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> resultCodec() {
            return Codec.utf8();
        }

        @Override
        public String apply(Committed<String> entry) {
            return "";
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.empty();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }

    @BeforeEach
    void useTheStore() {
        pods.store = store;
        pods.parts = () -> Map.of("promises", new Promises());
    }

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    private void promise(int claim, String text, int bytes) {
        promised.put("c" + claim, (text + " ".repeat(bytes - text.length())).getBytes(UTF_8));
    }

    private Pod leaderWith(int claims, int bytes) {
        IntStream.range(0, claims).forEach(claim -> promise(claim, "first", bytes));
        return pods.bootstrap(1).get(0);
    }

    private void theNextGroupHasAllClaims() {
        pods.bootstrap(1);
        assertThat(resumed).containsExactlyEntriesOf(promised);
    }

    @Test
    void claimsLeaveTheRecordOfAnIdleGroup() {
        Pod pod = leaderWith(10, 200);
        pass(5);
        promise(3, "changed", 900);
        promised.remove("c4");
        pass(20);
        store.sentBytes = 0;
        pass(10);

        assertThat(store.sentBytes).isLessThan(10 * 768);
        assertThat(store.dump("claims-")).hasSize(2);
        pod.kill();
        theNextGroupHasAllClaims();
    }

    /** The limits are 16 pieces, a piece for each 2 KiB, and as many bytes as the base began with. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"8, 1000, 1000, 17", "100, 1000, 1000, 50", "100, 1000, 51000, 3"})
    void claimsAreWrittenAnewOnceTheirBaseIsFull(int claims, int bytes, int changedBytes, int mostPieces) {
        Pod pod = leaderWith(claims, bytes);
        pass(1);
        String writer = store.record().getClaimsBase().getWriter();
        int pieces = 0;
        for (int change = 0; store.record().getClaimsBase().getWriter().equals(writer); change++) {
            pieces = store.record().getClaimsBase().getPieces();
            assertThat(pieces).isLessThanOrEqualTo(mostPieces);
            promise(0, "change " + change, changedBytes);
            pass(1);
        }

        assertThat(pieces).isEqualTo(mostPieces);
        assertThat(store.dump("claims-")).hasSize(store.record().getClaimsBase().getPieces());
        pod.kill();
        theNextGroupHasAllClaims();
    }

    @Test
    @FullCampaign
    void claimsGetNoMoreThan2048FurtherPieces() {
        claimsAreWrittenAnewOnceTheirBaseIsFull(20, 262_000, 1_400, 20 + 2_048);
    }

    @Test
    void claimsAreNotMixedUpByAPieceThatLandsLate() {
        Pod pod = leaderWith(100, 1_000);
        List<Mono<Boolean>> late = new ArrayList<>();
        store.aroundWrite = (name, write) -> name.startsWith("claims-")
                ? Mono.<Boolean>error(new IllegalStateException("reset")).doFirst(() -> late.add(write))
                : write;
        promise(0, "second", 5_000);
        pass(2);
        promise(0, "third", 5_000);
        assertThat(late.get(0).block()).isTrue();
        store.aroundWrite = (name, write) -> write;
        pass(2);

        pod.kill();
        theNextGroupHasAllClaims();
    }

    @Test
    void claimsAreWrittenAnewIfTheStoreWasTurnedBack() {
        Pod pod = leaderWith(100, 1_000);
        SortedMap<String, GroupStore.Versioned> backup = store.dump("");
        promise(0, "second", 5_000);
        pass(2);
        store.delete("");
        backup.forEach(store::put);
        pass(2);

        pod.kill();
        theNextGroupHasAllClaims();
    }

    @Test
    void claimsRaiseTheAlarmIfTheProgramCannotUseThem() {
        pods.await(leaderWith(1, 100).node.stop());
        SortedMap<String, GroupStore.Versioned> before = store.dump("");
        knowsAllClaims = false;
        Pod pod = pods.start();
        pass(60);

        assertThat(pod.alarm(Alarm.Kind.STORE_UNREADABLE)).contains("'c0' is garbled", "delete all records");
        assertThat(pod.isReady()).isFalse();
        assertThat(store.dump("")).isEqualTo(before);

        store.delete("");
        pods.until(pod::leads);
    }

    /** Each piece of the state or of the claims takes 2 s, and a stop has 10 s. */
    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    void claimsAreStoredWithTheEndOfTheGroupOnASlowLink(int pieces) {
        Pod pod = leaderWith(20, 100_000);
        store.aroundWrite = (name, write) ->
                name.equals("group") ? write : write.delaySubscription(Duration.ofSeconds(2), pods.time);
        pod.state.words.addAll(Collections.nCopies(pieces, "x".repeat(250_000)));
        pods.await(pod.node.propose("last"));
        promise(0, "last", 100);
        pods.await(pod.node.stop());
        assertThat(store.record().getLeaseMillis()).isZero();

        store.aroundWrite = (name, write) -> write;
        Pod next = pods.start();
        pass(1);
        assertThat(next.groups).extracting(GroupBegan::origin).containsExactly(GroupBegan.Origin.SAVED);
        assertThat(resumed).containsExactlyEntriesOf(promised);
    }
}
