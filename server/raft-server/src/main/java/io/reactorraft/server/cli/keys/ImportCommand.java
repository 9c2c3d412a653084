package io.reactorraft.server.cli.keys;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.keys.ImportPreview.Effect;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code import}: puts the keys of an export. The whole input is checked before the first write. */
@Command(
        name = "import",
        sortOptions = false,
        description = "Puts the keys that 'range -o json', etcd or Consul has exported.",
        footer = {
            "",
            "Reads what 'raft-server range -o json', 'etcdctl get PREFIX --prefix -w json' or 'consul kv"
                    + " export' prints, in UTF-8 or UTF-16. Snapshots, backups and compressed files cannot be"
                    + " imported.",
            "",
            "With --flat, {\"db\": {\"port\": 5432}} and {\"db/port\": \"5432\"} both give the key db/port. Numbers"
                    + " and booleans are stored as the file spells them. An array, a null and a repeated key are"
                    + " rejected. An empty object is left out.",
            "",
            "Checks the whole input first. Uses one transaction if the keys fit, and otherwise works in"
                    + " steps. A key keeps its deadline, as measured with the local clock. Expired keys and keys of"
                    + " sessions or leases are left out. So is a folder marker, which ends with a slash and has no"
                    + " value. Any other null or empty value is imported as an empty value.",
            "",
            "A leading slash is removed, and a file that has both forms of a key is rejected. So is a file"
                    + " with a key or value that the store does not allow. In a handwritten Consul file, an entry with"
                    + " a leading slash or a null value needs \"flags\": 0. An export that etcd's --limit has"
                    + " truncated is imported with a warning. So is an empty file.",
            "",
            "With -o json, the result counts such keys in expired, ofSessions, leased, folders, invalid,"
                    + " renamed, droppedFlags and droppedNamespaces."
        })
public final class ImportCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "FILE", description = "The keys; - is standard input.")
    private String file = "";

    @Option(
            names = "--dry-run",
            fallbackValue = FlagValues.YES,
            description = "Shows which keys would be created or overwritten, and changes nothing. With -o json,"
                    + " prints wouldImport, create, overwrite and same.")
    private boolean dryRun;

    @Mixin
    private final ImportOptions options = new ImportOptions();

    @Override
    public Integer call() throws IOException {
        Endpoints endpoints = new Endpoints(client);
        Remarks remarks = new Remarks();
        List<ExportedKey> keys = ExportReader.read(file, options, Instant.now(), remarks);
        return dryRun ? preview(endpoints, keys, remarks) : put(endpoints, keys, remarks);
    }

    private int put(Endpoints endpoints, List<ExportedKey> keys, Remarks remarks) throws IOException {
        Steps steps = new Steps(endpoints, List.of(), this::tell);
        try {
            for (ExportedKey each : keys) {
                Instant now = Instant.now();
                if (admit(each, now, remarks)) {
                    steps.add(each.put(now), each.bytes());
                }
            }
            steps.commit();
        } catch (RequestFailedException failed) {
            throw steps.stoppedBy(failed, "imported");
        } finally {
            remarks.lines(Remarks.MAX_NAMED).forEach(this::tell); // they hold for the steps before a failure, too
        }
        return show(
                remarks.countIn(steps.result().put("imported", steps.changes())),
                steps.line("imported", steps.changes()));
    }

    private int preview(Endpoints endpoints, List<ExportedKey> keys, Remarks remarks) throws IOException {
        Instant now = Instant.now();
        List<ExportedKey> admitted =
                keys.stream().filter(each -> admit(each, now, remarks)).toList();
        remarks.lines(Integer.MAX_VALUE).forEach(this::tell);
        ObjectNode result = remarks.countIn(Json.object().put("dryRun", true).put("wouldImport", admitted.size()));
        for (Effect effect : Effect.values()) {
            result.putArray(EnumNames.of(effect));
        }
        ImportPreview.of(endpoints, admitted).forEach((key, effect) -> {
            result.withArrayProperty(EnumNames.of(effect)).add(key);
            if (!client.json()) {
                root.out.println("%-9s  %s".formatted(EnumNames.of(effect), SettingText.shown(key)));
            }
        });
        int overwritten = result.path(EnumNames.of(Effect.OVERWRITE)).size();
        return show(
                result,
                "would import " + Steps.keys(admitted.size()) + ", and overwrite " + overwritten
                        + "; nothing was changed");
    }

    /** Returns false for a key that is left out because of its lifetime, and notes why. */
    private static boolean admit(ExportedKey key, Instant now, Remarks remarks) {
        if (key.ofSession() || key.hasExpired(now)) {
            remarks.add(
                    key.ofSession() ? Remarks.Kind.OF_SESSION : Remarks.Kind.EXPIRED,
                    key.key().toString());
            return false;
        }
        return true;
    }
}
