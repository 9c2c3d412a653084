package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The modules that users get. They are found in the tree, so that no rule can overlook one. */
final class Modules {
    private static final String SOURCES = "/src/main/java/";

    private Modules() {}

    static List<Path> all() {
        return Stream.of("reactor-raft", "rsocket-transport", "wal", "server", "tests/testkit")
                .flatMap(folder -> Pages.files(Pages.ROOT.resolve(folder), ".java").stream())
                .map(Path::toString)
                .filter(file ->
                        file.contains(SOURCES) && !file.contains("/examples/") && !file.endsWith("package-info.java"))
                .map(file -> Path.of(file.substring(0, file.indexOf(SOURCES))))
                .distinct()
                .toList();
    }

    /** The classes of all modules. Reading them takes seconds, so all tests share them. */
    static JavaClasses classes() {
        return Loaded.CLASSES;
    }

    private static final class Loaded {
        static final JavaClasses CLASSES = load(all());
    }

    /** Fails if one of the modules gives no class. */
    static JavaClasses load(List<Path> modules) {
        List<Path> folders = modules.stream()
                .map(module -> module.resolve("target/classes").toAbsolutePath().normalize())
                .toList();
        JavaClasses loaded = new ClassFileImporter().importPaths(folders);
        for (Path folder : folders) {
            assertThat(loaded.stream()
                            .anyMatch(type -> Path.of(
                                            type.getSource().orElseThrow().getUri())
                                    .startsWith(folder)))
                    .as("a class was loaded from %s", folder)
                    .isTrue();
        }
        return loaded;
    }
}
