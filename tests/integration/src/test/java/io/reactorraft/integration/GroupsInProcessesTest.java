package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes that are members of many groups, each process with one transport and one log. Every group takes writes all the time, and some
 * gain, lose or exchange members. No other group may notice. Each write adds 1 to a sum, so if one was lost, two have the same result.
 */
@FullCampaign
class GroupsInProcessesTest {
    private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
    private static final int OF_A_FATE = 4;

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(4);
    private final Map<String, GroupsProcess> processes = new TreeMap<>();
    private final GroupsReport report = new GroupsReport();

    @AfterEach
    void end() {
        processes.values().forEach(GroupsProcess::close);
    }

    @Test
    void fiftyGroupsDoNotDisturbEachOther() {
        List<String> all = groups(0, 50);
        List<String> extended = groups(0, OF_A_FATE);
        List<String> exchanged = groups(OF_A_FATE, 2 * OF_A_FATE);
        List<String> reduced = groups(2 * OF_A_FATE, 3 * OF_A_FATE);
        List<String> forced = groups(3 * OF_A_FATE, 4 * OF_A_FATE);
        List<String> untouched = groups(4 * OF_A_FATE, 50);
        FOUNDERS.forEach(id -> startProcess(id));
        found(all);
        int founded = report.events().size();

        startProcess("n4");
        both(extended, exchanged).forEach(group -> order("n4", "join", group));
        reduced.forEach(group -> order("n1", "remove", group, "n3"));
        forced.forEach(group -> goOnAlone("n1", group));
        awaitMembers(both(extended, exchanged), "n1,n2,n3,n4");
        exchanged.forEach(group -> order("n2", "remove", group, "n3"));
        awaitMembers(exchanged, "n1,n2,n4");
        awaitMembers(reduced, "n1,n2");
        awaitMembers(forced, "n1");
        awaitRemoval("n3", both(exchanged, reduced));
        awaitWrites(all);

        kill("n3");
        awaitWrites(all); // each has a majority without it
        startProcess("n3");
        both(extended, untouched).forEach(group -> order("n3", "start", group));
        forced.forEach(group -> order("n3", "start", group)); // nobody there may disturb the others
        kill("n1");
        startProcess("n1");
        all.forEach(group -> order("n1", "start", group));
        awaitWrites(all);

        assertHasAll("n1", all);
        assertHasAll("n2", both(both(extended, exchanged), both(reduced, untouched)));
        assertHasAll("n3", both(extended, untouched));
        assertHasAll("n4", both(extended, exchanged));
        assertUndisturbed(untouched, founded);
    }

    private static List<String> groups(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "group" + i).toList();
    }

    private static List<String> both(List<String> some, List<String> others) {
        return Stream.concat(some.stream(), others.stream()).toList();
    }

    private void startProcess(String id) {
        String founders =
                FOUNDERS.stream().map(each -> each + "=" + address(each)).collect(Collectors.joining(","));
        report.forget(id);
        processes.put(
                id,
                new GroupsProcess(
                        directory.resolve(id + ".err"),
                        List.of(id, directory.resolve(id).toString(), address(id), founders),
                        line -> report.heard(id, line)));
    }

    private String address(String id) {
        return "127.0.0.1:" + ports.get(Integer.parseInt(id.substring(1)) - 1);
    }

    private void order(String id, String... words) {
        Objects.requireNonNull(processes.get(id)).order(words);
    }

    private void kill(String id) {
        Objects.requireNonNull(processes.remove(id)).close();
    }

    private void found(List<String> groups) {
        groups.forEach(group -> FOUNDERS.forEach(id -> order(id, "start", group)));
        awaitWrites(groups);
        FOUNDERS.forEach(id -> groups.forEach(group -> await(id, group, "members", "n1,n2,n3")));
        FOUNDERS.forEach(id -> groups.forEach(group -> await(id, group, "alarms", "[]")));
    }

    /** The others end first, so that the survivor has all that was acknowledged. */
    private void goOnAlone(String survivor, String group) {
        for (String id : List.of("n3", "n2", survivor)) {
            order(id, "stop", group);
            RealNodes.await(
                    id + " stops " + group,
                    () -> !report.latest(id, group, "stopped").isEmpty());
        }
        order(survivor, "force", group, report.latest(survivor, group, "stopped"));
    }

    private void await(String id, String group, String what, String value) {
        RealNodes.await(
                group + " " + what + " " + value + " at " + id,
                () -> report.latest(id, group, what).equals(value));
    }

    private void awaitMembers(List<String> groups, String members) {
        groups.forEach(group -> await("n1", group, "members", members));
    }

    private void awaitRemoval(String id, List<String> groups) {
        groups.forEach(group -> await(id, group, "ended", "REMOVED"));
    }

    /** Each of these groups acknowledges a few more writes. */
    private void awaitWrites(List<String> groups) {
        Map<String, Long> earlier = report.highest();
        groups.forEach(group -> RealNodes.await(
                "writes of " + group,
                () -> report.highest().getOrDefault(group, 0L) > earlier.getOrDefault(group, 0L) + 1));
    }

    /** What this member reads holds every write that was acknowledged before. */
    private void assertHasAll(String id, List<String> groups) {
        Map<String, Long> acknowledged = report.highest();
        groups.forEach(group -> order(id, "read", group));
        for (String group : groups) {
            RealNodes.await(
                    id + " reads " + group,
                    () -> !report.latest(id, group, "read").isEmpty());
            assertThat(Long.parseLong(report.latest(id, group, "read")))
                    .as(group + " at " + id)
                    .isGreaterThanOrEqualTo(Objects.requireNonNull(acknowledged.get(group)));
        }
        assertThat(report.repeated()).isEmpty();
    }

    /** Since the groups were founded, these have had no alarm, no end and no other members. */
    private void assertUndisturbed(List<String> groups, int founded) {
        List<GroupsReport.Event> since = report.events();
        assertThat(since.subList(founded, since.size()))
                .filteredOn(event -> groups.contains(event.group()))
                .filteredOn(event -> !event.what().equals("read"))
                .allSatisfy(event -> assertThat(event.value()).isIn("[]", "n1,n2,n3"));
    }
}
