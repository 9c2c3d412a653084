package io.reactorraft.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Applies the example's manifest, and then rolls, scales, kills and deletes. Nothing is done to the group itself. After each step the
 * campaign waits until the pods are the members, have the right number of voters, and run all jobs and the lock.
 *
 * <p>{@link KubernetesCampaignTest} starts it, as the first process of new namespaces.
 */
final class Campaign {
    private static final String DEPLOYMENT = "deployment/leadership";
    private static final String HEADLESS_SERVICE = "leadership-raft";
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration PROXY_LAG = Duration.ofSeconds(1);
    private static final Duration HANDOVER = Duration.ofSeconds(2);

    /** A run that is open when its owner dies keeps a remembered job waiting for the session's 15 s, after the election. */
    private static final Duration OPEN_RUN = Duration.ofSeconds(20);

    private final Plan plan = Plan.ofProperties();
    private final Findings findings = new Findings(plan.judgesGaps());
    private final Path ledger;
    private final ControlPlane plane;
    private final Endpoints listed;
    private final Kubelet kubelet;
    private final Traffic traffic;
    private int replicas = 3;

    private Campaign(Path work) throws IOException {
        ledger = Files.createFile(work.resolve("ledger"));
        plane = new ControlPlane(work.resolve("control-plane"));
        listed = new Endpoints(plane, HEADLESS_SERVICE, plan.dnsLag());
        new ClusterDns(HEADLESS_SERVICE, listed).serve(work);
        List<String> arguments = new ArrayList<>(plan.arguments());
        arguments.addAll(List.of("--witness.ledger=" + ledger, "--logging.level.root=info"));
        Path secret = work.resolve("members.pem"); // the substitute for the kubelet mounts no volumes
        Shell.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=members -keyout "
                + secret + " -out " + secret);
        arguments.add("--members-file=file:" + secret);
        kubelet = new Kubelet(plane, work.resolve("pods"), arguments, findings::problem);
        traffic = new Traffic(new Endpoints(plane, "leadership", PROXY_LAG), kubelet::isKilled, findings::problem);
    }

    public static void main(String[] arguments) throws IOException {
        if (ProcessHandle.current().pid() != 1) {
            throw new IllegalStateException("this changes networks and mounts: start it by KubernetesCampaignTest");
        }
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace(System.out);
            System.exit(2);
        });
        System.exit(new Campaign(Path.of(arguments[0])).run() ? 0 : 1);
    }

    private boolean run() {
        Findings.say(plan.toString());
        kubelet.start();
        traffic.start();
        plane.kubectl("apply", "-f", "../../server/examples/webflux-leadership/deploy/kubernetes.yaml");
        awaitCalm();
        repeat("rollout", plan.rollouts(), round -> rollOut());
        repeat("scaling", plan.scalings(), round -> List.of(1, 3, 5, 2, 3).forEach(this::scaleInOrder));
        repeat("kill", plan.kills(), round -> killTheLeader());
        repeat("lost majority", plan.lostMajorities(), round -> loseMajority(round % 2 == 1));
        repeat("deletion", plan.deletions(), round -> deleteEverything(round % 2 == 0));
        Ledger all = Ledger.read(ledger);
        all.violations().forEach(findings::problem);
        Findings.say(traffic.requests() + " web requests; runs: "
                + Ledger.EXCLUSIVE.stream()
                        .map(what -> all.runs(what) + " " + what)
                        .toList());
        return findings.report();
    }

    private static void repeat(String name, int rounds, IntConsumer step) {
        for (int round = 1; round <= rounds; round++) {
            Findings.say(name + " " + round + " of " + rounds);
            step.accept(round);
        }
    }

    private void rollOut() {
        long since = System.nanoTime();
        plane.kubectl("rollout", "restart", DEPLOYMENT);
        awaitCalm();
        noteGaps("rollout", since, HANDOVER, HANDOVER, HANDOVER);
    }

    private void scaleInOrder(int count) {
        long since = System.nanoTime();
        scale(count);
        awaitCalm();
        noteGaps("scaling", since, null, null, null);
    }

    private void scale(int count) {
        Findings.say("  to " + count + " replicas");
        replicas = count;
        plane.kubectl("scale", DEPLOYMENT, "--replicas=" + count);
    }

    /** First its process, which starts again at the same address, and then the machine of the next leader. */
    private void killTheLeader() {
        traffic.expectGroup(false);
        long since = System.nanoTime();
        leaderFirst().get(0).kill();
        awaitCalm();
        noteGaps("killed process", since, HANDOVER, OPEN_RUN, null);

        traffic.expectGroup(false);
        Pod leader = leaderFirst().get(0);
        since = System.nanoTime();
        leader.vanish();
        awaitRun(Ledger.PLAIN_JOB, System.nanoTime());
        leader.delete();
        awaitCalm();
        noteGaps("vanished machine", since, Duration.ofSeconds(5), OPEN_RUN, null);
    }

    private void loseMajority(boolean withLeader) {
        traffic.expectGroup(false);
        traffic.forgetWrites();
        long since = System.nanoTime();
        List<Pod> lost =
                withLeader ? leaderFirst().subList(0, 2) : leaderFirst().subList(1, 3);
        lost.forEach(Pod::vanish);
        lost.forEach(Pod::delete);
        awaitCalm();
        noteGaps("lost majority", since, null, null, null);
    }

    /** All machines vanish, or all pods stop in order before new pods start. */
    private void deleteEverything(boolean byForce) {
        traffic.expectGroup(false);
        traffic.forgetWrites();
        List<Pod> old = kubelet.running();
        if (byForce) {
            old.forEach(Pod::vanish);
            old.forEach(Pod::delete);
        } else {
            scale(0);
            await("the end of all pods", () -> kubelet.running().isEmpty());
            scale(3);
        }
        long ended = System.nanoTime();
        List<String> addresses = old.stream().map(Pod::address).toList();
        await("a list without the old pods", () -> Collections.disjoint(listed.addresses(), addresses));
        long unlisted = System.nanoTime();
        awaitCalm();
        Ledger now = Ledger.read(ledger);
        long gap = now.firstSince(Ledger.PLAIN_JOB, ended).orElseThrow() - Math.max(unlisted, now.latest(Ledger.START));
        findings.gap(
                "deletion, since the last start, plain-job",
                Duration.ofNanos(gap),
                plan.settle().plusSeconds(10));
    }

    private void noteGaps(
            String step,
            long sinceNanos,
            @Nullable Duration boundWithoutMemory,
            @Nullable Duration plainBound,
            @Nullable Duration namedBound) {
        Ledger now = Ledger.read(ledger);
        BiConsumer<String, @Nullable Duration> note =
                (job, bound) -> findings.gap(step + ", " + job, now.longestGap(job, sinceNanos), bound);
        note.accept(Ledger.JOB_WITHOUT_MEMORY, boundWithoutMemory);
        note.accept(Ledger.PLAIN_JOB, plainBound);
        note.accept(Ledger.NAMED_JOB, namedBound);
    }

    private void awaitCalm() {
        await(replicas + " ready pods of the latest revision", this::isRolledOut);
        int voters = replicas >= 5 ? 5 : replicas >= 3 ? 3 : 1;
        await(replicas + " members, " + voters + " voters and one leader", () -> {
            List<JsonNode> views =
                    kubelet.running().stream().map(Campaign::view).toList();
            return views.stream()
                                    .filter(view -> view.path("leads").asBoolean(false))
                                    .count()
                            == 1
                    && views.stream()
                            .allMatch(view -> view.path("members").asInt(0) == replicas
                                    && view.path("voters").asInt(0) == voters);
        });
        long since = System.nanoTime();
        Ledger.EXCLUSIVE.forEach(what -> awaitRun(what, since));
        Shell.pause(PROXY_LAG.multipliedBy(2));
        traffic.expectGroup(true);
        long before = traffic.requests();
        await("web requests", () -> traffic.requests() > before + 10L * replicas);
    }

    private boolean isRolledOut() {
        JsonNode deployment = plane.get("/apis/apps/v1/namespaces/default/deployments/leadership");
        List<Pod> pods = kubelet.running();
        return deployment.at("/status/observedGeneration").equals(deployment.at("/metadata/generation"))
                && deployment.at("/status/updatedReplicas").asInt(0) == replicas
                && deployment.at("/status/replicas").asInt(0) == replicas
                && deployment.at("/status/readyReplicas").asInt(0) == replicas
                && pods.size() == replicas
                && pods.stream().allMatch(Pod::isReady);
    }

    private List<Pod> leaderFirst() {
        List<Pod> pods = kubelet.running();
        Pod leader = pods.stream()
                .filter(pod -> view(pod).path("leads").asBoolean(false))
                .findFirst()
                .orElseThrow();
        return pods.stream()
                .sorted(Comparator.comparing(pod -> !pod.equals(leader)))
                .toList();
    }

    /** Empty if the pod does not answer. */
    private static JsonNode view(Pod pod) {
        Http.Answer answer = Http.get("http://" + pod.address() + ":8080/witness", Duration.ofSeconds(10));
        return (answer.isOk() ? answer : new Http.Answer(0, "{}")).json();
    }

    private void awaitRun(String what, long sinceNanos) {
        await(
                "a run of " + what,
                () -> Ledger.read(ledger).firstSince(what, sinceNanos).isPresent());
    }

    private void await(String what, BooleanSupplier reached) {
        if (!Shell.await(PATIENCE, reached)) {
            findings.report();
            throw new AssertionError("waited " + PATIENCE.toMinutes() + " minutes for " + what);
        }
    }
}
