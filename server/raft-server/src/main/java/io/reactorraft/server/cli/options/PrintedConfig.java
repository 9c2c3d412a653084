package io.reactorraft.server.cli.options;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The settings of a command that was parsed, each with its source, as a settings file has them. No secret is among them: those are
 * in files, and a setting only names the file.
 */
public final class PrintedConfig {

    private PrintedConfig() {}

    public static String of(CommandSpec serve) {
        LayeredDefaults defaults = (LayeredDefaults) serve.defaultValueProvider();
        StringBuilder text = new StringBuilder();
        for (OptionSpec option : serve.options()) {
            String name = LayeredDefaults.name(option);
            if (!LayeredDefaults.names(serve).contains(name)) {
                continue;
            }
            boolean given = serve.commandLine().getParseResult().hasMatchedOption(option);
            String elsewhere = given ? null : defaults.meant(name);
            String value = given ? given(option) : elsewhere == null ? option.defaultValue() : elsewhere;
            boolean isSet = given || elsewhere != null;
            if (isSet && SecurityOptions.FILES_BESIDE.matcher(name).matches()) {
                value = FlagValues.path(String.valueOf(value))
                        .toAbsolutePath()
                        .toString(); // in a file it would count from there
            }
            if (value != null) {
                String source = given ? option.longestName() : elsewhere == null ? "default" : defaults.source(option);
                String quoted = value.replace("'", "''").replaceAll("\\s+", " ");
                text.append(name + ": '" + quoted + "' # " + source + "\n");
            }
        }
        return text.toString();
    }

    private static @Nullable String given(OptionSpec option) {
        List<String> typed = option.originalStringValues();
        String last = typed.isEmpty() ? "" : typed.get(typed.size() - 1);
        return last.isEmpty() && option.fallbackValue() != null ? option.fallbackValue() : last;
    }
}
