package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.machine.Step;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** The codecs of a state machine follow from its types. */
class JsonMachineTest {
    private final JsonCodecs json = new Jackson3Codecs();

    sealed interface Request {}

    record Bid(String name, Instant at) implements Request {}

    record Close() implements Request {}

    sealed interface OfAdmin extends Request {}

    @JsonTypeName("Ban")
    record Block(String name) implements OfAdmin {}

    enum Switch implements Request {
        PAUSE
    }

    record Auction(List<Request> all, Map<Integer, Request> byNumber, Optional<Request> last, List<Bid> bids) {}

    static final Bid BID = new Bid("a", Instant.EPOCH);
    static final Auction SOME =
            new Auction(List.of(BID, new Close()), Map.of(1, new Block("b")), Optional.of(BID), List.of(BID));

    /** Keeps each command as its state. */
    abstract static class Keeping<S> extends JsonMachine<S, S, List<S>> {
        Keeping(S first, JsonCodecs json) {
            super(first, json);
        }

        @Override
        public Step<S, List<S>> apply(S state, Committed<S> entry) {
            return new Step<>(entry.command(), List.of(state));
        }
    }

    private static <T> String written(Codec<T> codec, T value) {
        ByteBuffer bytes = codec.encodeCommand(value);
        assertThat(codec.decode(bytes.asReadOnlyBuffer())).isEqualTo(value);
        return UTF_8.decode(bytes).toString().replace('"', '\'').strip();
    }

    /** Logs and snapshots keep these bytes. */
    @Test
    void aSealedTypeIsWrittenWithTheNameOfItsClass() {
        Keeping<Request> machine = new Keeping<>(new Close(), json) {};
        String bid = "'at':'1970-01-01T00:00:00Z','name':'a'}";

        assertThat(written(machine.commandCodec(), BID)).isEqualTo("{'@type':'Bid'," + bid);
        assertThat(written(machine.commandCodec(), new Close())).isEqualTo("{'@type':'Close'}");
        assertThat(written(machine.commandCodec(), new Block("b"))).isEqualTo("{'@type':'Ban','name':'b'}");
        assertThat(written(machine.commandCodec(), Switch.PAUSE)).isEqualTo("['Switch','PAUSE']");
        assertThat(written(machine.resultCodec(), List.of(new Close()))).isEqualTo("[{'@type':'Close'}]");
        assertThat(written(new Keeping<>(SOME, json) {}.stateCodec(), SOME))
                .isEqualTo("{'all':[{'@type':'Bid'," + bid + ",{'@type':'Close'}],'bids':[{" + bid
                        + "],'byNumber':{'1':{'@type':'Ban','name':'b'}},'last':{'@type':'Bid'," + bid + "}");
    }

    @Test
    void aCommandOfANewerReleaseIsNoticed() {
        var commands = new Keeping<Request>(BID, json) {}.commandCodec();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> commands.decode(UTF_8.encode("{\"@type\":\"Reopen\"}")))
                .withMessageContaining("Reopen");
    }

    @Test
    void theReleasedFormatStaysWithoutTypeIds() {
        assertThat(new Keeping<Request>(BID, json) {}.state()).isEqualTo(BID);
        assertThat(UTF_8.decode(json.of(Bid.class).encode(BID)).toString()).doesNotContain("@type");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Annotated.Stop.class, name = "stop"))
    sealed interface Annotated {
        record Stop() implements Annotated {}
    }

    @Test
    void annotationsComeFirst() {
        var commands = new Keeping<Annotated>(new Annotated.Stop(), json) {}.commandCodec();
        assertThat(written(commands, new Annotated.Stop())).isEqualTo("{'kind':'stop'}");
    }

    sealed interface Twins {
        interface Left {
            record Go() implements Twins {}
        }

        record Go() implements Twins {}
    }

    @Test
    void twoClassesOfOneNameFailTheStart() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Keeping<Twins>(new Twins.Go(), json) {})
                .withMessageContaining("both have the name 'Go' in JSON");
    }

    static final class Tally {
        private int count;

        Tally plus(int more) {
            Tally next = new Tally();
            next.count = count + more;
            return next;
        }
    }

    @Test
    void aStateThatWouldLoseAFieldIsRefusedAtTheFirstCommand() {
        var machine = new JsonMachine<Tally, Integer, String>(new Tally()) {
            @Override
            public Step<Tally, String> apply(Tally tally, Committed<Integer> entry) {
                return new Step<>(tally.plus(entry.command()), "counted");
            }
        };
        assertThatThrownBy(() -> machine.tryOut(new Committed<>(1, 1, Instant.EPOCH, 1, 5)))
                .isInstanceOf(RaftException.Rejected.class)
                .hasStackTraceContaining("Tally.count comes back as another value");
    }

    record Bids(NavigableMap<Integer, String> byAmount, Map<Integer, String> inOrder) {}

    @Test
    void aStateThatWouldBehaveOtherwiseAfterARestoreIsRefused() {
        NavigableMap<Integer, String> reversed = new TreeMap<>(Comparator.reverseOrder());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Keeping<>(new Bids(reversed, Map.of()), json) {})
                .withMessageContaining("Bids.byAmount loses its comparator");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Keeping<>(new Bids(new TreeMap<>(), reversed), json) {})
                .withMessageContaining("Bids.inOrder loses its comparator");
        assertThat(
                        new Keeping<>(new Bids(new TreeMap<>(), new TreeMap<>()), json) {}.snapshot()
                                .blockLast())
                .isNotNull();
    }

    record Lot(String name, int extensions, List<String> watchers) {
        Lot {
            watchers = watchers == null ? List.of() : List.copyOf(watchers);
        }
    }

    @Test
    void aSnapshotOfAnotherReleaseMayLackProperties() {
        var machine = new Keeping<>(new Lot("", 1, List.of("a")), json) {};
        machine.restore(Flux.just(UTF_8.encode("{\"name\":\"vase\",\"later\":0}")))
                .block();

        assertThat(machine.state()).isEqualTo(new Lot("vase", 0, List.of()));
    }

    record Guests(
            Set<String> waiting,
            Map<String, Integer> seats,
            @NotStored String cache) {}

    @Test
    void aRestoreKeepsTheOrderOfASetAndAnyTextAsAKey() {
        List<String> names = List.of("kim", "amy", "zoe", "bob");
        Map<String, Integer> seats =
                Map.of("half an emoji \ud83d", 1, "\ude00", 2, "x".repeat(60_000), 3, "\\" + "ud83d", 4);
        var machine = new Keeping<>(new Guests(Set.of(), Map.of(), "cached"), json) {};
        machine.apply(new Committed<>(1, 1, Instant.EPOCH, 1, new Guests(new LinkedHashSet<>(names), seats, "")));
        machine.restore(machine.snapshot()).block();

        assertThat(machine.state().waiting()).containsExactlyElementsOf(names);
        assertThat(machine.state().seats()).isEqualTo(seats);
    }

    private static <S> Keeping<S> ofAnyType(S first) {
        return new Keeping<>(first, new Jackson3Codecs()) {};
    }

    @Test
    void aTypeVariableIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> ofAnyType("first"))
                .withMessageContaining("must name its types in full");
    }
}
