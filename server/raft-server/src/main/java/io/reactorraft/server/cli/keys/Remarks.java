package io.reactorraft.server.cli.keys;

import io.reactorraft.server.text.SettingText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The keys that an import leaves out, or does not store as their author may expect. For one thread. */
final class Remarks {

    /** A dry run names all keys. */
    static final int MAX_NAMED = 5;

    /** Each has a count in the result for programs, and a line for people. */
    enum Kind {
        OF_SESSION("ofSessions", "left out %s that belonged to a session"),
        EXPIRED("expired", "left out %s that had expired"),
        LEASED("leased", "left out %s with a lease of etcd, since the export does not say when a lease ends"),
        FOLDER("folders", "left out %s that only marked a folder"),
        INVALID("invalid", "left out %s that this store cannot hold"),
        RENAMED("renamed", "removed the leading slash from %s, since no key here begins with a slash"),
        FLAGS("droppedFlags", "dropped Consul's flags of %s, since keys have no flags here"),
        NAMESPACE("droppedNamespaces", "dropped Consul's namespace or partition of %s");

        private final String field;
        private final String line;

        Kind(String field, String line) {
            this.field = field;
            this.line = line;
        }
    }

    private final Map<Kind, List<String>> keys = new EnumMap<>(Kind.class);
    private final List<String> onTheFile = new ArrayList<>();

    void add(Kind kind, String key) {
        keys.computeIfAbsent(kind, _ -> new ArrayList<>()).add(key);
    }

    void addOnTheFile(String line) {
        onTheFile.add(line);
    }

    List<String> lines(int maxNamed) {
        List<String> lines = new ArrayList<>(onTheFile);
        keys.forEach((kind, all) -> {
            String named = all.stream()
                    .limit(maxNamed)
                    .map(key -> "'" + SettingText.shown(key) + "'")
                    .collect(Collectors.joining(", "));
            String rest =
                    all.size() > maxNamed ? " and " + (all.size() - maxNamed) + " more (--dry-run names all)" : "";
            lines.add(kind.line.formatted(Steps.keys(all.size())) + ": " + named + rest);
        });
        return lines;
    }

    /** Returns the result with the counts. Two of them are there even if they are 0, as programs expect. */
    ObjectNode countIn(ObjectNode result) {
        result.put(Kind.EXPIRED.field, 0).put(Kind.OF_SESSION.field, 0);
        keys.forEach((kind, all) -> result.put(kind.field, all.size()));
        return result;
    }
}
