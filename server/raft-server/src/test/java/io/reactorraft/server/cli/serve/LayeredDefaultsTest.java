package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.options.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Command line over environment over file over default, for every flag alike. */
class LayeredDefaultsTest {

    @TempDir
    Path directory;

    @Test
    void theHaltAtAnotherOutcomeIsOnUnlessItIsTurnedOff() throws IOException {
        assertThat(parse(Map.of(), "").haltOnOtherOutcome).isTrue();
        assertThat(parse(Map.of(), "", "--halt-on-other-outcome", "false").haltOnOtherOutcome)
                .isFalse();
        assertThat(parse(Map.of(), "halt-on-other-outcome: false\n").haltOnOtherOutcome)
                .isFalse();
        assertThat(parse(Map.of("RAFT_HALT_ON_OTHER_OUTCOME", "False "), "").haltOnOtherOutcome)
                .isFalse();
    }

    @Test
    void theNearestLayerWins() throws IOException {
        Map<String, String> environment = Map.of("RAFT_HEARTBEAT", "2ms", "RAFT_ELECTION_TIMEOUT", "20ms");
        String file = "heartbeat: 3ms\nelection-timeout: 30ms\nrequest-timeout: 300ms\n";
        ServeOptions options = parse(environment, file, "--heartbeat", "1ms");
        assertThat(options.heartbeat).isEqualTo(Duration.ofMillis(1));
        assertThat(options.electionTimeout).isEqualTo(Duration.ofMillis(20));
        assertThat(options.requestTimeout).isEqualTo(Duration.ofMillis(300));
        assertThat(options.clusterId).isEqualTo("default");
    }

    @Test
    void aPriorityComesFromAnyLayerAsPeopleTypeIt() throws IOException {
        assertThat(parse(Map.of(), "").leaderPriority).isZero();
        assertThat(parse(Map.of(), "", "--leader-priority", "-1").leaderPriority)
                .isEqualTo(-1);
        assertThat(parse(Map.of(), "", "--leader-priority=+2").leaderPriority).isEqualTo(2);
        assertThat(parse(Map.of(), "leader-priority: -3 # the small one\n").leaderPriority)
                .isEqualTo(-3);
        for (String typed : List.of("-10", " -10\r", "\"-10\"", "-010")) {
            assertThat(parse(Map.of("RAFT_LEADER_PRIORITY", typed), "leader-priority: 5\n").leaderPriority)
                    .as(typed)
                    .isEqualTo(-10);
        }
        assertThat(parse(Map.of("RAFT_LEADER_PRIORITY", ""), "leader-priority: 5\n").leaderPriority)
                .isEqualTo(5);
    }

    @Test
    void whatIsRequiredMayComeFromAnyLayer() throws IOException {
        ServeOptions options = new ServeOptions();
        command(options, Map.of("RAFT_ID", "n1", "RAFT_DATA_DIR", "d"), "initial-cluster: [n1=a:1, n2=b:2]\n")
                .parseArgs();
        assertThat(options.id).isEqualTo("n1");
        assertThat(options.dataDir).isEqualTo(Path.of("d"));
        assertThat(options.initialCluster).isEqualTo("n1=a:1,n2=b:2");
    }

    @Test
    void anEmptyVariableSaysNothing() throws IOException {
        for (String empty : List.of("", "\r", " ", "\"\"")) {
            assertThat(parse(Map.of("RAFT_HEARTBEAT", empty), "heartbeat: 3ms\n").heartbeat)
                    .isEqualTo(Duration.ofMillis(3));
        }
    }

    @Test
    void insecureIsAFlagAndAList() throws IOException {
        assertThat(parse(Map.of(), "").insecure).isEmpty();
        assertThat(parse(Map.of(), "", "--insecure").insecure).isEqualTo("true");
        assertThat(parse(Map.of(), "", "--insecure=peer,http").insecure).isEqualTo("peer,http");
        assertThat(parse(Map.of("RAFT_INSECURE", "true"), "").insecure).isEqualTo("true");
        assertThat(parse(Map.of(), "insecure: [peer, http]\n").insecure).isEqualTo("peer,http");
        assertThat(parse(Map.of("RAFT_INSECURE", "true"), "", "--insecure=peer").insecure)
                .isEqualTo("peer");
    }

