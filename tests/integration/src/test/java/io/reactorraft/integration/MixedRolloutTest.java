package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group with discovery is rolled from the latest release to this build, as a Deployment does it: a new instance becomes ready, and
 * then an old instance stops. All instances write meanwhile. No directory outlasts the rollout, so only the members hand the state on.
 * Transactions and lifetimes work under the leaders of both builds. In a sample, {@code RolloutTest} in {@code tests/jobs} rolls such a
 * group.
 */
@FullCampaign
class MixedRolloutTest {
    private static final int REPLICAS = 3;
    private static final int SOME = 5;
    private static final int NEW_REQUESTS = 3;
    private static final String SUCCESS = "with success";

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(2 * REPLICAS);
    private final List<String> listed = new ArrayList<>();
    private final List<Instance> started = new ArrayList<>();

    /** A process of {@link RolloutInstance}. */
    private record Instance(String address, Path folder, ServerProcess process) {
        /** What follows this word in the lines that begin with it. */
        List<String> said(String word) {
            return process.outLines().stream()
                    .filter(line -> line.startsWith(word) && line.endsWith(".")) // the last line may be incomplete
                    .map(line ->
                            line.substring(word.length(), line.length() - 1).strip())
                    .toList();
        }
    }

    @AfterEach
    void end() {
        started.forEach(instance -> instance.process().close());
    }

    @Test
    void aMixedRolloutKeepsOneGroupAndLosesNoAcknowledgedWrite() throws Exception {
        for (int i = 0; i < REPLICAS; i++) {
            start(Released.latest().jar());
        }
        awaitWritesOfAll();
        for (Instance old : running()) {
            Instance present = start(ServerProcess.JAR);
            awaitWritesOfAll();
            // Each build leads the other, and each old instance has to hand leadership over.
            order(old, "lead", "leads");
            assertNewRequests(present);
            awaitWritesOfAll();
            stop(old);
            order(present, "lead", "leads");
            assertNewRequests(present);
            awaitWritesOfAll();
        }
        for (Instance present : running()) {
            order(present, "quiet", "quiet");
        }
        for (Instance present : running()) {
            stop(present);
        }
        assertThat(started)
                .allSatisfy(instance -> assertThat(instance.said("group")).hasSize(1));
        assertThat(Set.copyOf(saidByAll("group"))).as("groups").hasSize(1);
        assertThat(started)
                .flatMap(instance -> instance.process().differences())
                .isEmpty();
    }

    /** The server's jar has the libraries of its build. The list names an instance before the instance runs. */
    private Instance start(Path jar) throws IOException, URISyntaxException {
        String address = "127.0.0.1:" + ports.get(started.size());
        String name = "instance" + started.size();
        Path folder = Files.createDirectory(directory.resolve(name));
        listed.add(address);
        publish(list(), listed);
        Path application = Path.of(RolloutInstance.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> command = Java.quick().openedToLog().command();
        command.addAll(List.of("-Xmx256m", "-Dlogback.configurationFile=logback.xml"));
        command.addAll(List.of("-cp", jar.toAbsolutePath() + File.pathSeparator + application));
        command.addAll(List.of(RolloutInstance.class.getName(), address, list().toString(), folder.toString()));
        Instance instance = new Instance(address, folder, ServerProcess.run(directory.resolve("logs"), name, command));
        started.add(instance);
        return instance;
    }

    /** Before the instance leaves, it must hold every write that any instance has had acknowledged. */
    private void stop(Instance instance) throws IOException {
        order(instance, "quiet", "quiet");
        List<String> acknowledged = saidByAll("wrote");
        publish(instance.folder().resolve("stop"), acknowledged);
        assertThat(instance.process().awaitExit(SOON))
                .as(() -> instance.process().everything())
                .isZero();
        assertThat(instance.said("holds"))
                .as("on %s", instance.address())
                .containsExactlyInAnyOrderElementsOf(acknowledged);
        listed.remove(instance.address());
        publish(list(), listed);
    }

    private void order(Instance instance, String order, String answer) throws IOException {
        publish(instance.folder().resolve(order), List.of());
        await(
                "'" + answer + "' of " + instance.address(),
                () -> !instance.said(answer).isEmpty());
    }

    private void assertNewRequests(Instance instance) throws IOException {
        int before = instance.said("tried").size();
        publish(instance.folder().resolve("try"), List.of());
        await("tries of " + instance.address(), () -> instance.said("tried").size() == before + NEW_REQUESTS);
        assertThat(instance.said("tried").stream().skip(before)).containsOnly(SUCCESS);
    }

    private void awaitWritesOfAll() {
        Map<Instance, Integer> before = new HashMap<>();
        running()
                .forEach(instance -> before.put(instance, instance.said("wrote").size()));
        before.forEach((instance, writes) -> await(
                "writes of " + instance.address(), () -> instance.said("wrote").size() >= writes + SOME));
    }

    private void await(String what, BooleanSupplier reached) {
        List<ServerProcess> processes =
                running().stream().map(Instance::process).toList();
        TooSlow.await(what, SOON, processes, () -> {
            processes.forEach(process ->
                    assertThat(process.alive()).as(process::everything).isTrue());
            return reached.getAsBoolean();
        });
    }

    private List<Instance> running() {
        return started.stream()
                .filter(instance -> listed.contains(instance.address()))
                .toList();
    }

    private List<String> saidByAll(String word) {
        return started.stream()
                .flatMap(instance -> instance.said(word).stream())
                .toList();
    }

    private Path list() {
        return directory.resolve("list");
    }

    /** Replaces the file by a rename, so that no instance reads half of it. */
    private void publish(Path file, List<String> lines) throws IOException {
        Files.move(Files.write(directory.resolve("draft"), lines), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
