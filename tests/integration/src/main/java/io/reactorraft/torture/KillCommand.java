package io.reactorraft.torture;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kill}: see {@link KillCampaign}. */
@Command(
        name = "kill",
        description = "SIGKILL at any moment of the stores' life; everything acknowledged must be there afterwards.",
        mixinStandardHelpOptions = true)
final class KillCommand implements Callable<Integer> {

    @Mixin
    private CampaignOptions options = new CampaignOptions();

    @Option(names = "--times", required = true, paramLabel = "N", description = "how many kills")
    private int times;

    @Option(
            names = "--subject",
            description = "stores (unless given): a log and snapshots; sqlite: three members with the SQLite example")
    private Subject subject = Subject.STORES;

    @Option(names = "--fault", description = "what the victim does wrong on purpose: ${COMPLETION-CANDIDATES}")
    private Fault fault = Fault.NONE;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return options.run(times, work -> new KillCampaign(work, times, subject, fault));
    }
}
