package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code server/docs/operating/cluster.md} and then {@code server/docs/operating/recovery.md} from the first
 * command to the last, with real processes. It runs the boxes that name no language.
 */
class OperationsPageTest {

    private static final Path PAGES = Path.of("../../server/docs/operating");

    /** These sections have no box to run. Most of them need Kubernetes or an application. */
    private static final Set<String> NOT_RUN = Set.of(
            "Prefer a leader",
            "In Kubernetes",
            "In an application",
            "Replace a lost disk in an application",
            "Replace a lost disk in Kubernetes",
            "Restore a backup in Kubernetes",
            "Back up an application",
            "Restore an application",
            "Move to another deployment mode",
            "Recover from a lost majority in an application",
            "Recover from a lost majority in Kubernetes",
            "Members of release 0.8 after a recovery",
            "Skip a command");

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Pattern PORT = Pattern.compile("127\\.0\\.0\\.1:([78]0\\d\\d)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{2,} ");
    private static final Pattern BOX = Pattern.compile("(?s)```(\\w*)\n(.*?)```");
    private static final Pattern LAST_RESORT = Pattern.compile("r1@\\d+");

    @TempDir
    Path directory;

    private final Map<String, String> ports = new HashMap<>();
    private final List<Integer> free = new ArrayList<>(FreePorts.find(32));
    private final Map<String, ServerProcess> members = new LinkedHashMap<>();
    private long forcedAt;
    private String said = "";

    @AfterEach
    void endAll() {
        members.values().forEach(ServerProcess::close);
    }

    @Test
    @FullCampaign
    void everyCommandOfThePagesDoesWhatItSays() throws IOException {
        for (Section section : sectionsToRun(pages())) {
            prepare(section.title);
            section.commands.forEach(command -> run(section.title, command));
            checkOf(section.title).run();
        }
    }

    @Test
    void everySectionOfThePagesIsKnown() throws IOException {
        List<Section> sections = sectionsToRun(pages());

        assertThat(sections).allSatisfy(section -> checkOf(section.title));
        assertThat(sections).extracting(Section::title).endsWith("Recover from a lost majority");
        assertThat(sections).flatExtracting(Section::commands).hasSizeGreaterThan(25);
    }

    @Test
    void anUnknownHeadingOrACommandThatWouldNotRunFails() {
        assertThatThrownBy(() -> checkOf("Replace a disk")).hasMessageContaining("Replace a disk");
        assertThatThrownBy(() -> sectionsToRun("### Replace a disk\nOnly text.\n"))
                .hasMessageContaining("Replace a disk");
        assertThatThrownBy(() -> sectionsToRun("## Skip a command\n```\nraft-server status\n```\n"))
                .hasMessageContaining("Skip a command");
    }

    /** What an operator does without a command of ours: machines fail, processes are stopped. */
    private void prepare(String title) throws IOException {
        if (title.equals("Replace a lost disk")) {
            member("n3").kill();
            Folders.delete(directory.resolve("n3"));
        } else if (title.equals("Recover from a lost majority")) {
            List.of("r1", "r2", "r3").forEach(id -> member(id).kill());
            Folders.delete(directory.resolve("r2"));
            Folders.delete(directory.resolve("r3"));
        }
    }

    /** Returns the check of what a section's commands have done. A renamed section must not lose its check. */
    private Runnable checkOf(String title) {
        return switch (title) {
            case "Start three members", "Restore a server" ->
                () -> assertThat(said).as(title).isEqualTo("hello");
            case "Add a member" -> () -> awaitVoters("8001", "n1", "n2", "n3", "n4", "n5");
            case "Remove a member" -> () -> assertEnds("n5");
            case "Replace several members at once" -> () -> assertEnds("n4");
            case "Hand leadership over", "Snapshots" ->
                () -> {
                    // the commands themselves said that they were done
                };
            case "Replace a lost disk" -> () -> awaitVoters("8001", "n1", "n2", "n3");
            case "Back up and restore" ->
                () -> assertThat(directory.resolve("prod.backup")).isNotEmptyFile();
            case "Recover from a lost majority" -> this::assertRecovered;
            default -> throw new AssertionError("no check is known for the heading '" + title + "'");
        };
    }

    private void assertRecovered() {
        assertThat(member("r1").outLines())
                .as(said + member("r1").everything())
                .anyMatch(line -> line.contains("left behind: r2, r3"));
        awaitVoters("8011", "r1", "r4");
        assertThat(runToItsEnd("get greeting --endpoints http://" + real("8011")))
                .isEqualTo("hello");
    }

