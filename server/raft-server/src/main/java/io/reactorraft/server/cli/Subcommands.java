package io.reactorraft.server.cli;

import io.reactorraft.server.cli.cluster.BackupCommand;
import io.reactorraft.server.cli.cluster.LeadershipCommand;
import io.reactorraft.server.cli.cluster.MemberCommand;
import io.reactorraft.server.cli.cluster.MembersCommand;
import io.reactorraft.server.cli.cluster.SettingsCommand;
import io.reactorraft.server.cli.cluster.SnapshotCommand;
import io.reactorraft.server.cli.cluster.StatusCommand;
import io.reactorraft.server.cli.cluster.TransferCommand;
import io.reactorraft.server.cli.keys.CompactCommand;
import io.reactorraft.server.cli.keys.DeleteCommand;
import io.reactorraft.server.cli.keys.GetCommand;
import io.reactorraft.server.cli.keys.ImportCommand;
import io.reactorraft.server.cli.keys.PutCommand;
import io.reactorraft.server.cli.keys.RangeCommand;
import io.reactorraft.server.cli.keys.TransactionCommand;
import io.reactorraft.server.cli.keys.WatchCommand;
import io.reactorraft.server.cli.lock.ListCommand;
import io.reactorraft.server.cli.lock.LockCommand;
import io.reactorraft.server.cli.lock.RegisterCommand;
import io.reactorraft.server.cli.offline.CertsCommand;
import io.reactorraft.server.cli.offline.RestoreCommand;
import io.reactorraft.server.cli.offline.WalCommand;
import io.reactorraft.server.cli.serve.CheckConfigCommand;
import io.reactorraft.server.cli.serve.DemoCommand;
import io.reactorraft.server.cli.serve.ServeCommand;
import java.util.List;
import java.util.Map;

/** The commands by name. To load and build all of them costs more than a short command's own work, so each is made on demand. */
final class Subcommands {

    /** In the order of the help. */
    static final List<String> NAMES = List.of(
            "serve",
            "demo",
            "certs",
            "check-config",
            "put",
            "get",
            "delete",
            "range",
            "watch",
            "transaction",
            "import",
            "compact",
            "register",
            "lock",
            "locks",
            "sessions",
            "status",
            "leadership",
            "settings",
            "snapshot",
            "members",
            "member",
            "transfer",
            "backup",
            "restore",
            "wal",
            "completion");

    private Subcommands() {}

    /** The command that the arguments begin with. The help, the completion and the hints on an unknown command need all. */
    static List<String> neededFor(String[] arguments) {
        String first = arguments.length == 0 ? "" : arguments[0];
        return NAMES.contains(first) && !first.equals("completion") ? List.of(first) : NAMES;
    }

    static Object create(String name, Map<String, String> environment) {
        return switch (name) {
            case "serve" -> new ServeCommand(environment);
            case "demo" -> new DemoCommand();
            case "certs" -> new CertsCommand();
            case "check-config" -> new CheckConfigCommand();
            case "put" -> new PutCommand(environment);
            case "get" -> new GetCommand();
            case "delete" -> new DeleteCommand(environment);
            case "range" -> new RangeCommand();
            case "watch" -> new WatchCommand();
            case "transaction" -> new TransactionCommand(environment);
            case "import" -> new ImportCommand();
            case "compact" -> new CompactCommand();
            case "register" -> new RegisterCommand();
            case "lock" -> new LockCommand();
            case "locks" -> new ListCommand.Locks();
            case "sessions" -> new ListCommand.Sessions();
            case "status" -> new StatusCommand();
            case "leadership" -> new LeadershipCommand();
            case "settings" -> new SettingsCommand();
            case "snapshot" -> new SnapshotCommand();
            case "members" -> new MembersCommand();
            case "member" -> new MemberCommand();
            case "transfer" -> new TransferCommand();
            case "backup" -> new BackupCommand();
            case "restore" -> new RestoreCommand();
            case "wal" -> new WalCommand();
            case "completion" -> new CompletionCommand();
            default -> throw new IllegalArgumentException("there is no command " + name);
        };
    }
}
