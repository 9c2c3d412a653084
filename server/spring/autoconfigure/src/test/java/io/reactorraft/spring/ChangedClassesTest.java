package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.reactorraft.Codec;
import io.reactorraft.spring.JsonMachineTest.Keeping;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Reading drops no data in silence, and the application can rename, remove and migrate properties. */
class ChangedClassesTest {
    private static final String STORED = "{'name':'beta','percent':25}";

    private final JsonCodecs json = new Jackson3Codecs();

    record Renamed(String name, int rollout) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record ForTheWeb(String name) {}

    static class Hiding {
        public String name = "";

        @JsonIgnore
        public int percent;
    }

    @JsonIgnoreProperties("percent")
    static class HidingByName {
        public String name = "";
        public int percent;
    }

    record HidingComponent(String name, @JsonIgnore int percent) {}

    record Narrowed(String name, int percent) {}

    record Flags(Map<String, List<Renamed>> byTenant) {}

    @Test
    void aPropertyThatTheClassDoesNotReadIsRefused() {
        for (Class<?> type : List.of(Renamed.class, ForTheWeb.class, Hiding.class, HidingByName.class)) {
            for (String mark : List.of("", " \n")) {
                assertThatIllegalArgumentException()
                        .as(type.getSimpleName())
                        .isThrownBy(() -> read(json.of(type), STORED + mark))
                        .withMessageContainingAll("'percent'", type.getName());
            }
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(json.of(Flags.class), "{'byTenant':{'a':[" + STORED + "]}}"))
                .withMessageContainingAll(
                        "'percent'", "@JsonProperty(\"percent\")", "@JsonMigration", "@JsonIgnoreProperties");
    }

    static class Named {
        @JsonAlias("title")
        public String name = "";
    }

    static class Unwrapping {
        @JsonUnwrapped
        public Named named = new Named();
    }

    static class Discarding extends Named {
        @JsonAnySetter
        void ignore(String property, Object value) {}
    }

    record KeptGetter(String name, int rollout) {
        @JsonProperty
        public int getPercent() {
            return rollout;
        }
    }

