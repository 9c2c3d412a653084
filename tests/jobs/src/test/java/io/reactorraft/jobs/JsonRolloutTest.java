package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.jobs.Hotels.Release;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real processes of a {@code JsonMachine} keep one state while the library or the application changes, and raise no false alarm. */
@Tag("campaign")
class JsonRolloutTest {
    private static final String IN_UTC = "2027-06-01T19:30Z";
    private static final String IN_SEATTLE = "2027-06-01T19:30-07:00";
    private static final String STAY = "record Stay(LocalDate day, int room, Set<DayOfWeek> breakfasts) {";

    private static final List<Map<String, String>> COMPATIBLE_CHANGES = List.of(
            Map.of(STAY, STAY + " public int getFloor() { return room / 10; }", "EnumSet.of(", "Set.of("),
            Map.of(
                    "breakfasts) {",
                            "breakfasts, int beds, List<String> notes) { Stay { notes = notes == null ? List.of() : notes; }",
                    "getDayOfWeek()))", "getDayOfWeek()), 0, null)"),
            Map.of("int room, Set", "@JsonProperty(\"room\") int number, Set", ".room()", ".number()"),
            Map.of("Map.copyOf(stays)", "Collections.unmodifiableMap(new TreeMap<>(stays))"));

    @TempDir
    Path directory;

    private final List<String> guests = new ArrayList<>();

    static IntStream boots() {
        return Campaigns.areFull() ? IntStream.of(3, 4) : IntStream.of(3);
    }

    /** On Spring Boot 3, the release reads and writes with Jackson 2. */
    @ParameterizedTest(name = "from Spring Boot {0}")
    @MethodSource("boots")
    void membersOfTheReleaseAndOfThisBuildAgree(int boot) {
        try (Hotels hotels = new Hotels(directory)) {
            Release old = hotels.release(ReleasedLibraries.latest().onBoot(boot), Map.of());
            Release next = hotels.release(Build.TODAY, Map.of());
            hotels.startAll(old);
            hotels.at(0).awaitYes("book before " + IN_SEATTLE);
            hotels.at(0).awaitYes("snapshot");

            replace(hotels, 0, next);
            for (int leader : List.of(0, 1)) {
                hotels.at(leader).awaitYes("lead");
                hotels.at(1 - leader).awaitYes("book under" + leader + " " + IN_SEATTLE);
                bookAndCompare(hotels);
            }
            replace(hotels, 1, next);
            replace(hotels, 2, next);
            hotels.at(0).awaitYes("snapshot");
            hotels.at(1).awaitYes("book after " + IN_SEATTLE);

            replace(hotels, 0, old);
            hotels.at(0).awaitYes("lead");
            assertThat(bookAndCompare(hotels))
                    .contains("before 2027-06-01", "under0 2027-06-01", "under1 2027-06-01", "after 2027-06-01");
            assertNoAlarm(hotels);
        }
    }

    @Test
    void compatibleReleasesOfTheApplicationRaiseNoAlarm() {
        try (Hotels hotels = new Hotels(directory)) {
            Release first = hotels.release(Build.TODAY, Map.of());
            hotels.startAll(first);
            bookAndCompare(hotels);
            for (int round = 0; round < Campaigns.share(20, 2); round++) {
                Release changed =
                        hotels.release(Build.TODAY, COMPATIBLE_CHANGES.get(round % COMPATIBLE_CHANGES.size()));
                for (Release release : List.of(changed, first)) {
                    for (int place = 0; place < 3; place++) {
                        if (place != round % 3) { // so some start from a snapshot, and some replay the log
                            hotels.at(place).awaitYes("snapshot");
                        }
                        replace(hotels, place, release);
                    }
                }
            }
            assertNoAlarm(hotels);
        }
    }

    @Test
    void aRandomNumberRaisesTheAlarm() {
        try (Hotels hotels = new Hotels(directory)) {
            hotels.startAll(hotels.release(Build.TODAY, Map.of("stays.size() + 1", "new Random().nextInt()")));
            hotels.at(0).awaitYes("book ann " + IN_UTC);

            Instance.await(
                    "the alarm",
                    () -> hotels.running().stream()
                            .anyMatch(each -> each.ask("alarms").contains("STATE_DIFFERS")));
            assertThat(hotels.warnings())
                    .anyMatch(line -> line.contains("the hash of") && line.contains("random number"));
        }
    }

    private void replace(Hotels hotels, int place, Release release) {
        hotels.start(place, release);
        bookAndCompare(hotels);
    }

    /** Books a room at each member, and returns the state that all then have. */
    private String bookAndCompare(Hotels hotels) {
        for (Instance member : hotels.running()) {
            String guest = "guest" + guests.size();
            member.awaitYes("book " + guest + " " + IN_UTC);
            guests.add(guest + " 2027-06-01");
        }
        Set<String> states = new HashSet<>();
        for (Instance member : hotels.running()) {
            Instance.await("a read in " + member.log(), () -> {
                String state = member.ask("state");
                if (state.startsWith("[")) {
                    states.add(state);
                }
                return state.startsWith("[");
            });
        }
        assertThat(states).singleElement().asString().contains(guests);
        return states.iterator().next();
    }

    private static void assertNoAlarm(Hotels hotels) {
        assertThat(hotels.warnings()).noneMatch(line -> line.contains("the hash of") || line.contains(" ERROR "));
        assertThat(hotels.running())
                .allSatisfy(each -> assertThat(each.ask("alarms")).isEqualTo("[]"));
    }
}
