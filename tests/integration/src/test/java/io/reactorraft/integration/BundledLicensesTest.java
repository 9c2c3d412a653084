package io.reactorraft.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The list of libraries in the server's jar, judged by what the jar holds. To fix a failure, see {@code server/raft-server/licenses}. */
class BundledLicensesTest {

    private static final String FOLDER = "META-INF/licenses/";
    private static final Path RECIPE = Path.of("../../server/raft-server/deploy/container/Containerfile");

    /** The holder and the year, which the template of a licence lacks. */
    private static final String COPYRIGHT = "Copyright\\D{0,12}\\d{4}.*";

    private static final String BSD = COPYRIGHT + "Redistributions in binary form must reproduce the above copyright";

    /** The licences that a library may have, each with a pattern by which its text is recognised. */
    private static final Map<String, String> ALLOWED = Map.of(
            "Apache-2.0",
            "Apache License Version 2\\.0, January 2004.*END OF TERMS AND CONDITIONS",
            "MIT",
            COPYRIGHT + "Permission is hereby granted.*shall be included in all copies",
            "MIT-0",
            "MIT No Attribution.*" + COPYRIGHT + "Permission is hereby granted",
            "BSD-2-Clause",
            BSD,
            "BSD-3-Clause",
            BSD + ".*endorse or promote",
            "EPL-2.0",
            "Eclipse Public License - v 2\\.0.*Form of Secondary Licenses Notice");

    /** Code inside a library may also have these terms, which ask for no more than their notice. */
    private static final Map<String, String> ALSO_ALLOWED_INSIDE = Map.of(
            "BSL-1.0", "Boost Software License - Version 1\\.0.*Permission is hereby granted",
            "Javolution notice", COPYRIGHT + "freely granted, provided that this notice is preserved",
            "public domain", "(?i)public domain");

    private final List<String> files = filesOf(ServerProcess.JAR);
    private final List<Listed> libraries = Stream.of(
                    read(ServerProcess.JAR, FOLDER + "THIRD-PARTY.txt").split("\n\n"))
            .skip(1)
            .map(Listed::new)
            .toList();

    @Test
    void theListHasExactlyTheLibrariesWhoseCodeIsInTheJar() {
        Set<String> foreignCode = new TreeSet<>(files);
        foreignCode.removeIf(
                file -> file.startsWith("io/reactorraft/") || !(file.endsWith(".class") || isNative(file)));
        assertThat(foreignCode).isNotEmpty();
        for (Listed library : libraries) {
            assertThat(foreignCode.removeAll(Set.copyOf(filesOf(library.jar()))))
                    .as("the jar has code of %s", library.name())
                    .isTrue();
        }
        assertThat(foreignCode.stream().limit(10))
                .as("code of no listed library")
                .isEmpty();
    }

    @Test
    void everyLicenceIsAllowedAndHasItsTextInTheJar() {
        for (Listed library : libraries) {
            assertThat(ALLOWED).as("the licence of %s", library.name()).containsKey(library.only("Licence"));
            hasPageAndText(library, ALLOWED.getOrDefault(library.only("Licence"), ""));
            for (Listed part : library.parts()) {
                String license = part.only("Licence");
                String pattern = ALLOWED.getOrDefault(license, ALSO_ALLOWED_INSIDE.getOrDefault(license, ""));
                assertThat(pattern)
                        .as("%s is allowed for %s", license, part.name())
                        .isNotEmpty();
                hasPageAndText(part, pattern);
            }
        }
    }

    @Test
    void aLibraryThatShadesOthersSaysWhatItContains() {
        assertThat(libraries)
                .filteredOn(library -> filesOf(library.jar()).stream()
                        .anyMatch(file -> file.matches(".*/(shaded|external|jctools)/.*")))
                .isNotEmpty()
                .allSatisfy(library ->
                        assertThat(library.parts()).as(library.name()).isNotEmpty());
    }

    /** The image is built from the folder of the jar. */
    @Test
    void theImageHasTheSameFiles() throws IOException {
        assertThat(Files.readAllLines(RECIPE))
                .contains("COPY classes/META-INF/licenses classes/META-INF/LICENSE classes/META-INF/NOTICE"
                        + " /usr/share/licenses/raft-server/");
        Path classes = ServerProcess.JAR.resolveSibling("classes");
        assertThat(classes.resolve("META-INF/LICENSE")).isNotEmptyFile();
        assertThat(classes.resolve("META-INF/NOTICE")).isNotEmptyFile();
        assertThat(files)
                .filteredOn(file -> file.startsWith(FOLDER))
                .isNotEmpty()
                .allSatisfy(file ->
                        assertThat(classes.resolve(file)).content(UTF_8).isEqualTo(read(ServerProcess.JAR, file)));
    }

    private void hasPageAndText(Listed listed, String pattern) {
        assertThat(listed.only("Page")).as("the page of %s", listed.name()).matches("https?://\\S+");
        List<String> texts = listed.all("Text").stream().map(FOLDER::concat).toList();
        assertThat(texts).as("the texts of %s", listed.name()).isNotEmpty().allMatch(files::contains, "in the jar");
        assertThat(texts)
                .as("the text of %s for %s", listed.only("Licence"), listed.name())
                .anyMatch(text -> Pattern.compile(pattern)
                        .matcher(read(ServerProcess.JAR, text).replaceAll("[\\s*]+", " "))
                        .find());
    }

    private static boolean isNative(String file) {
        return Stream.of(".so", ".a", ".dll", ".dylib", ".jnilib").anyMatch(file::endsWith);
    }

    private static List<String> filesOf(Path jar) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String read(Path jar, String file) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            ZipEntry entry = zip.getEntry(file);
            assertThat(entry).as("%s in %s", file, jar).isNotNull();
            try (InputStream content = zip.getInputStream(entry)) {
                return new String(content.readAllBytes(), UTF_8);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A paragraph of the list: a name, its fields, and then the parts that it contains, each in the same form. */
    private record Listed(String paragraph) {

        private static final String PART = "\n  Contains: ";

        String name() {
            return paragraph.lines().findFirst().orElseThrow();
        }

        List<String> all(String field) {
            return paragraph
                    .split(PART, -1)[0]
                    .lines()
                    .map(String::strip)
                    .filter(line -> line.startsWith(field + ": "))
                    .map(line -> line.substring(field.length() + 2))
                    .toList();
        }

        String only(String field) {
            assertThat(all(field)).as("%s of %s", field, name()).hasSize(1);
            return all(field).get(0);
        }

        List<Listed> parts() {
            return Stream.of(paragraph.split(PART, -1)).skip(1).map(Listed::new).toList();
        }

        /** Surefire names Maven's local repository. The name is group:artifact:version, and perhaps a classifier. */
        Path jar() {
            List<String> name = new ArrayList<>(List.of(name().split(":", -1)));
            String group = name.remove(0).replace('.', '/');
            String repository =
                    System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
            return Path.of(repository, group, name.get(0), name.get(1), String.join("-", name) + ".jar");
        }
    }
}
