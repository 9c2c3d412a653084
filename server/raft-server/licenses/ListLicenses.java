import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Writes the list of the libraries in the server's jar, and collects their licence texts. The build runs it with three arguments: this
 * folder, the folder to write, and the server's class path. It reads only the jars and the POMs that Maven has put beside them.
 * {@code BundledLicensesTest} judges the result.
 */
final class ListLicenses {

    private static final String INTRODUCTION = """
            The libraries in raft-server.jar, and the code of others that they contain.
            Each "Text" is a file in this folder. The sources of a library are on its page,
            and in Maven Central under the same coordinates.
            """;

    /** How POMs spell the licences that we accept, and their SPDX names. Of several licences, we choose the first that is here. */
    private static final Map<String, String> SPELLINGS = Map.of(
            "(The )?Apache( Software)?( License)?,?[ -]([Vv]ersion )?2\\.0", "Apache-2.0",
            "MIT( License)?", "MIT",
            "MIT-0", "MIT-0",
            "BSD-2-Clause", "BSD-2-Clause",
            "BSD-3-Clause", "BSD-3-Clause",
            "EPL-2\\.0", "EPL-2.0");

    private static final Pattern LEGAL_FILE = Pattern.compile("(?i)(?!.*(\\.class|/)$).*(licen[cs]e|notice|copying).*");

    private final Path target;
    private final Map<String, List<String>> additions;
    private final Set<String> unusedAdditions;

    private ListLicenses(Path target, Map<String, List<String>> additions) {
        this.target = target;
        this.additions = additions;
        this.unusedAdditions = new TreeSet<>(additions.keySet());
    }

    public static void main(String[] args) throws Exception {
        Path source = Path.of(args[0]);
        Path target = Path.of(args[1]);
        replace(target, source.resolve("texts"));
        new ListLicenses(target, sections(source.resolve("additions.txt"))).write(args[2].split(File.pathSeparator));
    }

    private void write(String[] classPath) throws Exception {
        Map<String, String> entries = new TreeMap<>();
        for (String element : classPath) {
            Path jar = Path.of(element);
            if (Files.isRegularFile(jar) && !jar.getFileName().toString().startsWith("reactor-raft-")) {
                Library library = Library.of(jar);
                entries.put(library.coordinates(), describe(library));
            }
        }
        if (!unusedAdditions.isEmpty()) {
            throw new IllegalStateException("additions.txt names what the server does not bundle: " + unusedAdditions);
        }
        Files.writeString(target.resolve("THIRD-PARTY.txt"), INTRODUCTION + "\n" + String.join("\n", entries.values()));
    }

    private String describe(Library library) throws IOException {
        List<String> offered = library.licenses();
        String license = offered.stream()
                .flatMap(ListLicenses::spdxName)
                .findFirst()
                .orElse(offered.isEmpty() ? "none in its POM" : String.join(" or ", offered));
        List<String> added = new ArrayList<>();
        for (String section : List.of(library.group(), library.group() + ":" + library.artifact())) {
            added.addAll(additions.getOrDefault(section, List.of()));
            unusedAdditions.remove(section);
        }
        List<String> lines = new ArrayList<>(List.of(library.coordinates()));
        if (added.stream().noneMatch(line -> line.startsWith("  Page: "))) {
            lines.add("  Page: " + library.page());
        }
        lines.add("  Licence: " + license);
        if (offered.size() > 1) {
            lines.add("  Chosen from: " + String.join("; ", offered));
        }
        if (Files.exists(target.resolve(license + ".txt"))) {
            lines.add("  Text: " + license + ".txt");
        }
        extractTexts(library).forEach(text -> lines.add("  Text: " + text));
        lines.addAll(added);
        return String.join("\n", lines) + "\n";
    }

    private static Stream<String> spdxName(String spelling) {
        return SPELLINGS.keySet().stream().filter(spelling::matches).map(SPELLINGS::get);
    }

