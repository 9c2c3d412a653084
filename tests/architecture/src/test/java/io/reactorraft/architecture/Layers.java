package io.reactorraft.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** The rules on layers, and on what stays internal. {@link HouseRulesTest} holds the code to them. */
final class Layers {
    private static final String RUNTIME = "io.reactorraft.internal.";

    private static final String NOT_PROMISED =
            "io\\.reactorraft\\.(core|quorum|replicated|server|(.*\\.)?(internal|proto))\\..*";

    /** The packages of the runtime, the lowest first. Each may use those before it. */
    static final List<String> OF_THE_RUNTIME = List.of(
            "standalone",
            "threads",
            "loop",
            "room",
            "sleep",
            "context",
            "directory",
            "state",
            "check",
            "request",
            "apply",
            "log",
            "read",
            "stream",
            "catchup",
            "snapshot",
            "rollout",
            "proposal",
            "leadership",
            "status",
            "peers",
            "members",
            "bootstrap",
            "node",
            "groupstore",
            "discovery",
            "discovery.list",
            "discovery.record",
            "discovery.node",
            "blockhound");

    /** The builder, its plan and the host make nodes. */
    private static final DescribedPredicate<JavaClass> ENTRY_POINTS = JavaClass.Predicates.simpleName("RaftNodeBuilder")
            .or(JavaClass.Predicates.simpleName("NodePlan"))
            .or(JavaClass.Predicates.simpleName("LocalHost"));

    /** The test kit has this class in the API's package. */
    private static final DescribedPredicate<JavaClass> OF_THE_TEST_KIT = DescribedPredicate.describe(
            "are of the test kit", type -> type.getName().matches("io\\.reactorraft\\.VirtualNode(\\$.*)?"));

    static final ArchRule NOTHING_POINTS_UPWARDS = noClasses()
            .that()
            .resideInAPackage(RUNTIME + ".")
            .should(use("a higher layer", (from, to) -> layer(to) > layer(from)))
            .because("a file's place says what it may touch");

    static final ArchRule THE_API_HAS_FEW_ENTRY_POINTS = noClasses()
            .that(resideInAPackage("io.reactorraft").and(DescribedPredicate.not(ENTRY_POINTS.or(OF_THE_TEST_KIT))))
            .should()
            .dependOnClassesThat()
            .resideInAPackage(RUNTIME + ".")
            .because("the API's package holds the API alone");

    static final ArchRule THE_UPPER_MODULES_KEEP_THEIR_ORDER = noClasses()
            .should(use(
                    "a higher layer",
                    (from, to) -> PackageOrder.ALL.stream().anyMatch(order -> order.pointsUpwards(from, to))))
            .because("a file's place says what it may touch");

    /** The wiring of a module counts as a package of its own. The engine's builder cannot: {@code RaftNode} makes it. */
    static final ArchRule PACKAGES_HAVE_NO_CYCLE = slices().assignedFrom(new ByPackage())
            .should()
            .beFreeOfCycles()
            .ignoreDependency(OF_THE_TEST_KIT, DescribedPredicate.alwaysTrue())
            .ignoreDependency(
                    JavaClass.Predicates.simpleName("Credentials"), JavaClass.Predicates.simpleName("TlsFiles"))
            .ignoreDependency(ENTRY_POINTS, resideInAPackage(RUNTIME + "."));

    static final ArchRule NO_SIGNATURE_SHOWS_AN_INTERNAL_TYPE = noClasses()
            .that()
            .doNotHaveSimpleName("RemoteCoordination") // only the Java client uses it
            .should(showAnInternalType())
            .because("internal types may change with any release");

    private Layers() {}

    private static final class ByPackage implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            boolean isWiring = PackageOrder.ALL.stream().anyMatch(order -> order.isWiring(type));
            return SliceIdentifier.of(type.getPackageName() + (isWiring ? " (wiring)" : ""));
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }

    /** The place of a class among the layers; -1 if it is not of the runtime. */
    private static int layer(JavaClass type) {
        String name = type.getPackageName();
        return name.startsWith(RUNTIME) ? OF_THE_RUNTIME.indexOf(name.substring(RUNTIME.length())) : -1;
    }

    private static ArchCondition<JavaClass> use(String what, BiPredicate<JavaClass, JavaClass> matches) {
        return new ArchCondition<>("use " + what) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                type.getDirectDependenciesFromSelf().stream()
                        .filter(each -> matches.test(type, each.getTargetClass().getBaseComponentType()))
                        .forEach(each -> events.add(SimpleConditionEvent.satisfied(each, each.getDescription())));
            }
        };
    }

    private static ArchCondition<JavaClass> showAnInternalType() {
        return new ArchCondition<>("show an internal type in a public signature") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                if (isApi(type)) {
                    signatures(type)
                            .filter(each -> each.getName().matches("io\\.reactorraft\\.(.*\\.)?internal\\..*"))
                            .forEach(each -> events.add(
                                    SimpleConditionEvent.satisfied(type, type.getName() + " shows " + each.getName())));
                }
            }
        };
    }

    /** Whether the promises of the manual cover this type. */
    static boolean isApi(JavaClass type) {
        return isPublic(type) && !type.getName().matches(NOT_PROMISED);
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(Layers::isPublic).orElse(true);
    }

    static Stream<JavaClass> signatures(JavaClass type) {
        return Stream.concat(
                Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                        .flatMap(each -> each.getAllInvolvedRawTypes().stream()),
                type.getMembers().stream()
                        .filter(Layers::isShown)
                        .flatMap(each -> each.getAllInvolvedRawTypes().stream()));
    }

    private static boolean isShown(JavaMember member) {
        return member.getModifiers().contains(JavaModifier.PUBLIC)
                || member.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
