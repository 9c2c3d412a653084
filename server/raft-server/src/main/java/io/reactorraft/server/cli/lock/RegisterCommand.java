package io.reactorraft.server.cli.lock;

import io.reactorraft.coordination.internal.store.Key;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code register}: keeps a key for as long as a command runs. */
@Command(
        name = "register",
        sortOptions = false,
        description = "Keeps a key while a command runs, and exits as the command did.",
        footer = {
            "",
            "The key ends with a session, so it also goes about 15 s after this machine fails. If the"
                    + " session is lost, the command goes on, and the key is put again. The key also comes back after"
                    + " another registration of it has ended. Signals and child processes are handled as by"
                    + " 'raft-server lock'.",
            "",
            "Exit: 5 the cluster did not answer within --timeout, so the command was not run; 125 the"
                    + " cluster refused; 126, 127 the command cannot be run.",
            "",
            "Example: raft-server register services/orders/i1 10.0.0.7:8080 -- ./orders.sh"
        })
public final class RegisterCommand extends JobCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "VALUE", description = "The value, as UTF-8.")
    private String value = "";

    @Parameters(
            index = "2..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The command. All words after its first are its own.")
    private List<String> command = List.of();

    @Option(
            names = "--on-delete",
            paramLabel = "leave|put-back",
            description = "What follows the warning if somebody deletes the key. Default: leave.")
    private String onDelete = "leave";

    @Override
    public Integer call() throws InterruptedException {
        accepted(() -> Key.of(key));
        requireValue();
        boolean undoesDeletes = switch (onDelete) {
            case "leave" -> false;
            case "put-back" -> true;
            default -> throw wrongUsage("--on-delete takes leave or put-back");
        };
        try (HttpRegistration registration = new HttpRegistration(client, key, value, undoesDeletes, this::tell)) {
            return run(() -> register(registration), command, Duration.ZERO);
        }
    }

    /** If a script's variable for the value is empty, the command's first word would be registered, and its second word run. */
    private void requireValue() {
        List<String> words = spec.commandLine().getParseResult().originalArgs();
        int afterDashes = words.size() - words.indexOf("--") - 1;
        if (afterDashes == command.size() + 1 && !value.startsWith("-")) {
            throw wrongUsage("give a KEY and a VALUE before --");
        }
    }

    private static Acquired register(HttpRegistration registration) {
        registration.begin();
        return new Acquired(registration.shown(), GuardedJob.Trust.ENDLESS, Map.of());
    }
}
