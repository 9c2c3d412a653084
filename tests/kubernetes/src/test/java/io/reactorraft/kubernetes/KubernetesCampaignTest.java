package io.reactorraft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link Campaign} in namespaces of its own. It reaches no network there, and all its processes end with it. */
@Tag("campaign")
@Timeout(value = 12, unit = TimeUnit.HOURS) // each step has a limit of its own
class KubernetesCampaignTest {
    private static final List<String> PROGRAMS = List.of(
            "etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "openssl", "ip", "unshare", "mount");
    private static final List<String> UNSHARE =
            List.of("unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child");

    @Test
    void theExampleComesThroughRolloutsScalingAndLossesWithoutAnOperator() throws Exception {
        List<String> missing =
                PROGRAMS.stream().filter(name -> !isOnThePath(name)).toList();
        require(
                missing.isEmpty(),
                "the PATH lacks " + missing + " (conda-forge: kubernetes-server, kubernetes-client, etcd)");
        require(mayUnshare(), "it needs root, to make namespaces with unshare");
        Path work = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "kubernetes-");

        List<String> command = new ArrayList<>(UNSHARE);
        command.addAll(Shell.java());
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("kubernetes.") || name.equals("campaign.percent"))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of(Campaign.class.getName(), work.toString()));
        Process campaign = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<String> said = new ArrayList<>();
        try (BufferedReader lines = campaign.inputReader()) {
            lines.lines().forEach(line -> {
                System.out.println(line);
                said.add(line);
            });
            assertThat(campaign.waitFor())
                    .as("%s%nAll logs are in %s", String.join("\n", said), work)
                    .isZero();
        } finally {
            campaign.destroyForcibly();
        }
    }

    private static void require(boolean holds, String otherwise) {
        String message = "The campaign under Kubernetes' controllers does not run: " + otherwise;
        if (!holds) {
            System.out.println(message);
        }
        assumeTrue(holds, message);
    }

    private static boolean isOnThePath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    private static boolean mayUnshare() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(UNSHARE);
        command.add("true");
        return new ProcessBuilder(command).start().waitFor() == 0;
    }
}
