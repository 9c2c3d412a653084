package io.reactorraft.rsocket.internal.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The search domains with which {@code resolv.conf} completes a name.
 *
 * @param dots the option "ndots". A name with fewer dots is tried with the search domains first
 */
public record SearchDomains(List<String> domains, int dots) {

    /** The first search domain of a pod: its namespace, {@code svc}, and the domain of the cluster. */
    private static final Pattern OF_A_POD = Pattern.compile("[^.]+\\.svc\\..+");

    /** Reads the file, and blocks. The result has no domains if the file cannot be read, as on Windows. */
    public static SearchDomains read(Path file) {
        try {
            return parse(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        } catch (IOException missing) {
            return new SearchDomains(List.of(), 1);
        }
    }

    private static SearchDomains parse(List<String> lines) {
        List<String> domains = List.of();
        int dots = 1;
        for (String line : lines) {
            List<String> words = Arrays.asList(line.replaceAll("[#;].*", "")
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .split("\\s+"));
            if (words.get(0).equals("search") || words.get(0).equals("domain")) {
                domains = words.stream()
                        .skip(1)
                        .map(SearchDomains::withoutRoot)
                        .filter(domain -> !domain.isEmpty())
                        .toList();
            }
            for (String word : words) {
                if (words.get(0).equals("options") && word.matches("ndots:[0-9]{1,2}")) {
                    dots = Integer.parseInt(word.substring("ndots:".length()));
                }
            }
        }
        return new SearchDomains(domains, dots);
    }

    /** Returns the full names to query, in order. A Kubernetes service gets only one, so that it never resolves in another domain. */
    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    public List<String> candidates(String name) {
        String ofService = ofService(name);
        if (name.endsWith(".") || ofService != null) {
            return List.of(ofService == null ? withoutRoot(name) : ofService);
        }
        List<String> all = new ArrayList<>(
                domains.stream().map(domain -> name + "." + domain).toList());
        all.add(labels(name).size() > dots ? 0 : all.size(), name);
        return all;
    }

    /**
     * Returns all forms of a Kubernetes service name, from the fully qualified one down to the given one. Other search domains are omitted,
     * because they may differ between the machines of one application.
     */
    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    public List<String> spellings(String name) {
        String given = withoutRoot(name);
        String full = ofService(name);
        if (full == null) {
            return List.of(given);
        }
        List<String> spellings = new ArrayList<>(List.of(full));
        for (int count = 3; count >= labels(given).size(); count--) {
            spellings.add(String.join(".", labels(full).subList(0, count)));
        }
        return spellings;
    }

    /** Returns the fully qualified name of a service in this pod's namespace, or null if the name is not such a service. */
    private @Nullable String ofService(String name) {
        if (domains.isEmpty() || !OF_A_POD.matcher(domains.get(0)).matches() || name.endsWith(".")) {
            return null;
        }
        String full = labels(name).get(0) + "." + domains.get(0);
        return (full + ".").startsWith(name + ".") ? full : null;
    }

    private static List<String> labels(String name) {
        return Arrays.asList(name.split("\\.", -1));
    }

    private static String withoutRoot(String name) {
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }
}