    private void assertEnds(String id) {
        assertThat(member(id).awaitExit(SOON)).as(member(id).everything()).isEqualTo(4);
    }

    private ServerProcess member(String id) {
        return Objects.requireNonNull(members.get(id), id);
    }

    private void run(String title, String command) {
        String real = withRealPorts(command);
        if (title.equals("Recover from a lost majority")) {
            real = LAST_RESORT.matcher(real).replaceAll("r1@" + forcedAt);
        }
        List<String> words = new ArrayList<>(List.of(real.split(" +")));
        assertThat(words.remove(0)).isEqualTo("raft-server");
        if (words.get(0).equals("serve")) {
            String id = words.get(words.indexOf("--id") + 1);
            members.put(id, start(id, words));
            member(id).awaitOut(line -> line.startsWith("ready id=" + id + " "), SOON);
        } else if (words.get(0).equals("leadership")) {
            try (ServerProcess watching = start("leadership", words)) {
                watching.awaitOut(line -> line.contains("n3"), SOON);
            }
        } else {
            said = runToItsEnd(String.join(" ", words));
            if (words.contains("inspect")) {
                forcedAt = lastIndex(said);
            }
        }
    }

    /** Of the only group, in the table of {@code wal inspect}. */
    private static long lastIndex(String table) {
        Matcher line = Pattern.compile("(?m)^default +\\d+\\.\\.(\\d+) ").matcher(table);
        assertThat(line.find()).as(table).isTrue();
        return Long.parseLong(line.group(1));
    }

    /** Asked again while it says that trying again helps: on a busy machine an election may be under way. */
    private String runToItsEnd(String command) {
        List<String> words = List.of(command.split(" +"));
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            try (ServerProcess process = start("command", words)) {
                int code = process.awaitExit(SOON);
                boolean again = (code == 5 || code == 6) && System.nanoTime() < end;
                if (!again) {
                    assertThat(code).as(command + "\n" + process.everything()).isZero();
                    return String.join("\n", process.outLines());
                }
            }
        }
    }

    private ServerProcess start(String name, List<String> words) {
        List<String> command = new ArrayList<>(QuickStart.jar());
        command.addAll(words);
        return ServerProcess.runIn(directory, directory.resolve("logs"), name, command);
    }

    private void awaitVoters(String port, String... ids) {
        long end = System.nanoTime() + SOON.toNanos();
        String listed;
        do {
            ServerProcess.pause();
            listed = runToItsEnd("member list --endpoints http://" + real(port));
        } while (!hasVoters(listed, ids) && System.nanoTime() < end);
        assertThat(hasVoters(listed, ids)).as(listed).isTrue();
    }

    private static boolean hasVoters(String table, String... ids) {
        List<String> voters = table.lines()
                .filter(line -> line.matches("\\S+ +yes .*"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .sorted()
                .toList();
        return voters.equals(List.of(ids));
    }

    private String real(String port) {
        return "127.0.0.1:" + ports.computeIfAbsent(port, _ -> String.valueOf(free.removeFirst()));
    }

    private String withRealPorts(String command) {
        return PORT.matcher(command).replaceAll(found -> real(found.group(1)));
    }

    private record Section(String title, List<String> commands) {}

    private static String pages() throws IOException {
        return Files.readString(PAGES.resolve("cluster.md")) + Files.readString(PAGES.resolve("recovery.md"));
    }

    private static List<Section> sectionsToRun(String text) {
        List<Section> sections = HEADING.splitAsStream("\n" + text)
                .skip(1)
                .map(section -> new Section(section.substring(0, section.indexOf('\n')), commands(section)))
                .toList();
        for (Section section : sections) {
            assertThat(section.commands.isEmpty())
                    .as("'%s' must either have commands or be listed in NOT_RUN", section.title)
                    .isEqualTo(NOT_RUN.contains(section.title));
        }
        return sections.stream().filter(section -> !section.commands.isEmpty()).toList();
    }

    /** A backslash at the end of a line continues the command. */
    private static List<String> commands(String section) {
        return BOX.matcher(section)
                .results()
                .filter(box -> box.group(1).isEmpty())
                .flatMap(box -> box.group(2).replace("\\\n", "").lines())
                .toList();
    }
}
