package io.reactorraft.spring.boot.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.spring.boot.internal.diagnostics.OldLibraryFailureAnalyzer;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class LibraryTest {
    private static String inside(String jar) {
        return "jar:nested:/app-1.0.0.jar/!BOOT-INF/lib/" + jar + ".jar!/some/Type.class";
    }

    @ParameterizedTest
    @CsvSource({
        "SPRING_BOOT, spring-boot-3.5.16, spring-boot 4.2.0",
        "SPRING_BOOT, spring-boot-4.1.12, spring-boot 4.2.0",
        "NETTY, netty-transport-4.2.9.Final, netty-transport 4.2.20",
        "PROTOBUF, protobuf-java-4.36.1, protobuf-java 4.36.2"
    })
    void belowTheRangeTheStartNamesTheLibraryAndTheVersion(Library library, String jar, String needed) {
        assertThatThrownBy(() -> library.require(inside(jar)))
                .satisfies(old -> assertThat(Objects.requireNonNull(new OldLibraryFailureAnalyzer().analyze(old))
                                .getDescription())
                        .contains(needed + " or later"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "protobuf-java-4.36.2",
                "protobuf-java-4.37.0-RC1",
                "protobuf-java-5.0.0",
                "all-in-one-1.0.0",
                "protobuf-java"
            })
    void aJarWithARecentOrUnknownVersionPasses(String jar) {
        assertThatCode(() -> Library.PROTOBUF.require(inside(jar))).doesNotThrowAnyException();
    }

    /** So the class by which a library is found exists. */
    @ParameterizedTest
    @EnumSource
    void theBuildHasEachLibraryInASupportedVersion(Library library) {
        assertThat(library.location()).contains(".jar!");
        assertThatCode(library::require).doesNotThrowAnyException();
    }
}
