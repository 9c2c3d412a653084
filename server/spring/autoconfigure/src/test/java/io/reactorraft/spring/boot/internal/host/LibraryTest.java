package io.reactorraft.spring.boot.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.spring.boot.internal.diagnostics.OldLibraryFailureAnalyzer;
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
        "SPRING_BOOT, spring-boot-3.4.13, spring-boot 3.5.5",
        "NETTY, netty-transport-4.1.99.Final, netty-transport 4.1.124",
        "PROTOBUF, protobuf-java-3.9.2, protobuf-java 3.25.0",
        "PROTOBUF, protobuf-java-4.26.1, protobuf-java 4.27.4"
    })
    void belowTheRangeTheStartNamesTheLibraryAndTheVersion(Library library, String jar, String needed) {
        assertThatThrownBy(() -> library.require(inside(jar)))
                .satisfies(old -> assertThat(
                                new OldLibraryFailureAnalyzer().analyze(old).getDescription())
                        .contains(needed + " or later"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "protobuf-java-3.25.0",
                "protobuf-java-4.28.0-RC1",
                "protobuf-java-5.0.0",
                "all-in-one-1.0.0",
                "protobuf-java"
            })
    void aJarWithARecentOrUnknownVersionPasses(String jar) {
        assertThatCode(() -> Library.PROTOBUF.require(inside(jar))).doesNotThrowAnyException();
    }

    /** So the class by which a library is found exists, and the build tests what the check lets in. */
    @ParameterizedTest
    @EnumSource
    void theBuildHasTheOldestVersionOnTheOldestSpringBootAndALaterOneOnTheNewest(Library library) {
        assertThat(library.location()).contains(".jar!");
        assertThatCode(library::require).doesNotThrowAnyException();
    }
}
