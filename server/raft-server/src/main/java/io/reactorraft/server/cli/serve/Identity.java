package io.reactorraft.server.cli.serve;

import io.reactorraft.server.cli.options.FormerText;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.LogInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The member, the cluster and the directory that the settings name. New names are {@linkplain SettingText#clean clean}. A
 * directory that an earlier version made under {@linkplain FormerText another form} of the same text keeps its names.
 *
 * @param known what the directory says of itself; null where it is new
 */
record Identity(
        Path dataDir, String id, String clusterId, @Nullable MemberFile known) {

    private static final String LOG = "wal";

    /** Finds out; reads the directory, so it blocks. */
    static Identity of(Path typedDir, String typedId, String typedClusterId) {
        Set<String> ids = FormerText.of(typedId);
        ids.add(SettingText.clean(typedId));
        Path dataDir = dataDir(typedDir, ids);
        MemberFile known = MemberFile.read(dataDir);
        String id = known != null && ids.contains(known.id()) ? known.id() : SettingText.clean(typedId);
        return new Identity(dataDir, id, clusterId(dataDir, known, id, typedClusterId), known);
    }

    /** Whether the directory began as this member of this cluster. */
    boolean isKnown() {
        return known != null && known.id().equals(id) && known.clusterId().equals(clusterId);
    }

    private static Path dataDir(Path typed, Set<String> ids) {
        Path clean = Path.of(SettingText.clean(typed.toString()));
        Set<Path> forms = new LinkedHashSet<>();
        FormerText.of(typed.toString()).forEach(form -> forms.add(Path.of(form)));
        for (Path each : forms) {
            if (!each.equals(clean) && isUsedBy(each, ids)) {
                return each;
            }
        }
        return clean;
    }

    private static boolean isUsedBy(Path directory, Set<String> ids) {
        MemberFile file = MemberFile.read(directory);
        // Without that file, a member was killed at its first start.
        return file == null ? Files.isDirectory(directory.resolve(LOG)) : ids.contains(file.id());
    }

    private static String clusterId(Path dataDir, @Nullable MemberFile known, String id, String typed) {
        String clean = SettingText.clean(typed);
        Set<String> forms = FormerText.of(typed);
        forms.add(clean);
        String stored = known != null && known.id().equals(id) ? known.clusterId() : null;
        if (known == null && forms.size() > 1 && Files.isDirectory(dataDir.resolve(LOG))) {
            stored = logged(dataDir); // it was killed at its first start, before it wrote the other file
        }
        return stored != null && (forms.contains(stored) || means(stored, clean)) ? stored : clean;
    }

    /** Whether a stored id is this one with something around it. A pair of quotes alone, which now means no id, was one. */
    private static boolean means(String stored, String clean) {
        return FormerText.surrounds(stored, clean)
                || (FormerText.surrounds(stored, "") && clean.equals(ServeOptions.DEFAULT_CLUSTER_ID));
    }

    private static @Nullable String logged(Path dataDir) {
        try {
            LogStore.Owner owner = LogInspection.of(dataDir).owner();
            return owner == null ? null : owner.clusterId();
        } catch (IOException | StartRefusedException unreadable) {
            return null; // the start is about to say why
        }
    }
}
