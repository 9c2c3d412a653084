package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.reactorraft.coordination.table.TableSettings;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application with only Jackson 2, or with no Jackson at all, works until it needs JSON, and then gets advice. */
class WithoutJackson3Test {

    /** Runs in a class loader of its own. It makes the settings as the starter does, and returns what needs JSON. */
    public static final class Application implements Supplier<List<Supplier<?>>> {
        @Override
        public List<Supplier<?>> get() {
            TableSettings settings = TableSettings.DEFAULTS.withCodecs(JsonRows.codecs());
            return List.of(() -> settings.codecs().apply(String.class), RecordedWarehouse::new);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/tools/jackson/", "/jackson/"})
    void tablesAndStateMachinesNameTheDependency(String missing) throws Exception {
        List<URL> libraries = new ArrayList<>();
        for (String library : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            URL url = Path.of(library).toUri().toURL();
            if (!url.getPath().contains(missing)) {
                libraries.add(url);
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(libraries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Supplier<?> application = (Supplier<?>) loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat((List<?>) application.get())
                    .hasSize(2)
                    .allSatisfy(use -> assertThatIllegalStateException()
                            .isThrownBy(((Supplier<?>) use)::get)
                            .withMessageContainingAll("needs Jackson 3", "spring-boot-starter-jackson"));
        }
    }
}
