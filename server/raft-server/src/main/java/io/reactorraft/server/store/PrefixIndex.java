package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the watchers whose prefix matches a key, at a cost that does not depend on the number of other watchers. It
 * makes one lookup for each prefix length in use. Only the worker of {@link Watches} uses it.
 */
final class PrefixIndex {

    private final Map<ByteString, Set<Watcher>> byPrefix = new HashMap<>();
    private final TreeMap<Integer, Integer> prefixesOfLength = new TreeMap<>();

    boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    void add(Watcher watcher) {
        Set<Watcher> same = byPrefix.computeIfAbsent(watcher.prefix(), prefix -> new LinkedHashSet<>());
        if (same.isEmpty()) {
            prefixesOfLength.merge(watcher.prefix().size(), 1, Integer::sum);
        }
        same.add(watcher);
    }

    void remove(Watcher watcher) {
        Set<Watcher> same = byPrefix.get(watcher.prefix());
        if (same == null || !same.remove(watcher) || !same.isEmpty()) {
            return;
        }
        byPrefix.remove(watcher.prefix());
        prefixesOfLength.computeIfPresent(
                watcher.prefix().size(), (length, count) -> count == 1 ? null : Integer.valueOf(count - 1));
    }

    /** Returns a new list of the watchers whose prefix matches the key. */
    List<Watcher> under(ByteString key) {
        List<Watcher> found = new ArrayList<>();
        for (int length : prefixesOfLength.headMap(key.size(), true).keySet()) {
            Set<Watcher> same = byPrefix.get(key.substring(0, length));
            if (same != null) {
                found.addAll(same);
            }
        }
        return found;
    }

    /** Returns a new list of all watchers. */
    List<Watcher> all() {
        List<Watcher> found = new ArrayList<>();
        byPrefix.values().forEach(found::addAll);
        return found;
    }
}
