package io.reactorraft.server.cli.serve;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.member.ServerConfig;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code check-config}: whether {@code serve} would start with the same flags, environment and file. */
@Command(
        name = "check-config",
        sortOptions = false,
        sortSynopsis = false,
        description =
                "Says whether 'serve' accepts these settings, and can read the files that they name. Starts nothing.")
public final class CheckConfigCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private final ServeOptions options = new ServeOptions();

    @Override
    public Integer call() {
        try {
            ServerConfig config = ServeSettings.check(options, ignored -> {});
            config.ports().security().check().forEach(warning -> root.err.println("warning: " + warning));
            root.out.println("ok: " + config.id() + " of cluster " + config.clusterId() + " in " + config.dataDir());
            return ExitCode.DONE;
        } catch (IllegalArgumentException | IOException wrong) {
            throw wrongUsage(wrong.getMessage());
        }
    }
}
