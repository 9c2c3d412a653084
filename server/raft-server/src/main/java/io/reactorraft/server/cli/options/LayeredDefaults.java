package io.reactorraft.server.cli.options;

import io.reactorraft.server.text.SettingText;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Supplies the value of a flag that is not on the command line: from its environment variable, else from the file. The
 * flags are the only schema: {@code --http-listen} is {@code RAFT_HTTP_LISTEN} and {@code http-listen}.
 */
public final class LayeredDefaults implements IDefaultValueProvider {

    static final String PREFIX = "RAFT_";

    private static final Pattern LIKE_OURS = Pattern.compile("(?i)\\W*raft[_\\p{Pd}\\u2212]");

    /** In a locale without UTF-8, Java replaces each byte of the mark. */
    private static final Pattern BYTE_ORDER_MARK = Pattern.compile("^[\\uFEFF\\uFFFD]+");

    /** About the command line itself: not settings. */
    private static final Set<String> NOT_IN_A_FILE = Set.of("config", "profile", "print-config", "help", "version");

    /** Whom the commands ask, and how they answer; somebody may have them for all. */
    private static final Set<String> CLIENT_VARIABLES =
            CommandSpec.forAnnotatedObject(new ClientOptions()).options().stream()
                    .map(option -> variable(name(option)))
                    .collect(Collectors.toUnmodifiableSet());

    /** May have any character, so it is taken as written. Elsewhere {@code ${NAME}} can only mean a variable. */
    private static final String CLUSTER_ID = "cluster-id";

    private static final Set<String> LOG_VARIABLES = Set.of("RAFT_OUTPUT", "RAFT_DATA_DIR");

    private final Map<String, String> environment;
    private final @Nullable SettingsFile file;

    public LayeredDefaults(Map<String, String> environment, @Nullable SettingsFile file) {
        this.environment = environment;
        this.file = file;
    }

    /**
     * For the commands beside {@code serve}. They are run where a server's variables are set, in its container for instance,
     * and what that one is must not become what they do: {@code RAFT_LEARNER} would demote whoever {@code member add} moves.
     */
    public static LayeredDefaults beside(
            Map<String, String> environment, String command, @Nullable SettingsFile profile) {
        Map<String, String> own = new HashMap<>(environment);
        own.keySet().retainAll(command.equals("wal") ? LOG_VARIABLES : CLIENT_VARIABLES);
        return new LayeredDefaults(own, profile);
    }

    /**
     * Our variables under the names that we know them by. In a file of variables that an editor saved, a name may begin with a
     * byte-order mark; and people write names in small letters, or with the dashes of the flag.
     *
     * @throws IllegalArgumentException if a name only looks like one of ours. Ignoring it would put another value in force
     */
    public static Map<String, String> variables(Map<String, String> environment) {
        Map<String, String> ours = new HashMap<>();
        environment.forEach((name, value) -> {
            String visible = Normalizer.normalize(name, Normalizer.Form.NFKC).replaceAll("\\p{Cf}", "");
            if (LIKE_OURS.matcher(visible).lookingAt()) {
                String known = SettingText.plain(BYTE_ORDER_MARK.matcher(name).replaceFirst(""))
                        .replace('-', '_')
                        .toUpperCase(Locale.ROOT);
                if (known.startsWith(PREFIX) && (known.equals(name) || !environment.containsKey(known))) {
                    ours.put(known, value);
                }
            }
        });
        return ours;
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return null;
        }
        String name = name(option);
        if (NOT_IN_A_FILE.contains(name)) {
            return null;
        }
        String meant = meant(name);
        // Picocli fills ${NAME} in, and makes one dollar sign of two. Doubled ones come out as they were typed.
        return meant == null ? null : meant.replace("$", "$$");
    }

    /** The value in the environment or in the file; null where it is in neither. */
    @Nullable
    String meant(String name) {
        String value = isSet(name) ? environment.get(variable(name)) : null;
        if (value != null) {
            return filled(name, value);
        }
        String ofFile = file == null ? null : file.values().get(name);
        if (file == null || ofFile == null) {
            return null;
        }
        String meant = filled(name, ofFile);
        return SecurityOptions.FILES_BESIDE.matcher(name).matches() ? beside(file.path(), meant) : meant;
    }

    private static String beside(Path file, String named) {
        try {
            return file.resolveSibling(FlagValues.path(named)).toString();
        } catch (TypeConversionException malformed) {
            return named; // which is refused where the flag is read, with the place that it came from
        }
    }

    private static String filled(String name, String value) {
        return name.equals(CLUSTER_ID) ? value : FormerText.withVariables(value);
    }

    /** A variable that is empty, or holds nothing but a line end or a pair of quotes, counts as absent. */
    private boolean isSet(String name) {
        return !SettingText.clean(environment.getOrDefault(variable(name), "")).isEmpty();
    }

    /** Where the value came from, for a message that refuses it; empty where it is the flag's own default. */
    public String source(OptionSpec option) {
        String name = name(option);
        if (isSet(name)) {
            return variable(name);
        }
        return file == null || !file.values().containsKey(name)
                ? ""
                : file.path() + ":" + file.lines().get(name);
    }

    public static Set<String> names(CommandSpec command) {
        return command.options().stream()
                .map(LayeredDefaults::name)
                .filter(name -> !NOT_IN_A_FILE.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Variables that look like ours and are not, in their order: a misspelt one, or one that Kubernetes set. */
    public static Set<String> unknownVariables(Map<String, String> environment, CommandSpec command) {
        Set<String> known =
                names(command).stream().map(LayeredDefaults::variable).collect(Collectors.toSet());
        known.add(variable("config"));
        known.addAll(CLIENT_VARIABLES);
        return environment.keySet().stream()
                .filter(variable -> variable.startsWith(PREFIX) && !known.contains(variable))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public static String variable(String name) {
        return PREFIX + name.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** The flag without its dashes. */
    public static String name(OptionSpec option) {
        return option.longestName().replaceFirst("^--?", "");
    }
}
