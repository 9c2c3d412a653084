package io.reactorraft.server.cli.serve;

import io.reactorraft.RaftVersion;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Logging;
import io.reactorraft.server.cli.console.Signals;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.member.Server;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** {@code demo}: a whole cluster in one process, with real sockets and real logs, to be played with. */
@Command(name = "demo", description = "Runs a whole cluster in this process, to look around. Ctrl-C ends it.")
public final class DemoCommand extends Subcommand implements Callable<Integer> {

    private static final int MAX_NODES = 9;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Members. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Where the logs lie, to find them again next time. Default: a folder that is removed at the end.")
    private @Nullable Path dataDir;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            defaultValue = "8001",
            description =
                    "Where the first member listens for HTTP, the others on the ports behind it; 0 picks free"
                            + " ones. The ports for the Java client are 1000 higher, or any free ones. Default: ${DEFAULT-VALUE}.")
    private int httpPort;

    @Override
    public Integer call() {
        refuse(nodes < 1 || nodes > MAX_NODES, "--nodes " + nodes + " is not 1 to " + MAX_NODES);
        refuse(
                httpPort < 0 || httpPort > HostPort.MAX_PORT - nodes + 1,
                "--http-port " + httpPort + " leaves no " + nodes + " ports from there to " + HostPort.MAX_PORT);
        Logging.forDemo();
        Sinks.Empty<Void> asked = Sinks.empty();
        StopGuard guard = StopGuard.start(asked::tryEmitEmpty, root.err);
        Signals.handle(guard::stop, guard::stop);
        try (DemoFolder folder = accepted(() -> DemoFolder.open(dataDir, nodes))) {
            return guard.exitCode(run(folder.configs(httpPort), folder, asked.asMono()));
        }
    }

    private void refuse(boolean wrong, String why) {
        if (wrong) {
            throw wrongUsage(why);
        }
    }

    private int run(List<ServerConfig> configs, DemoFolder folder, Mono<Void> asked) {
        List<Server> servers = configs.stream()
                .map(config -> new Server(config, RaftVersion.number()))
                .toList();
        Mono<Integer> life = Flux.merge(servers.stream().map(Server::start).toList())
                .collectList()
                .doOnNext(ready -> root.lines.print(welcome(configs, folder.path())))
                .then(Flux.merge(servers.stream().map(this::played).toList()).then())
                .thenReturn(ExitCode.DONE)
                .onErrorResume(failure -> Mono.fromSupplier(() -> {
                    root.err.println("raft-server demo: "
                            + ExitCode.line(failure).replaceAll("--(http|rsocket)-listen", "--http-port"));
                    return ExitCode.of(failure);
                }));
        return Mono.firstWithSignal(life, asked.thenReturn(ExitCode.DONE))
                .flatMap(first ->
                        Mono.when(servers.stream().map(Server::stop).toList()).thenReturn(first))
                .blockOptional()
                .orElse(ExitCode.REFUSED);
    }

    /** Shows who comes to lead until the member ends; each speaks of itself, so nothing is said twice. */
    private Mono<Void> played(Server server) {
        Mono<Void> shown = server.leadership()
                .filter(leadership -> leadership.leading())
                .doOnNext(leadership ->
                        root.lines.println("leader " + leadership.leaderId() + " (term " + leadership.term() + ")"))
                .then();
        return Mono.when(shown, server.closed());
    }

    static String welcome(List<ServerConfig> members, Path folder) {
        HostPort first = members.get(0).httpListen();
        HostPort last = members.get(members.size() - 1).httpListen();
        String addresses = members.stream()
                .map(member -> "\"" + member.ports().rsocket() + "\"")
                .collect(Collectors.joining(", "));
        String urls = members.stream()
                .map(member -> "  " + member.id() + "  http://" + member.httpListen() + "\n")
                .collect(Collectors.joining());
        return members.size() + " members, logs in " + folder + "\n" + urls + """
                Try, at any of them:
                  curl -X PUT --data-binary hello http://%1$s/v1/kv/greeting
                  curl http://%2$s/v1/kv/greeting
                  curl -N http://%1$s/v1/leadership
                  curl http://%1$s/v1/status
                In a browser, to see the members and the keys:
                  http://%1$s/
                From Java:
                  RaftClient.builder(%3$s).build()
                Ctrl-C ends it. Who leads:
                """.formatted(first, last, addresses);
    }
}
