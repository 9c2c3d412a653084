package io.reactorraft.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;

/**
 * The packages of one module, the lowest first. Each may use those before it.
 *
 * <p>The wiring uses what the API hides from users, so the top package has two layers: the {@link #API}, and the wiring. The wiring is above all
 * packages, except those that use the finished module as an application does.
 *
 * @param packages relative to {@code top}
 * @param wiring a pattern for the names of the classes in the top package that put the module together
 * @param aboveWiring the packages that may use the wiring, and that the wiring must not use
 */
record PackageOrder(String top, List<String> packages, String wiring, List<String> aboveWiring) {
    /** The place of the top package, without its wiring. */
    static final String API = "API";

    static final List<PackageOrder> ALL = List.of(
            of(
                    "coordination",
                    "internal.store internal.backend internal.rules API table internal.state internal.threads internal.replica"
                            + " internal.session internal.lock internal.map internal.job internal.leadership internal.serving"
                            + " internal.rows internal.commit internal.table internal.placement internal.blockhound",
                    "(Local|Remote)?Coordination|BackendAdmin",
                    "internal.placement",
                    "internal.blockhound"),
            of("json", "API internal.types internal", "JacksonRows"),
            of(
                    "client",
                    "API internal.connection internal.servers internal.calls internal.keys internal.coordination",
                    "RaftClient|RaftClientBuilder|WiredClient|Settings"),
            of(
                    "spring.boot",
                    "internal.runs internal.schedules API internal.properties internal.form internal.host internal.leader internal.jobs"
                            + " internal.lifecycle internal.database internal.discovery internal.node"
                            + " internal.groups internal.client internal.locks internal.tables internal.integration internal.shedlock internal.monitoring"
                            + " internal.web internal.diagnostics internal.aot",
                    ".*AutoConfiguration|.*Beans|RaftLockProvider",
                    "internal.aot"),
            of(
                    "server",
                    "store text process trace backup api metrics access http rsocket member cli.console cli.options"
                            + " cli.remote cli.keys cli.cluster cli.lock cli.serve cli.offline cli",
                    "RaftServer|CommandProcedures"),
            of(
                    "testkit",
                    "API internal.memory internal.history internal.fixtures internal.world internal.faults internal.replay"
                            + " internal.cluster internal.cores internal.processes",
                    "ApplicationNode|Simulat(edCluster|ion)|Test(Raft|Group)|.*Contract"));

    private static PackageOrder of(String top, String packages, String wiring, String... aboveWiring) {
        return new PackageOrder("io.reactorraft." + top, List.of(packages.split(" ")), wiring, List.of(aboveWiring));
    }

    /** Generated messages are below all layers. */
    boolean has(JavaClass type) {
        return type.getName().startsWith(top + ".")
                && !type.getPackageName().endsWith(".proto")
                && !type.getSimpleName().equals("package-info");
    }

    boolean isWiring(JavaClass type) {
        return type.getPackageName().equals(top)
                && type.getName().replaceAll(".*\\.|\\$.*", "").matches(wiring);
    }

    boolean pointsUpwards(JavaClass from, JavaClass to) {
        return has(from) && has(to) && place(to) > place(from);
    }

    /** The name under which {@link #packages} must have a class that is no wiring. */
    String layerOf(JavaClass type) {
        return type.getPackageName().equals(top) ? API : type.getPackageName().substring(top.length() + 1);
    }

    private int place(JavaClass type) {
        if (aboveWiring.contains(layerOf(type))) {
            return packages.size() + 1;
        }
        return isWiring(type) ? packages.size() : packages.indexOf(layerOf(type));
    }
}
