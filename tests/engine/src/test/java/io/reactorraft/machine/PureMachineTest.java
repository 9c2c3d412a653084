package io.reactorraft.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.PickyCodec;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.internal.state.Machines;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A function and an immutable state make a whole state machine, and a failing command concerns only its proposer. */
class PureMachineTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Codec<List<String>> LINES = Codec.of(
            list -> Codec.utf8().encode(String.join("\n", list)),
            bytes -> new ArrayList<>(Codec.utf8().decode(bytes).lines().toList()));

    private final VirtualCluster cluster = new VirtualCluster(7, 3);
    private final Map<String, PureMachine<String, String, String>> machines = new HashMap<>();
    private final Map<String, RaftNode<String, String>> nodes = new HashMap<>();

    /** Appends each command, except that "undo" removes a letter, and fails on an empty text. */
    private static Step<String, String> edit(String text, Committed<String> entry) {
        String next = switch (entry.command()) {
            case "no" -> throw new RaftException.Rejected("the rules say no");
            case "assert" -> throw new AssertionError("a secret");
            case "recurse" -> edit(text, entry).state();
            case "undo" -> text.substring(0, text.length() - 1);
            default -> text + entry.command();
        };
        return new Step<>(next, next);
    }

    private static PureMachine<String, String, String> of(
            String first, BiFunction<String, Committed<String>, Step<String, String>> function) {
        return PureMachine.of(first, Codec.utf8(), Codec.utf8(), Codec.utf8(), function);
    }

    private static Committed<String> entry(String command) {
        return new Committed<>(1, 1, Instant.EPOCH, 1, command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"undo", "assert", "recurse"})
    void aFailingCommandStaysOutOfTheLog(String command) {
        start(PureMachineTest::edit);
        long last = cluster.log("n1").lastIndex();
        assertThat(told(node("n2").propose(command)).error())
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        rejected -> assertThat(rejected.isNotAppended()).isTrue())
                .hasMessageStartingWith("the state machine failed on this command: java.lang.")
                .hasMessageNotContaining("secret");
        assertThat(cluster.log("n1").lastIndex()).isEqualTo(last);

        assertThat(told(node("n2").session().flatMap(session -> session.propose(command)))
                        .error())
                .matches(error -> error instanceof RaftException.Rejected rejected && rejected.isNotAppended());
    }

    @Test
    void theLogDecidesOnARejection() {
        start(PureMachineTest::edit);
        assertThat(told(node("n2").propose("no")).error())
                .hasMessage("the rules say no")
                .matches(error -> error instanceof RaftException.Rejected rejected && !rejected.isNotAppended());
    }

    @Test
    void aFailureThatNoTrialFindsHaltsNobodyAlsoInAReplay() {
        start(PureMachineTest::edit);
        told(node("n1").propose("a")).value();
        List<Told<Applied<String>>> both =
                List.of(Told.of(node("n2").propose("undo")), Told.of(node("n2").propose("undo")));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(both.get(0).value().result()).isEmpty();
        assertThat(both.get(1).error())
                .hasMessageContaining("StringIndexOutOfBoundsException")
                .matches(error -> error instanceof RaftException.Rejected rejected
                        && !rejected.isNotAppended()
                        && rejected.isFailure());
        told(node("n3").propose("b")).value();

        ALL.forEach(id -> told(node(id).stop()));
        start(PureMachineTest::edit);
        assertThat(machines.values()).extracting(PureMachine::state).containsOnly("b");
        assertThat(nodes.values()).allMatch(node -> node.status().alarms().isEmpty());
    }

    @Test
    void aStaleFollowerDoesNotRefuseAValidCommand() {
        start(PureMachineTest::edit);
        String leader = Objects.requireNonNull(node("n1").status().leadership().leaderId());
        String stale = leader.equals("n1") ? "n2" : "n1";
        cluster.network.isolate(stale);
        told(node(leader).propose("ab")).value();
        Told<Applied<String>> undo = Told.of(node(stale).propose("undo"));
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(4));

        assertThat(undo.value().result()).isEqualTo("a");
    }

    @Test
    void aSessionsRetryGetsItsOutcomeThoughTheCommandWouldFailNow() {
        start(PureMachineTest::edit);
        told(node("n1").propose("a")).value();
        Mono<Applied<String>> undo = told(node("n2").session()).value().propose("undo");

        assertThat(told(undo).value()).isEqualTo(told(undo).value());
    }

    @Test
    void aSessionKeepsTheRefusalOfATrial() {
        start(PureMachineTest::edit);
        Mono<Applied<String>> undo = told(node("n2").session()).value().propose("undo");
        Throwable refusal = told(undo).error();
        told(node("n2").propose("a")).value();

        assertThat(told(undo).error()).isSameAs(refusal);
    }

    @Test
    void anAssertionIsARejectionButAnErrorOfTheJvmIsNot() {
        PureMachine<String, String, String> machine = of("a", PureMachineTest::edit);
        assertThatThrownBy(() -> machine.apply(entry("assert"))).isInstanceOf(RaftException.Rejected.class);
        assertThatThrownBy(() -> machine.apply(entry("recurse"))).isInstanceOf(StackOverflowError.class);
        assertThat(machine.state()).isEqualTo("a");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {0, 1, StateBytes.BUFFER_BYTES, 3 * StateBytes.BUFFER_BYTES + 1})
    void aSnapshotHasTheStateOfItsCallAndOutlastsARestart(int bytes) {
        String text = "x".repeat(bytes);
        PureMachine<String, String, String> machine = of(text, PureMachineTest::edit);
        Flux<ByteBuffer> snapshot = machine.snapshot();
        machine.apply(entry("later"));
        assertThat(snapshot.toIterable()).allMatch(buffer -> buffer.remaining() <= StateBytes.BUFFER_BYTES);
        machine.restore(snapshot).block();
        assertThat(machine.state()).isEqualTo(text);

        BiFunction<String, Committed<String>, Step<String, String>> replace =
                (before, entry) -> new Step<>(entry.command(), "");
        start("first", replace);
        told(node("n1").propose(text)).value();
        told(node("n1").snapshot()).value();
        ALL.forEach(id -> told(node(id).stop()));
        start("first", replace);
        assertThat(machines.values()).extracting(PureMachine::state).containsOnly(text);
    }

    @Test
    void aSnapshotWithoutBuffersIsTheFirstState() {
        PureMachine<String, String, String> machine = of("first", PureMachineTest::edit);
        machine.apply(entry("a"));
        machine.restore(Flux.empty()).block();

        assertThat(machine.state()).isEqualTo("first");
    }

    @Test
    void aStateThatCannotBeReadBackIsRefusedEarlyAndNeverSaved() {
        Codec<String> numbers = Codec.of(
                Codec.utf8()::encode,
                bytes -> Long.toString(Long.parseLong(Codec.utf8().decode(bytes))));
        var machine = PureMachine.of("1", numbers, Codec.utf8(), Codec.utf8(), PureMachineTest::edit);
        assertThatThrownBy(() -> machine.tryOut(entry("x")))
                .hasMessageContaining("a snapshot could not hold the state")
                .hasMessageNotContaining("1x")
                .hasStackTraceContaining("1x");

        machine.apply(entry("x"));
        assertThatThrownBy(() -> machine.snapshot().blockLast()).isInstanceOf(NumberFormatException.class);
    }

    @Test
    void aFunctionThatChangesItsArgumentIsFoundBeforeItDoesHarm() {
        PureMachine<List<String>, String, String> machine = changing(new ArrayList<>());
        for (String command : List.of("change", "change and reject")) {
            assertThatThrownBy(() -> machine.tryOut(entry(command)))
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessageContaining("changes the state that it is given");
        }
        assertThat(machine.state()).isEmpty();
    }

    @Test
    void theEarlyChecksHaveTheirLimits() {
        var used = changing(new ArrayList<>());
        for (int round = 0; round < EarlyChecks.MAX_COMMANDS; round++) {
            used.apply(entry("keep"));
        }
        var tried = changing(new ArrayList<>());
        for (int round = 0; round < EarlyChecks.MAX_COMMANDS; round++) {
            tried.tryOut(entry("reject"));
        }
        var large = changing(new ArrayList<>(List.of("x".repeat(EarlyChecks.MAX_BYTES + 1))));

        assertThat(List.of(used, tried, large))
                .allSatisfy(machine ->
                        assertThatCode(() -> machine.tryOut(entry("change"))).doesNotThrowAnyException());
    }

    @Test
    void aNewBeginningAndATimeThatIsSetBackMakeNewStates() {
        Subclass machine = new Subclass("");
        machine.begunAnew(2);
        machine.timeSetBack(Instant.ofEpochSecond(5));

        assertThat(machine.state()).isEqualTo("version 2 at 5");
    }

    @Test
    void anExactCodecChecksASnapshotByItself() {
        PickyCodec states = new PickyCodec();
        var machine = PureMachine.of("a", states, Codec.utf8(), Codec.utf8(), PureMachineTest::edit);
        StepVerifier.create(machine.snapshot())
                .expectNextCount(1)
                .expectComplete()
                .verify(Duration.ofSeconds(10));
        assertThat(states.encoded).hasValue(1);
        assertThat(states.decoded).hasValue(0);

        machine.apply(entry("x".repeat(2 << 20) + "?"));
        StepVerifier.create(machine.snapshot()).verifyError(LossyValueException.class);
    }

    @Test
    void aResultThatCannotComeBackKeepsItsCommandOutOfTheLog() {
        PickyCodec results = new PickyCodec();
        start(() -> PureMachine.of("", Codec.utf8(), Codec.utf8(), results, PureMachineTest::edit));
        long last = cluster.log("n1").lastIndex();

        for (String id : ALL) {
            assertThat(told(node(id).propose("secret?")).error())
                    .matches(error -> error instanceof RaftException.Rejected rejected && rejected.isNotAppended())
                    .hasMessageContainingAll("its result", PickyCodec.PATH)
                    .hasMessageNotContaining("secret");
        }
        assertThat(cluster.log("n1").lastIndex()).isEqualTo(last);
        assertThat(results.decoded).hasValue(0);
    }

    @Test
    @SuppressWarnings("NullAway") // it does not see that a result may be null
    void anotherCodecMustDecodeTheResultUnlessItIsNull() {
        Codec<String> numbers = Codec.of(
                Codec.utf8()::encode,
                bytes -> Long.toString(Long.parseLong(Codec.utf8().decode(bytes))));
        var machine = PureMachine.of("", Codec.utf8(), Codec.utf8(), numbers, PureMachineTest::edit);
        machine.tryOut(entry("1"));
        assertThatThrownBy(() -> machine.tryOut(entry("secret")))
                .hasMessageContaining("its result")
                .hasMessageNotContaining("secret");

        of("", (text, entry) -> new Step<>(text, null)).tryOut(entry("a"));
    }

    @Test
    void aFailureOfTheRealStateIsFoundThoughItsCopyPasses() {
        var machine = PureMachine.<List<String>, String, String>of(
                List.of("a"),
                LINES,
                Codec.utf8(),
                Codec.utf8(),
                (list, entry) -> new Step<>(list, "" + list.indexOf(null)));

        assertThatThrownBy(() -> machine.tryOut(entry("search"))).isInstanceOf(NullPointerException.class);
    }

    private static final class Subclass extends PureMachine<String, String, String> {
        Subclass(String first) {
            super(first);
        }

        @Override
        public Step<String, String> apply(String state, Committed<String> entry) {
            return edit(state, entry);
        }

        @Override
        protected String begunAnew(String state, int version) {
            return state + "version " + version;
        }

        @Override
        protected String timeSetBack(String state, Instant time) {
            return state + " at " + time.getEpochSecond();
        }

        @Override
        public Codec<String> stateCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> resultCodec() {
            return Codec.utf8();
        }
    }

    private static PureMachine<List<String>, String, String> changing(List<String> first) {
        return PureMachine.of(first, LINES, Codec.utf8(), Codec.utf8(), (list, entry) -> {
            if (entry.command().startsWith("change")) {
                list.add("changed");
            }
            if (entry.command().endsWith("reject")) {
                throw new RaftException.Rejected("too late");
            }
            return new Step<>(list, "");
        });
    }

    private void start(BiFunction<String, Committed<String>, Step<String, String>> function) {
        start("", function);
    }

    private void start(String first, BiFunction<String, Committed<String>, Step<String, String>> function) {
        start(() -> of(first, function));
    }

    private void start(Supplier<PureMachine<String, String, String>> release) {
        for (String id : ALL) {
            PureMachine<String, String, String> machine = release.get();
            machines.put(id, machine);
            nodes.put(id, cluster.create(id, Machines.of(machine)));
            Told.of(node(id).start());
        }
        cluster.pass(Duration.ofSeconds(10));
    }

    private RaftNode<String, String> node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private <T> Told<T> told(Mono<T> request) {
        return Told.of(request).after(cluster);
    }
}
