import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks what {@code mvn install} left in a local repository: the BOM and each artefact that it lists stand alone, with sources and the notice. */
final class Installed {
    private static final String BOM = "reactor-raft-bom";

    private Installed() {}

    /** Arguments: the repository's folder of our group, and the version. */
    public static void main(String[] args) throws Exception {
        List<String> faults = new ArrayList<>();
        Pom bom = new Pom(file(args, BOM, ".pom"));
        bom.notStandalone().forEach(fault -> faults.add(BOM + " " + fault));
        List<String> listed = bom.texts("dependencyManagement/dependencies/dependency/artifactId");
        if (listed.isEmpty()) {
            faults.add(BOM + " lists nothing");
        }
        for (String artifact : listed) {
            new Pom(file(args, artifact, ".pom")).notStandalone().forEach(fault -> faults.add(artifact + " " + fault));
            if (!Files.exists(file(args, artifact, "-sources.jar"))) {
                faults.add(artifact + " has no sources");
            }
            if (!givesCredit(file(args, artifact, ".jar"))) {
                faults.add(artifact + " has no NOTICE that names etcd-io/raft and cockroachdb/datadriven");
            }
        }
        if (!faults.isEmpty()) {
            throw new AssertionError(String.join("\n", faults));
        }
        System.out.println(listed.size() + " installed artefacts and their BOM stand alone.");
    }

    private static boolean givesCredit(Path jar) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            Path notice = files.getPath("META-INF/NOTICE");
            String text = Files.exists(notice) ? Files.readString(notice) : "";
            return text.contains("etcd-io/raft") && text.contains("cockroachdb/datadriven");
        }
    }

    private static Path file(String[] args, String artifact, String suffix) {
        return Path.of(args[0], artifact, args[1], artifact + "-" + args[1] + suffix);
    }
}
