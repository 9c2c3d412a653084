package io.reactorraft.server.cli.keys;

import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Finds out by reads alone what an import would do to each key. Blocks: for the main thread. */
final class ImportPreview {

    /** So few keys are looked up one by one, since their common prefix may hold many others. */
    static final int MAX_SINGLE_READS = 16;

    /** {@code SAME} means that the key has this value already, and has a lifetime neither in the store nor in the file. */
    enum Effect {
        CREATE,
        OVERWRITE,
        SAME
    }

    private final Endpoints endpoints;
    private final Map<String, ExportedKey> imported = new HashMap<>();
    private final Map<String, Effect> effects = new TreeMap<>();

    private ImportPreview(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** The effects, sorted by key. */
    static Map<String, Effect> of(Endpoints endpoints, List<ExportedKey> keys) throws IOException {
        ImportPreview preview = new ImportPreview(endpoints);
        for (ExportedKey each : keys) {
            String name = each.key().toString();
            preview.imported.put(name, each);
            preview.effects.put(name, Effect.CREATE);
        }
        preview.lookUp(List.copyOf(preview.effects.keySet()));
        return preview.effects;
    }

    /** A token may have the right to several folders, and not to what is above them. Then longer prefixes are tried. */
    private void lookUp(List<String> sorted) throws IOException {
        if (sorted.size() <= MAX_SINGLE_READS) {
            for (String key : sorted) {
                new Pages(endpoints, key, 1).next().forEach(this::compare);
            }
            return;
        }
        String prefix = commonPrefix(sorted.get(0), sorted.get(sorted.size() - 1));
        if (prefix.isEmpty() || !tryRange(prefix)) {
            for (List<String> group : byNextCharacter(sorted, prefix.length()).values()) {
                lookUp(group);
            }
        }
    }

    private static String commonPrefix(String first, String last) {
        int[] characters = first.codePoints().toArray();
        return new String(
                characters, 0, Arrays.mismatch(characters, last.codePoints().toArray()));
    }

    private static Map<Integer, List<String>> byNextCharacter(List<String> keys, int at) {
        return keys.stream().collect(Collectors.groupingBy(key -> key.length() > at ? key.codePointAt(at) : -1));
    }

    /** Returns false if the caller may not read this prefix. */
    private boolean tryRange(String prefix) throws IOException {
        Pages pages = new Pages(endpoints, prefix, RangeCommand.PAGE);
        try {
            while (pages.hasNext()) {
                pages.next().forEach(this::compare);
            }
            return true;
        } catch (RequestFailedException failed) {
            if (!failed.problem().equals("forbidden")) {
                throw failed;
            }
            return false;
        }
    }

    private void compare(JsonNode stored) {
        String name = stored.path("key").asString();
        ExportedKey wanted = imported.get(name);
        if (wanted != null) {
            boolean hasLifetime = wanted.expiresAt() != null || stored.has("expiresAt") || stored.has("session");
            boolean isSame = !hasLifetime && wanted.value().equals(EntryFields.textOrValue(stored));
            effects.put(name, isSame ? Effect.SAME : Effect.OVERWRITE);
        }
    }
}
