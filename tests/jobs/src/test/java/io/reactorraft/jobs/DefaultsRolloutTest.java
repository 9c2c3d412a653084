package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fixed members of release 0.7 neither record jobs nor have the coordination's part, unless a property says so. {@link RolloutTest} upgrades
 * members that have that property, and this test upgrades members that do not.
 */
@Tag("campaign")
class DefaultsRolloutTest {
    @TempDir
    Path directory;

    private final List<String> addresses = Application.freeAddresses();
    private final Map<Integer, Instance> running = new TreeMap<>();
    private int starts;
    private int sum;

    @AfterEach
    void stop() {
        running.values().forEach(Instance::close);
    }

    @Test
    void jobsRunAndTheStateStaysThroughAnUpgradeAndARollback() {
        Path released = ReleasedLibraries.latest().build();
        Deployment.PLACES.forEach(place -> start(place, released));
        leadAndWrite(0, false);
        at(0).ask(Tally.SNAPSHOT);

        start(0, Form.TODAY);
        leadAndWrite(0, false);
        start(1, Form.TODAY);
        leadAndWrite(2, false);
        leadAndWrite(1, false);

        start(2, Form.TODAY);
        leadAndWrite(1, true);
        at(0).ask(Tally.SNAPSHOT);

        start(0, released, "--reactor-raft.jobs.memory=true");
        leadAndWrite(0, true);
    }

    private void leadAndWrite(int place, boolean isRecorded) {
        Instance leader = at(place);
        leader.ask(Tally.LEAD);
        int before = leader.said(Tally.RAN).size();
        Instance.await(
                "a run in " + leader.log(),
                () -> leader.said(Tally.RAN).stream().skip(before).anyMatch(Boolean.toString(isRecorded)::equals));
        leader.ask(Tally.ADD);
        sum++;
        assertThat(running.values())
                .allSatisfy(each -> assertThat(each.ask(Tally.SUM)).isEqualTo(Integer.toString(sum)));
    }

    private Instance at(int place) {
        return Objects.requireNonNull(running.get(place));
    }

    private void start(int place, Path build, String... properties) {
        boolean isRestart = running.containsKey(place);
        if (isRestart) {
            at(place).stop();
        }
        List<String> command = new ArrayList<>(Java.quick()
                .with("-Djava.io.tmpdir=" + directory, "-cp", Form.MEMBER.classPath(build))
                .command(
                        Tally.class.getName(),
                        "--reactor-raft.id=n" + place,
                        "--reactor-raft.members=n0=%s,n1=%s,n2=%s".formatted(addresses.toArray()),
                        "--reactor-raft.data-dir=" + directory.resolve("member-" + place)));
        command.addAll(List.of(properties));
        running.put(place, Instance.start(command, directory.resolve("start-" + starts++ + ".log")));
        if (isRestart) {
            assertThat(at(place).ask(Tally.SUM)).isEqualTo(Integer.toString(sum));
        }
    }
}
