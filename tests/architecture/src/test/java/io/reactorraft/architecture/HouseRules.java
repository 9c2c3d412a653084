package io.reactorraft.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The rules, one constant each. {@link HouseRulesTest} holds the code to them, and them to a violation each. */
final class HouseRules {

    private static final String[] JDK = {"java..", "javax..", "org.jspecify.."};

    private static final String FOR_OUR_MODULES = "io.reactorraft.spi.internal";
    private static final String STORE = "io.reactorraft.coordination.internal.store";

    /** What the server may use of that package outside its own store, with their nested types. The messages of {@code kv.proto} come on top. */
    private static final List<String> API_OF_THE_STORE = List.of(
            "Change", "Commands", "Key", "KeyFilter", "Lifetime", "PathRule", "StoreView", "Transactions", "Versioned");

    static final ArchRule QUORUM_KNOWS_THE_JDK_ALONE = classes()
            .that()
            .resideInAPackage("io.reactorraft.quorum")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.reactorraft.quorum", "java.lang..", "java.util..", "org.jspecify..")
            .because("it is arithmetic");

    static final ArchRule CORE_KNOWS_QUORUM_AND_PROTOBUF_ALONE = classes()
            .that()
            .resideInAPackage("io.reactorraft.core")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.reactorraft.core",
                    "io.reactorraft.quorum",
                    "io.reactorraft.proto",
                    "com.google.protobuf",
                    "java.lang..",
                    "java.util..",
                    "org.jspecify..")
            .because("the core decides and the runtime does");

    static final ArchRule CORE_HAS_NO_CLOCK_THREAD_OR_CHANCE = noClasses()
            .that()
            .resideInAnyPackage("io.reactorraft.core", "io.reactorraft.quorum")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..", "java.time..", "java.io..", "java.nio..")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Math.class, "random")
            .because("the same messages and ticks must give the same run");

    static final ArchRule SPI_KNOWS_CORE_AND_REACTOR = classes()
            .that()
            .resideInAPackage("io.reactorraft.spi")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(with(
                    JDK,
                    "io.reactorraft.spi",
                    "io.reactorraft.core",
                    "io.reactorraft.proto",
                    "com.google.protobuf",
                    "reactor.core..",
                    "reactor.util.context..",
                    "org.reactivestreams.."))
            .because("whoever implements it should need nothing else");

    static final ArchRule RUNTIME_KNOWS_NO_IMPLEMENTATION = noClasses()
            .that()
            .resideInAnyPackage("io.reactorraft", "io.reactorraft.internal..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.reactorraft.wal..",
                    "io.reactorraft.rsocket..",
                    "io.reactorraft.server..",
                    "io.rsocket..",
                    "io.netty..",
                    "reactor.netty..",
                    "net.openhft..",
                    "org.springframework..")
            .because("transport and log are found, not known");

    static final ArchRule REPLICATED_STATE_IS_A_FUNCTION_OF_THE_LOG = noClasses()
            .that()
            .resideInAPackage("io.reactorraft.replicated")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..", "java.util.random..", "reactor..")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java\\.time\\.(Clock|InstantSource)|java\\.util\\.Random|.*\\.Node(Settings|Threads|Context)")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .because("every replica must make the same of the same entries");

    static final ArchRule TRANSPORT_KNOWS_THE_SPI_ALONE = noClasses()
            .that()
            .resideInAPackage("io.reactorraft.rsocket..")
            .should()
            .dependOnClassesThat(
                    residesInOurs("io.reactorraft.spi", "io.reactorraft.spi.internal", "io.reactorraft.proto")
                            .and(JavaClass.Predicates.resideOutsideOfPackage("io.reactorraft.rsocket..")))
            .because("it carries messages and does not understand them");

    static final ArchRule LOG_KNOWS_THE_SPI_AND_THE_VIEW_ALONE = noClasses()
            .that()
            .resideInAPackage("io.reactorraft.wal..")
            .should()
            .dependOnClassesThat(residesInOurs(
                            "io.reactorraft.spi",
                            "io.reactorraft.spi.internal",
                            "io.reactorraft.proto",
                            "io.reactorraft.core")
                    .and(JavaClass.Predicates.resideOutsideOfPackage("io.reactorraft.wal..")))
            .because("it stores entries and does not understand them");

    static final ArchRule COORDINATION_KNOWS_THE_API_ALONE = noClasses()
            .that()
            .resideInAPackage("io.reactorraft.coordination..")
            .should()
            .dependOnClassesThat(residesInOurs(
                            "io.reactorraft", "io.reactorraft.evolution", "io.reactorraft.stream", FOR_OUR_MODULES)
                    .and(JavaClass.Predicates.resideOutsideOfPackage("io.reactorraft.coordination..")))
            .because("it is an application of the library");

    static final ArchRule STORE_KNOWS_THE_API_ALONE = noClasses()
            .that()
            .resideInAPackage(STORE)
            .should()
            .dependOnClassesThat(residesInOurs("io.reactorraft", FOR_OUR_MODULES, STORE, STORE + ".proto"))
            .because("the shared map is built on it");

    static final ArchRule SERVER_KNOWS_THE_API_OF_THE_STORE_ALONE = noClasses()
            .that()
            .resideInAPackage("io.reactorraft.server..")
            .and()
            .resideOutsideOfPackage("io.reactorraft.server.store")
            .should()
            .dependOnClassesThat(insideTheStore())
            .because("the rest is hidden, or public only for the state machines");

    static final ArchRule METERS_KNOW_THE_API_AND_THE_SPI = usesOnly("micrometer", "spi");

    static final ArchRule JSON_KNOWS_CODECS_AND_TABLES_ALONE = usesOnly("json", "codec", "coordination.table");

    static final ArchRule SQL_KNOWS_THE_SPI_AND_NO_DRIVER = classes()
            .that()
            .resideInAPackage("io.reactorraft.sql")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(with(
                    JDK,
                    "io.reactorraft.sql",
                    "io.reactorraft.spi..",
                    "io.r2dbc.spi",
                    "reactor.core..",
                    "reactor.util..",
                    "org.reactivestreams"))
            .because("the application chooses its driver, pool and framework");

    static final ArchRule CLIENT_KNOWS_NO_NODE_OR_SERVER = usesOnly(
            "client",
            "spi",
            "spi.internal",
            "rsocket",
            "rsocket.internal.network",
            "rsocket.internal.tls",
            "coordination",
            "coordination.internal.backend",
            "coordination.internal.store",
            "coordination.internal.store.proto",
            "coordination.proto");

    static final ArchRule SPRING_KNOWS_THE_LIBRARIES_FROM_OUTSIDE = usesOnly(
            "spring",
            "codec",
            "machine",
            "stream",
            "spi",
            "spi.internal",
            "proto",
            "rsocket",
            "micrometer",
            "json",
            "json.internal",
            "sql",
            "coordination",
            "coordination.internal.backend",
            "coordination.internal.leadership",
            "coordination.internal.placement",
            "coordination.internal.table",
            "coordination.table",
            "client",
            "testkit");

    static final ArchRule COORDINATION_STATE_HAS_NO_CLOCK = noClasses()
            .that()
            .resideInAPackage("io.reactorraft.coordination.internal.state")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.time\\.(Clock|InstantSource)|java\\..*Random.*|reactor\\.core\\.scheduler\\..*")
            .because("every replica must make the same of the same entries");

    static final ArchRule NOTHING_BLOCKS = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.reactorraft",
                    "io.reactorraft.internal..",
                    "io.reactorraft.core..",
                    "io.reactorraft.rsocket..",
                    "io.reactorraft.sql")
            .should()
            .callMethodWhere(blocking())
            .because("nothing blocks a reactive thread");

    static final ArchRule NAMES_SAY_WHAT = noClasses()
            .should()
            .haveNameMatching(".*(Impl|Util|Utils|Helper|Helpers|Manager|Common|Base)")
            .because("such a name says nothing of what a class is for");

    private HouseRules() {}

    /** Of our packages, the module uses only its own, the API and these. */
    private static ArchRule usesOnly(String module, String... others) {
        String own = "io.reactorraft." + module + "..";
        String[] allowed = Stream.of(others).map("io.reactorraft."::concat).toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(own)
                .should()
                .dependOnClassesThat(residesInOurs(with(allowed, "io.reactorraft"))
                        .and(JavaClass.Predicates.resideOutsideOfPackage(own)))
                .because("the table of modules says so");
    }

    private static DescribedPredicate<JavaMethodCall> blocking() {
        return new DescribedPredicate<>("it waits") {
            private final List<String> names =
                    List.of("block", "blockFirst", "blockLast", "blockOptional", "toIterable", "toStream");

            @Override
            public boolean test(JavaMethodCall call) {
                String owner = call.getTargetOwner().getName();
                boolean publisher = owner.startsWith("reactor.core.publisher.") && names.contains(call.getName());
                boolean sleep =
                        owner.equals("java.lang.Thread") && call.getName().equals("sleep");
                boolean latch = owner.equals("java.util.concurrent.CountDownLatch")
                        && call.getName().equals("await");
                return publisher || sleep || latch;
            }
        };
    }

    private static DescribedPredicate<JavaClass> insideTheStore() {
        return new DescribedPredicate<>("are in the store, and not in its API") {
            @Override
            public boolean test(JavaClass each) {
                String outermost = each.getName().replaceAll(".*\\.|\\$.*", "");
                return each.getPackageName().equals(STORE) && !API_OF_THE_STORE.contains(outermost);
            }
        };
    }

    /** Our own packages, but for these. */
    private static DescribedPredicate<JavaClass> residesInOurs(String... allowed) {
        return new DescribedPredicate<>("reside in a package of ours other than " + String.join(", ", allowed)) {
            @Override
            public boolean test(JavaClass each) {
                String name = each.getPackageName();
                return name.startsWith("io.reactorraft") && !List.of(allowed).contains(name);
            }
        };
    }

    private static String[] with(String[] some, String... more) {
        String[] all = java.util.Arrays.copyOf(some, some.length + more.length);
        System.arraycopy(more, 0, all, some.length, more.length);
        return all;
    }
}
