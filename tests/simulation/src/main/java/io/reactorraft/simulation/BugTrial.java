package io.reactorraft.simulation;

import io.reactorraft.simulation.BugResult.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs the suites against one copy of the core, each until it notices something. A bug of the runtime gets one simulation alone, by the first letter of its id. */
final class BugTrial {

    /** A seed takes a few hundredths of a second. */
    static final Duration SEED_LIMIT = Duration.ofSeconds(30);

    private static final Duration SCRIPT_LIMIT = Duration.ofSeconds(30);
    private static final Duration TEST_CLASS_LIMIT = Duration.ofSeconds(60);

    private static final Pattern NO_CHECK =
            Pattern.compile("^(broke|hangs|[a-z :]*\\[[\\d.]+] a task failed): |something goes in circles");

    private final Materials materials;
    private final Effort effort;

    /**
     * What there is to run.
     *
     * @param testClasses the folder of the core's compiled tests; null: these are left out
     * @param tests those tests; null as well
     * @param scripts conformance scripts; empty: these are left out
     * @param jobTests the directory of the coordination's compiled tests, or null if they are missing
     */
    record Materials(
            @Nullable Path testClasses,
            @Nullable UnitTests tests,
            List<ScriptFile> scripts,
            @Nullable Path jobTests) {}

    /**
     * How long the search for one bug goes on.
     *
     * @param most the seeds that each layer and mode gets while no simulation has noticed the bug
     * @param least the seeds that each layer and mode gets even if another one has noticed the bug
     * @param stopsAtFirst whether the first suite that notices the bug ends the search
     */
    record Effort(long most, long least, boolean stopsAtFirst) {}

    BugTrial(Materials materials, Effort effort) {
        this.materials = materials;
        this.effort = effort;
    }

    BugResult run(String id, CoreSources sources) throws IOException, BugException, InterruptedException {
        List<Finding> findings = new ArrayList<>();
        try (BrokenCore core = new BrokenCore(CoreCompiler.compile(sources), testsFor(id));
                Patience patience = new Patience()) {
            if (sources.hasBrokenRuntime()
                    || List.of(BugResult.DISK, BugResult.HOSTS, BugResult.SLEEP, BugResult.FAILOVER)
                            .contains(simulationOf(id))) {
                runtime(simulationOf(id), effort.most, core, patience, findings);
                requireCheck(findings.get(0));
            } else {
                unitTests(core, patience, findings);
                // Only the core's own tests have a record that breaks a tie.
                boolean needsRecord = id.startsWith("G");
                if (!needsRecord && goesOn(findings)) {
                    scripts(sources, patience, findings);
                }
                if (!needsRecord && goesOn(findings)) {
                    simulation(effort.most, core, patience, findings);
                }
                refuseMereTimeouts(findings);
            }
        }
        return new BugResult(id, sources.digest(), findings);
    }

    private @Nullable Path testsFor(String id) throws BugException {
        if (!BugResult.OF_JOBS.contains(simulationOf(id))) {
            return materials.testClasses;
        }
        if (materials.jobTests == null) {
            throw new BugException("needs the coordination's compiled tests: see --job-tests");
        }
        return materials.jobTests;
    }

    /** A patch that only makes the simulation throw or hang does not show that any check guards its rule. */
    static void requireCheck(Finding finding) throws BugException {
        if (finding.noticed() != null && NO_CHECK.matcher(finding.noticed()).find()) {
            throw new BugException(
                    "no check has noticed it, but seed " + finding.tried() + " says: " + finding.noticed());
        }
    }

    /** A busy machine can cause a timeout, so timeouts alone prove nothing about a patch of the core. */
    static void refuseMereTimeouts(List<Finding> findings) throws BugException {
        if (findings.stream().anyMatch(Finding::isTimeout) && !hasEvidence(findings)) {
            throw new BugException("no check has noticed it, and a suite did not end in time");
        }
    }

    private static boolean hasEvidence(Collection<Finding> findings) {
        return findings.stream().anyMatch(finding -> finding.noticed() != null && !finding.isTimeout());
    }

    private boolean goesOn(Collection<Finding> findings) {
        return !effort.stopsAtFirst || !hasEvidence(findings);
    }

