package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** An example's POM stands alone, so it repeats what our build says. The two must not drift apart. */
class ExamplePomsTest {
    private static final List<String> ONLY_FOR_OUR_TESTS =
            List.of("io.reactorraft raft-test-harness test", "io.projectreactor.tools blockhound test");

    static Stream<String> examples() {
        return Pages.files(Pages.ROOT.resolve("server/examples"), "pom.xml").stream()
                .map(pom -> pom.getName(pom.getNameCount() - 2).toString());
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleNamesTheVersionsOfTheBuild(String example) throws XPathExpressionException {
        assertThat(texts("server/examples/" + example, "properties/reactor-raft.version"))
                .as("the version of Reactor Raft in %s", example)
                .containsExactly(RaftVersion.number());
        assertThat(texts("server/examples/" + example, "parent/version"))
                .as("the version of Spring Boot in %s", example)
                .hasSize(1)
                .isEqualTo(texts("server/spring", "properties/spring-boot.version"));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void aModuleTestsTheExampleWithItsDependencies(String example) throws XPathExpressionException {
        assertThat(texts(".", "modules/module")).contains("tests/examples/" + example);
        assertThat(texts("tests/examples", "dependencies/dependency")).isEmpty();
        assertThat(texts("tests/examples/" + example, "dependencies/dependency"))
                .as("the dependencies of tests/examples/%s", example)
                .filteredOn(dependency -> !ONLY_FOR_OUR_TESTS.contains(dependency))
                .isNotEmpty()
                .containsExactlyElementsOf(texts("server/examples/" + example, "dependencies/dependency"));
    }

    /** The words of each element that has this path in the folder's POM. */
    private static List<String> texts(String folder, String path) throws XPathExpressionException {
        Path pom = Pages.ROOT.resolve(folder).resolve("pom.xml");
        String steps = ("/project/" + path).replaceAll("/([^/]+)", "/*[local-name()='$1']");
        NodeList found = (NodeList) XPathFactory.newInstance()
                .newXPath()
                .evaluate(steps, new InputSource(pom.toUri().toString()), XPathConstants.NODESET);
        return IntStream.range(0, found.getLength())
                .mapToObj(i -> found.item(i).getTextContent().strip().replaceAll("\\s+", " "))
                .toList();
    }
}
