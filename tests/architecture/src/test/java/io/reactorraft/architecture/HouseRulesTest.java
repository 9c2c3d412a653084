package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds the code to the rules, and each rule to a class of this module's tests that violates it. */
@Tag("slow")
class HouseRulesTest {

    private static final JavaClasses CODE = Modules.classes();

    private static final JavaClasses VIOLATIONS = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.ONLY_INCLUDE_TESTS)
            .importPackages("io.reactorraft");

    static Stream<ArchRule> rules() {
        return Stream.of(
                HouseRules.QUORUM_KNOWS_THE_JDK_ALONE,
                HouseRules.CORE_KNOWS_QUORUM_AND_PROTOBUF_ALONE,
                HouseRules.CORE_HAS_NO_CLOCK_THREAD_OR_CHANCE,
                HouseRules.SPI_KNOWS_CORE_AND_REACTOR,
                HouseRules.RUNTIME_KNOWS_NO_IMPLEMENTATION,
                HouseRules.REPLICATED_STATE_IS_A_FUNCTION_OF_THE_LOG,
                HouseRules.TRANSPORT_KNOWS_THE_SPI_ALONE,
                HouseRules.LOG_KNOWS_THE_SPI_AND_THE_VIEW_ALONE,
                HouseRules.COORDINATION_KNOWS_THE_API_ALONE,
                HouseRules.STORE_KNOWS_THE_API_ALONE,
                HouseRules.SERVER_KNOWS_THE_API_OF_THE_STORE_ALONE,
                HouseRules.METERS_KNOW_THE_API_AND_THE_SPI,
                HouseRules.JSON_KNOWS_CODECS_AND_TABLES_ALONE,
                HouseRules.SQL_KNOWS_THE_SPI_AND_NO_DRIVER,
                HouseRules.CLIENT_KNOWS_NO_NODE_OR_SERVER,
                HouseRules.SPRING_KNOWS_THE_LIBRARIES_FROM_OUTSIDE,
                HouseRules.COORDINATION_STATE_HAS_NO_CLOCK,
                HouseRules.NOTHING_BLOCKS,
                HouseRules.NAMES_SAY_WHAT,
                Layers.NOTHING_POINTS_UPWARDS,
                Layers.THE_UPPER_MODULES_KEEP_THEIR_ORDER,
                Layers.THE_API_HAS_FEW_ENTRY_POINTS,
                Layers.PACKAGES_HAVE_NO_CYCLE,
                Layers.NO_SIGNATURE_SHOWS_AN_INTERNAL_TYPE);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void theCodeObeys(ArchRule rule) {
        rule.check(CODE);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void theRuleIsSeenToFail(ArchRule rule) {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> rule.check(VIOLATIONS))
                .withMessageContaining("was violated");
    }

    @Test
    void everyPackageOfTheRuntimeIsALayer() {
        assertThat(CODE.getPackage("io.reactorraft.internal").getSubpackagesInTree())
                .extracting(each -> each.getName().substring("io.reactorraft.internal.".length()))
                .containsExactlyInAnyOrderElementsOf(Layers.OF_THE_RUNTIME);
    }

    @Test
    void everyPackageOfTheUpperModulesIsALayer() {
        for (PackageOrder order : PackageOrder.ALL) {
            assertThat(CODE.stream()
                            .filter(type -> order.has(type) && !order.isWiring(type))
                            .map(order::layerOf)
                            .distinct())
                    .as(order.top())
                    .containsExactlyInAnyOrderElementsOf(order.packages());
        }
    }

    @Test
    void aModuleWithoutClassesIsNoticed(@TempDir Path unbuilt) {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> Modules.load(List.of(Pages.ROOT.resolve("reactor-raft/micrometer"), unbuilt)))
                .withMessageContaining(unbuilt.toString());
    }

    @Test
    void noFolderOutsideTheCoreAndTheTestToolsHasMoreThanFortyFiles() {
        Map<Path, Long> files = Stream.of("reactor-raft", "rsocket-transport", "wal", "server")
                .flatMap(folder -> Pages.files(Pages.ROOT.resolve(folder), "").stream())
                .collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));
        assertThat(files.entrySet())
                .filteredOn(folder -> !folder.getKey().endsWith("core"))
                .hasSizeGreaterThan(50)
                .filteredOn(folder -> folder.getValue() > 40)
                .isEmpty();
    }
}