    /**
     * Runs all suites against the unpatched source. Each simulation goes up to the last seed that has noticed one of the
     * bugs, because a seed that fails without the patch proves nothing about the patch.
     */
    BugResult control(CoreSources sources, Collection<BugResult> bugs)
            throws IOException, BugException, InterruptedException {
        List<Finding> findings = new ArrayList<>();
        try (BrokenCore core = new BrokenCore(CoreCompiler.compile(sources), materials.testClasses);
                Patience patience = new Patience()) {
            unitTests(core, patience, findings);
            scripts(sources, patience, findings);
            List<String> layers = Trials.all().stream().map(Trials::toString).toList();
            simulation(seedsOfControl(layers, bugs), core, patience, findings);
            for (String suite : List.of(
                    BugResult.REPLICAS,
                    BugResult.DISK,
                    BugResult.HOSTS,
                    BugResult.SLEEP,
                    BugResult.DEPLOYMENT,
                    BugResult.STORE,
                    BugResult.FAILOVER,
                    BugResult.WRONG,
                    BugResult.CANARY,
                    BugResult.TABLES)) {
                runtime(suite, seedsOfControl(List.of(suite), bugs), core, patience, findings);
            }
        }
        if (materials.jobTests != null) {
            try (BrokenCore core = new BrokenCore(Map.of(), materials.jobTests);
                    Patience patience = new Patience()) {
                for (String suite : BugResult.OF_JOBS) {
                    runtime(suite, seedsOfControl(List.of(suite), bugs), core, patience, findings);
                }
            }
        }
        return new BugResult(BugCampaign.CONTROL, sources.digest(), findings);
    }

    private long seedsOfControl(List<String> suites, Collection<BugResult> bugs) {
        return bugs.stream()
                .flatMap(bug -> bug.findings().stream())
                .filter(finding -> finding.noticed() != null && suites.contains(finding.suite()))
                .mapToLong(Finding::tried)
                .reduce(Math.min(effort.least, effort.most), Math::max);
    }

    private static String simulationOf(String id) {
        return switch (id.charAt(0)) {
            case 'B' -> BugResult.DEPLOYMENT;
            case 'D' -> BugResult.STORE;
            case 'J' -> BugResult.JOBS;
            case 'K' -> BugResult.DISK;
            case 'M' -> BugResult.FAILOVER;
            case 'N' -> BugResult.CANARY;
            case 'Q' -> BugResult.TABLES;
            case 'U' -> BugResult.HOSTS;
            case 'V' -> BugResult.HANDOVERS;
            case 'W' -> BugResult.WRONG;
            case 'Z' -> BugResult.SLEEP;
            default -> BugResult.REPLICAS;
        };
    }

    private void unitTests(BrokenCore core, Patience patience, List<Finding> findings) throws InterruptedException {
        if (materials.tests == null) {
            return;
        }
        long tried = 0;
        Optional<String> noticed = Optional.empty();
        for (String name : materials.tests.names()) {
            tried++;
            noticed = patience.with(TEST_CLASS_LIMIT, () -> UnitTests.run(name, core));
            if (noticed.isPresent()) {
                break;
            }
        }
        findings.add(new Finding(BugResult.UNIT_TESTS, tried, noticed.orElse(null)));
    }

    private void scripts(CoreSources sources, Patience patience, List<Finding> findings)
            throws IOException, BugException, InterruptedException {
        if (materials.scripts.isEmpty()) {
            return;
        }
        CoreSources asScriptsExpect;
        try {
            asScriptsExpect = ReferenceCore.of(sources);
        } catch (BugException sameLine) {
            return; // the bug changes a line in which the reference differs, so no script can judge it
        }
        BrokenCore core = new BrokenCore(CoreCompiler.compile(asScriptsExpect), null);
        long tried = 0;
        Optional<String> noticed = Optional.empty();
        for (ScriptFile script : materials.scripts) {
            tried++;
            noticed = patience.with(SCRIPT_LIMIT, () -> core.script(script));
            if (noticed.isPresent()) {
                break;
            }
        }
        findings.add(new Finding(BugResult.SCRIPTS, tried, noticed.orElse(null)));
    }

    private void runtime(String simulation, long seeds, BrokenCore core, Patience patience, List<Finding> findings)
            throws InterruptedException {
        long tried = 0;
        Optional<String> noticed = Optional.empty();
        while (noticed.isEmpty() && tried < seeds) {
            long seed = ++tried;
            noticed = patience.with(SEED_LIMIT, () -> core.seed(simulation, seed));
        }
        findings.add(new Finding(simulation, tried, noticed.orElse(null)));
    }

    /** Seed by seed, every way of running one in turn, so that the one that notices a bug soonest ends it. */
    private void simulation(long seeds, BrokenCore core, Patience patience, List<Finding> findings)
            throws InterruptedException {
        Map<Trials, Finding> found = new LinkedHashMap<>();
        List<Trials> open = new ArrayList<>(Trials.all());
        open.forEach(trials -> found.put(trials, new Finding(trials.toString(), 0, null)));
        boolean any = false;
        long least = effort.stopsAtFirst ? 0 : effort.least;
        for (long seed = 1; seed <= seeds && !open.isEmpty() && !(any && seed > least); seed++) {
            for (Trials trials : List.copyOf(open)) {
                long current = seed;
                Optional<String> noticed = patience.with(SEED_LIMIT, () -> core.seed(trials, current));
                found.put(trials, new Finding(trials.toString(), seed, noticed.orElse(null)));
                if (noticed.isPresent()) {
                    open.remove(trials);
                    any = true;
                }
            }
        }
        findings.addAll(found.values());
    }
}
