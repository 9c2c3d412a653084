package io.reactorraft.wal.internal.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.Logs;
import io.reactorraft.wal.OpenElsewhere;
import io.reactorraft.wal.fixtures.OpenInOwnLoader;
import io.reactorraft.wal.fixtures.OtherJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log needs no flag of the JVM. Where an operator forbids what it needs, the refusal names the flag. */
class JvmFlagsTest {
    private static final String OPENED = "opened by n1";

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void aJvmWithoutFlagsRunsALogAndGrantsNoMoreThanChronicleNeeds() throws Exception {
        OtherJvm.Output output = new OtherJvm().run(ShowsAccess.class, directory);
        assertThat(output.last()).isEqualTo("native access false, opened [java.lang.reflect, sun.nio.ch]");
        assertThat(output.errors()).doesNotContain("restricted method", "--enable-native-access", "Exception");
    }

    /** Writes several segments, reads from an old one, and closes the log. */
    public static final class ShowsAccess {
        private ShowsAccess() {}

        public static void main(String[] directory) {
            ChronicleLogStore store = Logs.open(Path.of(directory[0]));
            Logs.append(store, Logs.entries(1, 30, 20_000));
            store.read(Logs.GROUP, 1, 31, 0).block(Logs.SOON);
            Logs.close(store);
            Module own = ShowsAccess.class.getModule();
            Module base = Object.class.getModule();
            System.out.println("native access " + own.isNativeAccessEnabled() + ", opened "
                    + base.getPackages().stream()
                            .filter(name -> base.isOpen(name, own))
                            .sorted()
                            .toList());
        }
    }

    @Test
    @Tag("slow")
    void aLoaderOfItsOwnOpensALogWithoutFlags() throws Exception {
        assertThat(new OtherJvm().run(OpenInOwnLoader.class, directory).last()).isEqualTo(OPENED);
    }

    @Test
    @Tag("slow")
    void theFlagsOfEarlierVersionsDoNoHarm() throws Exception {
        List<String> flags = new ArrayList<>();
        for (String flag : JvmFlags.missing(opened -> false, exported -> false, JvmFlags.class.getModule())) {
            flags.addAll(List.of(flag.split(" ")));
        }

        assertThat(new OtherJvm(flags.toArray(String[]::new))
                        .run(OpenElsewhere.class, directory)
                        .last())
                .isEqualTo(OPENED);
    }

    @Test
    void whatIsMissingIsNamedAsItIsToBeAdded() {
        assertThat(JvmFlags.missing(opened -> false, exported -> false, JvmFlags.class.getModule()))
                .containsExactly(
                        "--add-opens java.base/java.lang.reflect=ALL-UNNAMED",
                        "--add-opens java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-exports java.base/jdk.internal.ref=ALL-UNNAMED");
        assertThat(JvmFlags.missing(opened -> true, exported -> false, Object.class.getModule()))
                .containsExactly("--add-exports java.base/jdk.internal.ref=java.base");
    }

    @Test
    @Tag("slow")
    void aJavaWithoutTheModuleThatChronicleNeedsIsRefused() throws Exception {
        assertThat(new OtherJvm("--limit-modules", "java.se")
                        .run(OpenElsewhere.class, directory)
                        .last())
                .isEqualTo("FLAGS the log cannot map its files: this Java lacks the module jdk.unsupported");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void whereTheOperatorForbidsMemoryAccessTheRefusalNamesTheFlag() throws Exception {

        assertThat(new OtherJvm("--sun-misc-unsafe-memory-access=deny")
                        .run(OpenElsewhere.class, directory)
                        .last())
                .isEqualTo(
                        "FLAGS the log cannot map its files: start the JVM with --sun-misc-unsafe-memory-access=allow");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void aForbiddenNativeLibraryIsNotNeeded() throws Exception {

        assertThat(new OtherJvm("--illegal-native-access=deny")
                        .run(OpenElsewhere.class, directory)
                        .last())
                .isEqualTo(OPENED);
    }

    @Test
    @Tag("slow")
    void anApplicationsPropertiesFileIsLoadedOnlyIfTheUserNamesIt() throws Exception {
        Path file = Files.writeString(directory.resolve("system.properties"), "shop.password=secret");
        String[] inDirectory = {"sh", "-c", "cd \"$0\" && exec \"$@\"", directory.toString()};

        OtherJvm.Output unasked = new OtherJvm().within(inDirectory).run(ShowsProperties.class);
        OtherJvm.Output asked = new OtherJvm("-Dsystem.properties=" + file).run(ShowsProperties.class);

        assertThat(unasked.last()).isEqualTo("null null");
        assertThat(asked.last()).isEqualTo("secret " + file);
    }

    public static final class ShowsProperties {
        private ShowsProperties() {}

        public static void main(String[] none) {
            JvmFlags.prepare();
            System.out.println(System.getProperty("shop.password") + " " + System.getProperty("system.properties"));
        }
    }
}
