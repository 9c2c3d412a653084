package io.reactorraft.simulation;

import io.reactorraft.simulation.BugResult.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the suites against one copy of the core, each until it notices something. A bug of the runtime gets one simulation alone, by the first letter of its id. */
final class BugTrial {

    /** A seed takes a few hundredths of a second. */
    static final Duration SEED_LIMIT = Duration.ofSeconds(30);

    private static final Duration SCRIPT_LIMIT = Duration.ofSeconds(30);
    private static final Duration TEST_CLASS_LIMIT = Duration.ofSeconds(60);

    private final Materials materials;
    private final Seeds seeds;

    /**
     * What there is to run.
     *
     * @param testClasses the folder of the core's compiled tests; null: these are left out
     * @param tests those tests; null as well
     * @param scripts conformance scripts; empty: these are left out
     */
    record Materials(@Nullable Path testClasses, @Nullable UnitTests tests, List<ScriptFile> scripts) {}

    /**
     * How many seeds.
     *
     * @param most each way of running seeds gets, until one of them notices something
     * @param least each way gets, even where another has noticed something
     */
    record Seeds(long most, long least) {}

    BugTrial(Materials materials, Seeds seeds) {
        this.materials = materials;
        this.seeds = seeds;
    }

    BugResult run(String id, CoreSources sources) throws IOException, BugException, InterruptedException {
        BrokenCore core = new BrokenCore(CoreCompiler.compile(sources), materials.testClasses);
        List<Finding> findings = new ArrayList<>();
        try (Patience patience = new Patience()) {
            boolean isOfRuntime = sources.hasBrokenRuntime() || simulationOf(id).equals(BugResult.DISK);
            if (!isOfRuntime) {
                unitTests(core, patience, findings);
            }
            // Only the core's own tests have a record that breaks a tie.
            if (!isOfRuntime && !id.startsWith("G")) {
                scripts(sources, patience, findings);
                simulation(core, patience, findings);
            }
            if (id.equals(BugCampaign.CONTROL)) {
                runtime(BugResult.REPLICAS, core, patience, findings);
                runtime(BugResult.DISK, core, patience, findings);
                runtime(BugResult.DEPLOYMENT, core, patience, findings);
                runtime(BugResult.STORE, core, patience, findings);
            } else if (isOfRuntime) {
                runtime(simulationOf(id), core, patience, findings);
            }
        }
        return new BugResult(id, sources.digest(), findings);
    }

    private static String simulationOf(String id) {
        return switch (id.charAt(0)) {
            case 'B' -> BugResult.DEPLOYMENT;
            case 'D' -> BugResult.STORE;
            case 'K' -> BugResult.DISK;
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

    private void runtime(String simulation, BrokenCore core, Patience patience, List<Finding> findings)
            throws InterruptedException {
        long tried = 0;
        Optional<String> noticed = Optional.empty();
        while (noticed.isEmpty() && tried < seeds.most) {
            long seed = ++tried;
            noticed = patience.with(SEED_LIMIT, () -> core.seed(simulation, seed));
        }
        findings.add(new Finding(simulation, tried, noticed.orElse(null)));
    }

    /** Seed by seed, every way of running one in turn, so that the one that notices a bug soonest ends it. */
    private void simulation(BrokenCore core, Patience patience, List<Finding> findings) throws InterruptedException {
        Map<Trials, Finding> found = new LinkedHashMap<>();
        List<Trials> open = new ArrayList<>(Trials.all());
        open.forEach(trials -> found.put(trials, new Finding(trials.toString(), 0, null)));
        boolean any = false;
        for (long seed = 1; seed <= seeds.most && !open.isEmpty() && !(any && seed > seeds.least); seed++) {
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
