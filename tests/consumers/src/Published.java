import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads every POM and jar of a deployed release, and names what Maven Central or a user would miss. */
final class Published {
    private static final String BOM = "reactor-raft-bom";

    /** The test kit adds to this package of the core, so it works on the class path alone. */
    private static final Map<String, String> SPLIT = Map.of("io.reactorraft", "[reactor-raft, reactor-raft-testkit]");

    private static final List<String> REQUIRED = List.of(
            "name",
            "description",
            "url",
            "licenses/license/name",
            "licenses/license/url",
            "developers/developer/name",
            "scm/url",
            "scm/connection",
            "scm/developerConnection");

    private final Set<String> faults = new TreeSet<>();
    private final Map<String, Set<String>> packages = new TreeMap<>();
    private final Set<String> modules = new TreeSet<>();

    private Published() {}

    /** Argument: the repository's folder of our group. */
    public static void main(String[] args) throws Exception {
        Published published = new Published();
        List<Path> poms;
        try (Stream<Path> files = Files.walk(Path.of(args[0]))) {
            poms = files.filter(file -> file.toString().endsWith(".pom"))
                    .sorted()
                    .toList();
        }
        Set<String> found = new TreeSet<>();
        Set<String> listed = new TreeSet<>();
        for (Path pom : poms) {
            Pom project = new Pom(pom);
            String artifact = project.text("artifactId");
            published.pom(pom, project);
            if (artifact.equals(BOM)) {
                listed.addAll(project.texts("dependencyManagement/dependencies/dependency/artifactId"));
            } else {
                found.add(artifact);
                published.jars(pom, artifact);
            }
        }
        if (found.isEmpty() || !found.equals(listed)) {
            published.faults.add("published: " + found + ", but the BOM lists " + listed);
        }
        published.splitPackages();
        if (!published.faults.isEmpty()) {
            throw new AssertionError(String.join("\n", published.faults));
        }
        System.out.println(found.size() + " artefacts and their BOM have what Maven Central asks for.");
    }

    private void pom(Path pom, Pom project) {
        for (String path : REQUIRED) {
            if (project.text(path).isBlank()) {
                fault(pom, "has no " + path);
            }
        }
        project.notStandalone().forEach(what -> fault(pom, what));
        companions(pom);
    }

    private void jars(Path pom, String artifact) throws IOException {
        String stem = pom.toString().replaceAll("\\.pom$", "");
        for (String kind : List.of("", "-sources", "-javadoc")) {
            Path jar = Path.of(stem + kind + ".jar");
            if (!Files.exists(jar)) {
                fault(jar, "is missing");
                continue;
            }
            companions(jar);
            if (kind.isEmpty()) {
                jar(jar, artifact);
            }
        }
    }

    private void jar(Path path, String artifact) throws IOException {
        try (JarFile jar = new JarFile(path.toFile())) {
            if (jar.getEntry("META-INF/LICENSE") == null) {
                fault(path, "has no META-INF/LICENSE");
            }
            Manifest manifest = jar.getManifest();
            String module = manifest.getMainAttributes().getValue("Automatic-Module-Name");
            if (module == null || module.endsWith("unpublished") || !modules.add(module)) {
                fault(path, "has no module name of its own, but " + module);
            }
            if (manifest.getMainAttributes().getValue("Main-Class") != null) {
                return; // A program, which holds its libraries.
            }
            jar.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class") && name.contains("/"))
                    .map(name -> name.substring(0, name.lastIndexOf('/')).replace('/', '.'))
                    .forEach(name -> packages.computeIfAbsent(name, none -> new TreeSet<>())
                            .add(artifact));
        }
    }

    private void splitPackages() {
        Map<String, String> split = packages.entrySet().stream()
                .filter(entry -> entry.getValue().size() > 1)
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().toString()));
        if (!split.equals(SPLIT)) {
            faults.add("packages in more than one jar: " + split + ", expected " + SPLIT);
        }
    }

    private void companions(Path file) {
        for (String kind : List.of(".md5", ".sha1", ".asc")) {
            if (!Files.exists(Path.of(file + kind))) {
                fault(file, "has no " + kind);
            }
        }
    }

    private void fault(Path file, String what) {
        faults.add(file.getFileName() + " " + what);
    }
}
