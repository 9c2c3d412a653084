import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/** A POM as a user's build gets it. A path is a list of names, such as {@code scm/url}. */
final class Pom {
    private final Element project;
    private final String content;

    Pom(Path file) throws Exception {
        content = Files.readString(file);
        try (InputStream in = Files.newInputStream(file)) {
            project = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(in)
                    .getDocumentElement();
        }
    }

    /** The ways in which this POM needs our build, or brings our choice of libraries into a user's build. */
    List<String> notStandalone() {
        List<String> faults = new ArrayList<>();
        for (String path : List.of("parent", "repositories", "build", "profiles")) {
            if (!nodes(project, path).isEmpty()) {
                faults.add("has a " + path);
            }
        }
        if (content.replace("${project.version}", "").contains("${")) {
            faults.add("has a property that nobody replaced");
        }
        texts("dependencyManagement/dependencies/dependency/groupId").stream()
                .filter(group -> !group.equals("io.reactorraft"))
                .forEach(group -> faults.add("manages a version of " + group));
        for (Element dependency : nodes(project, "dependencies/dependency")) {
            if (text(dependency, "version").isBlank()) {
                faults.add("gives no version of " + text(dependency, "artifactId"));
            }
            // An application has JUnit 5 or 6 of its own, and the two do not mix.
            if (text(dependency, "artifactId").equals("reactor-raft-testkit")
                    && !texts(dependency, "exclusions/exclusion/groupId").contains("org.junit.jupiter")) {
                faults.add("brings the test kit's JUnit");
            }
        }
        return faults;
    }

    String text(String path) {
        return text(project, path);
    }

    List<String> texts(String path) {
        return texts(project, path);
    }

    private static String text(Element from, String path) {
        return texts(from, path).stream().findFirst().orElse("");
    }

    private static List<String> texts(Element from, String path) {
        return nodes(from, path).stream()
                .map(node -> node.getTextContent().strip())
                .toList();
    }

    private static List<Element> nodes(Element from, String path) {
        List<Element> found = List.of(from);
        for (String name : path.split("/")) {
            List<Element> next = new ArrayList<>();
            for (Element element : found) {
                NodeList children = element.getChildNodes();
                for (int i = 0; i < children.getLength(); i++) {
                    Node child = children.item(i);
                    if (child instanceof Element && child.getNodeName().equals(name)) {
                        next.add((Element) child);
                    }
                }
            }
            found = next;
        }
        return found;
    }
}
