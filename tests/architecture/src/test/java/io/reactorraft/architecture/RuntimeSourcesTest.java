package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the classes of the runtime apart, and internal packages within their module, by what the sources name. */
class RuntimeSourcesTest {
    /** What a module keeps from users, but shares with the project's other modules. */
    private static final Pattern SHARED = Pattern.compile(
            "io\\.reactorraft\\.(spi\\.internal"
                    + "|coordination\\.internal\\.(store|backend|leadership|serving|placement|session\\.SessionTrust|table\\.(LocalTables|TableHost|TableSource))"
                    + "|json\\.internal\\.(StoredFormat|JsonCodec)"
                    + "|rsocket\\.internal\\.\\w+\\.(CertificateAuthority|CertificateNames|Credentials|DnsNameService|QuietLog|Reloaded|TlsFailure))\\b");

    private static final Path PACKAGE = Path.of("../../reactor-raft/src/main/java/io/reactorraft/internal");

    /** A class that knows more of its siblings is on its way to become a hub. */
    private static final int MOST_SIBLINGS = 20;

    private static final Pattern NO_CODE =
            Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*|\"(?:\\\\.|[^\"\\\\\\n])*\"|(?m)^import [^\\n]*");

    private static final Pattern TYPE = Pattern.compile("(?<![\\w.])[A-Z]\\w*");

    @Test
    void noClassKnowsMoreThanSomeOfItsSiblings() throws IOException {
        Map<String, String> sources = sources();
        Map<String, Set<String>> hubs = new TreeMap<>();
        sources.forEach((name, source) -> {
            Set<String> known = siblings(name, source, sources.keySet());
            if (known.size() > MOST_SIBLINGS) {
                hubs.put(name, known);
            }
        });
        assertThat(sources).hasSizeGreaterThan(50);
        assertThat(hubs).isEmpty();
    }

    @Test
    void siblingsAreThoseThatTheCodeNames() {
        String source =
                "import io.reactorraft.proto.Peer;\n/** {@link Ticker} */ class Loop { Inbox in; Peer p; String s = \"Lease\"; }";
        assertThat(siblings("Loop", source, Set.of("Loop", "Inbox", "Peer", "Ticker", "Lease")))
                .containsExactly("Inbox");
    }

    /** By the sources, since the compiler leaves no trace of a constant. */
    @Test
    void aProductModuleNamesOnlyTheSharedInternalsOfAnother() {
        Map<String, String> owners = Map.of(
                "",
                "reactor-raft",
                "wal.",
                "wal",
                "rsocket.",
                "rsocket-transport",
                "json.",
                "reactor-raft/json",
                "spring.boot.",
                "server/spring/autoconfigure",
                "coordination.",
                "reactor-raft/coordination",
                "client.",
                "server/client");
        Pattern internal = Pattern.compile("io\\.reactorraft\\.((?:\\w+\\.)*?)internal\\.");
        Set<String> uses = new TreeSet<>();
        Modules.all().stream()
                .map(folder -> Pages.ROOT.relativize(folder).toString())
                .filter(module -> !module.equals("tests/testkit"))
                .forEach(module -> {
                    for (Path file : Pages.files(Pages.ROOT.resolve(module + "/src/main"), ".java")) {
                        internal.matcher(SHARED.matcher(Pages.read(file)).replaceAll(""))
                                .results()
                                .forEach(found -> uses.add(module + " uses " + owners.get(found.group(1))));
                    }
                });
        assertThat(uses)
                .containsExactlyInAnyOrderElementsOf(owners.values().stream()
                        .distinct()
                        .map(module -> module + " uses " + module)
                        .toList());
    }

    private static Set<String> siblings(String name, String source, Set<String> all) {
        Set<String> imported = Pattern.compile("(?m)^import (?!io\\.reactorraft\\.internal)[\\w.]+\\.(\\w+);")
                .matcher(source)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
        return TYPE.matcher(NO_CODE.matcher(source).replaceAll(" "))
                .results()
                .map(MatchResult::group)
                .filter(type -> all.contains(type) && !type.equals(name) && !imported.contains(type))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        try (Stream<Path> files = Files.walk(PACKAGE)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                String name = file.getFileName().toString().replace(".java", "");
                if (!name.equals("package-info")) {
                    assertThat(sources)
                            .as("one name means one class of the runtime")
                            .doesNotContainKey(name);
                    sources.put(name, Files.readString(file));
                }
            }
        }
        return sources;
    }
}
