package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A public type is a promise. So a type is public only if a user page names it, or if the signatures of such a type lead to it. */
@Tag("slow")
class PublicTypesTest {
    /** These types need package-private members of the API, and so cannot move into an internal package. */
    private static final Set<String> TIED_TO_THE_API = Set.of("LogInspection", "RemoteCoordination", "VirtualNode");

    private static final JavaClasses CODE = Modules.classes();

    @Test
    void everyPublicTypeIsShownOrNeeded() {
        Set<JavaClass> needed = reachedFrom(wordsOfUserPages());

        assertThat(CODE.stream()
                        .filter(type -> type.isTopLevelClass() && Layers.isApi(type) && !needed.contains(type))
                        .filter(type -> !type.isAssignableTo(Throwable.class)) // users catch them
                        .map(JavaClass::getSimpleName)
                        .filter(name -> !name.endsWith("AutoConfiguration"))) // users exclude them by name
                .containsExactlyInAnyOrderElementsOf(TIED_TO_THE_API);
    }

    private static Set<String> wordsOfUserPages() {
        return Stream.of(
                        "README.md",
                        "server/docs/embedding",
                        "server/docs/operating",
                        "server/docs/glossary.md",
                        "server/docs/internals/limits.md")
                .flatMap(path -> Pages.files(Pages.ROOT.resolve(path), ".md").stream())
                .flatMap(page ->
                        Pattern.compile("\\w+").matcher(Pages.read(page)).results())
                .map(MatchResult::group)
                .filter(word -> !TIED_TO_THE_API.contains(word))
                .collect(Collectors.toSet());
    }

    private static Set<JavaClass> reachedFrom(Set<String> names) {
        Deque<JavaClass> open = CODE.stream()
                .filter(type -> type.isTopLevelClass() && Layers.isApi(type) && names.contains(type.getSimpleName()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Set<JavaClass> reached = new HashSet<>(open);
        while (!open.isEmpty()) {
            JavaClass type = open.pop();
            Stream<JavaClass> nested = CODE.stream()
                    .filter(each ->
                            each.getEnclosingClass().filter(type::equals).isPresent() && Layers.isApi(each));
            Stream.of(Layers.signatures(type), nested, type.getEnclosingClass().stream())
                    .flatMap(types -> types)
                    .filter(each -> CODE.contain(each.getName()) && reached.add(each))
                    .forEach(open::add);
        }
        return reached;
    }
}