    /** Most jars give these files the same names, so each library gets a folder. */
    private Set<String> extractTexts(Library library) throws IOException {
        Set<String> texts = new TreeSet<>();
        try (ZipFile jar = new ZipFile(library.jar().toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (LEGAL_FILE.matcher(entry.getName()).matches()) {
                    String text =
                            library.artifact() + "/" + Path.of(entry.getName()).getFileName();
                    Files.createDirectories(target.resolve(library.artifact()));
                    try (InputStream content = jar.getInputStream(entry)) {
                        Files.copy(content, target.resolve(text));
                    }
                    texts.add(text);
                }
            }
        }
        return texts;
    }

    /** Deletes what an earlier build wrote, which may be about libraries that are gone. */
    private static void replace(Path target, Path texts) throws IOException {
        Files.createDirectories(target);
        try (Stream<Path> old = Files.walk(target)) {
            for (Path each : old.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
        try (Stream<Path> files = Files.walk(texts)) {
            for (Path each : files.toList()) {
                Files.copy(each, target.resolve(texts.relativize(each)));
            }
        }
    }

    private static Map<String, List<String>> sections(Path file) throws IOException {
        Map<String, List<String>> sections = new HashMap<>();
        String heading = "";
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(" ")) {
                sections.computeIfAbsent(heading, absent -> new ArrayList<>()).add(line);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                heading = line;
            }
        }
        return sections;
    }

    /** A jar in Maven's local repository, with its POM and then that POM's ancestors. */
    private record Library(Path jar, String group, String artifact, String version, List<Element> poms) {

        static Library of(Path jar) throws Exception {
            Path folder = jar.getParent();
            String version = folder.getFileName().toString();
            String artifact = folder.getParent().getFileName().toString();
            Element pom = read(folder, artifact, version);
            String group = Stream.concat(texts(pom, "groupId"), texts(pom, "parent/groupId"))
                    .findFirst()
                    .orElseThrow();
            Path repository = folder.resolve("../".repeat(group.split("\\.").length + 2));
            List<Element> poms = new ArrayList<>(List.of(pom));
            while (texts(pom, "parent").findAny().isPresent()) {
                String parent = text(pom, "parent/artifactId");
                String parentVersion = text(pom, "parent/version");
                Path parentGroup =
                        repository.resolve(text(pom, "parent/groupId").replace('.', '/'));
                pom = read(parentGroup.normalize().resolve(parent).resolve(parentVersion), parent, parentVersion);
                poms.add(pom);
            }
            return new Library(jar, group, artifact, version, poms);
        }

        /** With the classifier, if the jar has one. */
        String coordinates() {
            String rest = jar.getFileName().toString().substring((artifact + "-" + version).length());
            return group + ":" + artifact + ":" + version
                    + rest.replaceFirst("^-", ":").replaceFirst("\\.jar$", "");
        }

        List<String> licenses() {
            return poms.stream()
                    .map(pom -> texts(pom, "licenses/license/name").toList())
                    .filter(names -> !names.isEmpty())
                    .findFirst()
                    .orElse(List.of());
        }

        String page() {
            return poms.stream()
                    .flatMap(pom -> Stream.concat(texts(pom, "url"), texts(pom, "scm/url")))
                    .filter(url -> url.startsWith("http") && !url.contains("${"))
                    .findFirst()
                    .orElse("none in its POM");
        }

        private static Element read(Path folder, String artifact, String version) throws Exception {
            DocumentBuilderFactory parsers = DocumentBuilderFactory.newInstance();
            parsers.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            File pom = folder.resolve(artifact + "-" + version + ".pom").toFile();
            return parsers.newDocumentBuilder().parse(pom).getDocumentElement();
        }

        private static String text(Element pom, String path) {
            return texts(pom, path).findFirst().orElseThrow();
        }

        private static Stream<String> texts(Element pom, String path) {
            Stream<Node> nodes = Stream.of(pom);
            for (String name : path.split("/")) {
                nodes = nodes.flatMap(node ->
                                Stream.iterate(node.getFirstChild(), child -> child != null, Node::getNextSibling))
                        .filter(child -> child.getNodeName().equals(name));
            }
            return nodes.map(node -> node.getTextContent().strip());
        }
    }
}