    record Converting(String name, double share, double weight) {
        @JsonProperty
        public long getPercent() {
            return Math.round(share() * weight * 100);
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static class KeptGetterOfDefault extends Named {
        public int rollout = 100;

        public int getPercent() {
            return rollout;
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ConvertingWithoutNulls(String name, double share) {
        @JsonProperty
        public long getPercent() {
            return Math.round(share * 100);
        }
    }

    @Test
    void aPropertyThatJacksonDoesNotReportIsRefused() {
        for (Class<?> type : List.of(
                Unwrapping.class,
                Discarding.class,
                KeptGetter.class,
                Converting.class,
                KeptGetterOfDefault.class,
                ConvertingWithoutNulls.class)) {
            for (String mark : List.of("", " \n")) {
                assertThatIllegalArgumentException()
                        .as(type.getSimpleName())
                        .isThrownBy(() -> read(json.of(type), STORED + mark))
                        .withMessageContainingAll("'percent'", type.getName());
            }
        }
    }

    static class Keeper extends Named {
        @JsonAnySetter
        @JsonAnyGetter
        public Map<String, Object> others = new LinkedHashMap<>();
    }

    @JsonIgnoreProperties("fax")
    static class Address {
        @JsonAlias("town")
        public String city = "";

        public String getLabel() {
            return "in " + city;
        }
    }

    @JsonIgnoreProperties("percent")
    static class Customer extends Unwrapping {
        @JsonUnwrapped(prefix = "home_")
        public Address home = new Address();
    }

    @Test
    void unwrappedPartsAndAnySettersReadWhatBelongsToThem() {
        Codec<Customer> codec = json.of(Customer.class);
        Customer customer =
                read(codec, "{'name':'Ann','percent':25,'home_city':'Graz','home_fax':'1','home_label':'in Graz'}");

        assertThat(codec.encode(customer)).isEqualTo(bytes("{'home_city':'Graz','name':'Ann'}"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(codec, "{'city':'Graz'}"))
                .withMessageContaining("'city'");
        assertThat(read(json.of(Keeper.class), STORED).others).isEqualTo(Map.of("percent", 25));
    }

    /** It depends on the version of Jackson whether a part with a prefix has aliases. */
    @Test
    void anAliasInAnUnwrappedPartIsReadOrRefused() {
        assertThat(read(json.of(Customer.class), "{'title':'Ann'}").named.name).isEqualTo("Ann");
        for (String name : List.of("home_town", "town")) {
            try {
                assertThat(read(json.of(Customer.class), "{'" + name + "':'Graz'}").home.city)
                        .isEqualTo("Graz");
            } catch (IllegalArgumentException refusal) {
                assertThat(refusal).hasMessageContaining(name);
            }
        }
    }

    record Order(int count, long cents, @Nullable String note) {
        @JsonProperty
        public long getTotal() {
            return count * cents;
        }
    }

    @Test
    void aComputedPropertyMayChangeWhileAnotherIsAdded() {
        for (String total : List.of("6", "7")) {
            assertThat(read(json.of(Order.class), "{'count':2,'cents':3,'total':" + total + "} \n"))
                    .isEqualTo(new Order(2, 3, null));
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static class Lease {
        public long until;
        public @Nullable String holder;

        @JsonProperty
        public boolean isValid() {
            throw new AssertionError("it may read the clock: " + until);
        }

        public boolean isFree() {
            return holder == null;
        }
    }

    static class Folder extends Named {
        @JsonManagedReference
        public List<Page> pages = List.of();
    }

    static class Page {
        @JsonBackReference
        public @Nullable Folder folder;

        @JsonProperty
        public String getPath() {
            return Objects.requireNonNull(folder).name;
        }
    }

    @Test
    void aComputedPropertyWhoseSourceIsNotStoredIsNoLoss() {
        assertThat(read(json.of(Lease.class), "{'until':7,'valid':true,'free':true}").until)
                .isEqualTo(7);
        assertThat(read(json.of(Folder.class), "{'name':'a','pages':[{'path':'a'}]} \n")
                        .pages
                        .get(0)
                        .getPath())
                .isEqualTo("a");
    }

    record HidingBelow(
            @JsonIgnoreProperties("percent") Narrowed ignoring,
            @JsonIncludeProperties("name") List<Narrowed> including,
            @JsonIgnoreProperties("percent") @Nullable Named without) {}

    @Test
    void anAnnotationOnAPropertyDropsOnlyWhatTheClassBelowHasRemoved() {
        Codec<HidingBelow> codec = json.of(HidingBelow.class);
        Narrowed flag = new Narrowed("beta", 25);

        assertThat(read(codec, "{'ignoring':" + STORED + ",'including':[" + STORED + "]}"))
                .isEqualTo(new HidingBelow(flag, List.of(flag), null));
        assertThat(read(codec, "{'without':" + STORED + "}").without()).hasFieldOrPropertyWithValue("name", "beta");
    }

    sealed interface Rule {}

    record Gradual(int percent) implements Rule {}

    record HidingInSubtype(
            @JsonIgnoreProperties("percent") @Nullable Rule rule) {}

    @Test
    void anAnnotationOnAPropertyDropsNoFieldOfASubtype() {
        Codec<HidingInSubtype> codec = new Keeping<>(new HidingInSubtype(null), json) {}.commandCodec();

        assertThat(read(codec, "{'rule':{'@type':'Gradual','percent':25}}").rule())
                .isEqualTo(new Gradual(25));
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Point(int x, int y) {}

    @Test
    void anObjectInTheShapeOfAnArrayKeepsItsLastElement() {
        assertThat(read(json.of(Point.class), "[1,2]")).isEqualTo(new Point(1, 2));
        assertThatIllegalArgumentException().isThrownBy(() -> read(json.of(Point.class), "[1,2,3]"));
    }

    /** It depends on the version of Jackson whether a constructor takes an ignored component. */
    @Test
    void aComponentThatIsNewlyHiddenIsReadOrRefused() {
        try {
            assertThat(read(json.of(HidingComponent.class), STORED).percent()).isEqualTo(25);
        } catch (IllegalArgumentException refusal) {
            assertThat(refusal).hasMessageContaining("'percent'");
        }
    }

    @Test
    void aFractionIsNotCutOff() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(json.of(Narrowed.class), "{'name':'beta','percent':2.5}"))
                .withMessageContaining("percent");
    }

    @Test
    void aPropertyWithoutDataIsPassedOver() {
        assertThat(read(
                        json.of(Renamed.class),
                        "{'a':null,'b':0,'c':0.00,'d':false,'e':'','f':[],'g':{},'name':'beta'}"))
                .isEqualTo(new Renamed("beta", 0));
        for (String data : List.of("'0'", "[0]", "{'a':null}", "true", "0.1")) {
            assertThatIllegalArgumentException().isThrownBy(() -> read(json.of(Renamed.class), "{'a':" + data + "}"));
        }
    }

    @Test
    void aRefusedSnapshotLeavesTheStateAsItWas() {
        var machine = new Keeping<>(new Renamed("first", 1), json) {};

        StepVerifier.create(machine.restore(Flux.just(bytes(STORED))))
                .verifyErrorSatisfies(error -> assertThat(error).hasStackTraceContaining("'percent'"));
        assertThat(machine.state()).isEqualTo(new Renamed("first", 1));
    }

    /** The state is whole, and only this caller's class has no place for the property. */
    @Test
    void theResultOfANewerReleaseIsRead() {
        assertThat(json.of(Renamed.class).decodeResult(bytes(STORED))).isEqualTo(new Renamed("beta", 0));
    }

    record KeepsItsName(
            String name, @JsonProperty("percent") int rollout) {}

    @JsonIgnoreProperties("percent")
    record Removed(String name) {}

    record Migrated(String name, double share) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            if (json.remove("percent") instanceof Number percent) {
                json.put("share", percent.doubleValue() / 100);
            }
        }
    }

    @Test
    void aPropertyIsRenamedRemovedOrMigrated() {
        assertThat(read(json.of(KeepsItsName.class), STORED)).isEqualTo(new KeepsItsName("beta", 25));
        assertThat(json.of(KeepsItsName.class).encode(new KeepsItsName("beta", 25)))
                .isEqualTo(bytes(STORED));
        assertThat(read(json.of(Removed.class), STORED)).isEqualTo(new Removed("beta"));
        assertThat(read(json.of(Migrated.class), STORED)).isEqualTo(new Migrated("beta", 0.25));
    }

    sealed interface Command {}

    record Pay(BigDecimal euros, long order, ZonedDateTime at) implements Command {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            if (json.remove("cents") instanceof Number cents) {
                json.put("euros", BigDecimal.valueOf(cents.longValue(), 2));
            }
        }
    }

    @Test
    void aMigrationWorksBehindATypeIdAndKeepsWhatItDoesNotTouch() {
        Pay pay = new Pay(
                new BigDecimal("12.50"), Long.MAX_VALUE, ZonedDateTime.parse("2027-03-01T00:00+01:00[Europe/Berlin]"));
        Codec<Command> codec = new Keeping<Command>(pay, json) {}.commandCodec();

        assertThat(codec.decode(codec.encodeCommand(pay))).isEqualTo(pay);
        assertThat(read(codec, "{'@type':'Pay','cents':1250}")).hasToString("Pay[euros=12.50, order=0, at=null]");
        assertThat(read(codec, "{'cents':1250,'@type':'Pay'}")).hasToString("Pay[euros=12.50, order=0, at=null]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(codec, "{'@type':'Pay','cents':1250,'tip':1}"))
                .withMessageContaining("'tip'");
    }

    record Arrival(OffsetDateTime at, int nights) {
        public boolean isLong() {
            return nights > 1;
        }
    }

    @Test
    void whatRelease07WroteIsReadAsThen() {
        assertThat(read(json.of(Arrival.class), "{'at':'2027-06-01T19:30:00-07:00','long':true,'nights':2}"))
                .isEqualTo(new Arrival(OffsetDateTime.parse("2027-06-02T02:30Z"), 2));
    }

    @Test
    void aMarkedCommandKeepsItsOffset() {
        Codec<Arrival> codec = json.strict(Arrival.class);
        Arrival arrival = new Arrival(OffsetDateTime.parse("2027-06-01T19:30-07:00"), 1);
        String plain = "{'at':'2027-06-01T19:30:00-07:00','nights':1}";

        assertThat(codec.encodeCommand(arrival)).isEqualTo(bytes(plain + " \n"));
        assertThat(read(codec, plain + " \n")).isEqualTo(arrival);
        assertThat(read(codec, "%exact\n" + plain)).isEqualTo(arrival);
    }

    private static <T> T read(Codec<T> codec, String json) {
        return codec.decode(bytes(json));
    }

    private static ByteBuffer bytes(String json) {
        return UTF_8.encode(json.replace('\'', '"'));
    }
}
