package io.reactorraft.server.cli.serve;

import io.reactorraft.Ending;
import io.reactorraft.RaftVersion;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Logging;
import io.reactorraft.server.cli.console.Signals;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.options.PrintedConfig;
import io.reactorraft.server.member.Server;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** {@code serve}: one member, until it is told to stop or fails. */
@Command(
        name = "serve",
        sortOptions = false,
        sortSynopsis = false,
        description = "Runs one member of a cluster.",
        footer = {
            "",
            "A flag that is not given is taken from the environment, --http-listen from RAFT_HTTP_LISTEN, else from the"
                    + " file of --config.",
            "TIME is 500ms, 1.5s or 1m30s; SIZE is 65536, 64KiB or 1.5GiB. SIGTERM stops the member, SIGHUP is ignored.",
            "Exit: 0 stopped; 1 refused or failed; 2 wrong configuration; 4 no restart helps."
        })
public final class ServeCommand extends Subcommand implements Callable<Integer> {

    private static final Logger LOG = LoggerFactory.getLogger(ServeCommand.class);

    private final Map<String, String> environment;

    @Mixin
    private final ServeOptions options = new ServeOptions();

    @Option(
            names = "--print-config",
            fallbackValue = FlagValues.YES,
            description = "Shows all settings that hold, and where each comes from, and ends.")
    private boolean printConfig;

    /** With the whole environment: not all that this command heeds begins with {@code RAFT_}. */
    public ServeCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (printConfig) {
            root.lines.print(PrintedConfig.of(spec));
            return ExitCode.DONE;
        }
        ServerConfig config = accepted(() -> ServeSettings.check(options, root.lines::println));
        Logging.use(options.logFormat);
        LOG.info("raft-server {} starts as {}, on Java {}", RaftVersion.text(), config.id(), Runtime.version());
        Set<String> unknown = LayeredDefaults.unknownVariables(LayeredDefaults.variables(environment), spec);
        if (!unknown.isEmpty()) {
            LOG.warn("These variables set nothing, for there are no such flags: {}", String.join(", ", unknown));
        }
        if (!config.clusterId().equals(SettingText.clean(options.clusterId))) {
            LOG.warn(
                    "{} keeps the cluster id '{}', under which an earlier version made it",
                    config.dataDir(),
                    SettingText.shown(config.clusterId()));
        }
        if (!config.ports().security().optional().isEmpty()) {
            LOG.warn("--transition: peers or clients may come without TLS or tokens; leave it out once all have them");
        }
        if (config.sync() == ServerConfig.Sync.NONE) {
            LOG.warn("--sync none: acknowledged writes may be lost where this machine loses power");
        }

        Sinks.Empty<Void> asked = Sinks.empty();
        StopGuard guard = StopGuard.start(asked::tryEmitEmpty, root.err);
        Signals.handle(guard::stop, () -> LOG.info("SIGHUP is ignored: SIGTERM stops this member"));
        MemberFile started = MemberFile.of(config.id(), config.clusterId(), config.initialCluster());
        Server server = new Server(config, RaftVersion.number());
        HeapGuard.start(server::hasHaltedForMemory);
        return guard.exitCode(run(server, () -> started.write(config.dataDir()), asked.asMono()));
    }

    /**
     * Runs the server until it ends or {@code asked} completes; answers the exit code.
     *
     * @param started runs once it started; it may block
     */
    int run(Server server, Runnable started, Mono<Void> asked) {
        Mono<Integer> life = server.start()
                .publishOn(RaftSchedulers.blocking())
                .doOnNext(ready -> started.run())
                .doOnNext(ready -> root.lines.println(
                        "ready id=" + ready.id() + " http=" + ready.http() + " peer=" + ready.peer()))
                .doOnNext(ready -> Systemd.tellReady(environment))
                .then(server.closed())
                .map(this::ended)
                .onErrorResume(failure -> Mono.fromSupplier(() -> failed(failure)));
        return Mono.firstWithSignal(life, asked.thenReturn(ExitCode.DONE))
                .flatMap(first -> server.stop().thenReturn(first))
                .blockOptional()
                .orElse(ExitCode.REFUSED);
    }

    private int ended(Ending ending) {
        if (ending == Ending.REMOVED) {
            root.err.println("raft-server serve: " + SettingText.clean(options.id)
                    + " was removed from its cluster: its data directory is not to be used again");
            return ExitCode.HOPELESS;
        }
        return ExitCode.DONE;
    }

    private int failed(Throwable failure) {
        root.err.println("raft-server serve: " + ExitCode.line(failure));
        LOG.debug("What ended this process", failure);
        return ExitCode.of(failure);
    }
}