    /** It would join as a voter, which it was never to be. */
    @Test
    void aFlagMeansTheSameWhateverTheOtherLayersSay() throws IOException {
        for (String yes : List.of("true", "TRUE", "yes", "1", "on", "'true'\r")) {
            Map<String, String> variable = Map.of("RAFT_LEARNER", yes);
            assertThat(parse(variable, "", "--learner").learner).as(yes).isTrue();
            assertThat(parse(variable, "").learner).as(yes).isTrue();
            assertThat(parse(variable, "", "--learner=false").learner).isFalse();
        }
        assertThat(parse(Map.of(), "learner: true\n", "--learner").learner).isTrue();
        assertThat(parse(Map.of(), "learner: yes\n").learner).isTrue();
        assertThat(parse(Map.of("RAFT_LEARNER", "off"), "learner: true\n").learner)
                .isFalse();
        assertThatExceptionOfType(CommandLine.ParameterException.class)
                .isThrownBy(() -> parse(Map.of("RAFT_LEARNER", "maybe"), ""))
                .withMessageContaining("'maybe' is not true or false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pa$$word", "a$b", "$", "$$$", "${user.home}", "a$${x}", "\\${x}", "${x:-y}", "#{x}", "%s"})
    void textIsTakenAsWritten(String text) throws IOException {
        assertThat(parse(Map.of("RAFT_CLUSTER_ID", text), "").clusterId).isEqualTo(text);
        assertThat(parse(Map.of(), "cluster-id: '" + text + "'\n").clusterId).isEqualTo(text);
        assertThat(parse(Map.of(), "", "--cluster-id", text).clusterId).isEqualTo(text);
    }

    @Test
    void variablesAreFilledInWhereNoDollarSignCanBeMeant() throws IOException {
        String java = System.getProperty("java.specification.version");
        ServeOptions options = parse(
                Map.of("RAFT_HTTP_LISTEN", "127.0.0.1:80${java.specification.version}"),
                "join: a${java.specification.version}:1,b${no.such}:2\n");
        assertThat(options.httpListen).hasToString("127.0.0.1:80" + java);
        assertThat(options.join).isEqualTo("a" + java + ":1,b${no.such}:2");
    }

    @Test
    void variablesAreKnownInAnySpelling() {
        assertThat(LayeredDefaults.variables(
                        Map.of("\uFEFFRAFT_ID", "n1", "raft_heartbeat", "1ms", "RAFT_DATA-DIR", "d", "PATH", "/bin")))
                .isEqualTo(Map.of("RAFT_ID", "n1", "RAFT_HEARTBEAT", "1ms", "RAFT_DATA_DIR", "d"));
        assertThat(LayeredDefaults.variables(Map.of("RAFT_ID", "n1", "raft_id", "n2")))
                .isEqualTo(Map.of("RAFT_ID", "n1"));
    }

    @Test
    void variablesThatAreNoFlagsAreFound() {
        Map<String, String> environment = Map.of(
                "RAFT_PORT", "tcp://10.0.0.1:80", "RAFT_ID", "n1", "RAFT_CONFIG", "f", "RAFT_HELP", "", "PATH", "/bin");
        CommandSpec serve = CommandSpec.forAnnotatedObject(new ServeOptions());
        assertThat(LayeredDefaults.unknownVariables(environment, serve)).containsExactly("RAFT_HELP", "RAFT_PORT");
    }

    private ServeOptions parse(Map<String, String> environment, String file, String... arguments) throws IOException {
        ServeOptions options = new ServeOptions();
        String[] all = new String[arguments.length + 3];
        System.arraycopy(arguments, 0, all, 0, arguments.length);
        all[arguments.length] = "--id=n1";
        all[arguments.length + 1] = "--data-dir=d";
        all[arguments.length + 2] = "--initial-cluster=n1=a:1";
        command(options, environment, file).parseArgs(all);
        return options;
    }

    private CommandLine command(ServeOptions options, Map<String, String> environment, String file) throws IOException {
        CommandLine command = FlagValues.readBy(new CommandLine(options));
        Path path = Files.writeString(directory.resolve("raft.yaml"), file);
        SettingsFile settings = SettingsFile.read(path, LayeredDefaults.names(command.getCommandSpec()));
        return command.setDefaultValueProvider(new LayeredDefaults(environment, settings));
    }
}
