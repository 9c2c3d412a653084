package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How an application takes part. This module has the libraries of all forms, and a process gets those of one. */
enum Form {
    MEMBER("server/client"),
    CLIENT("reactor-raft/embedded|wal|reactor-raft/micrometer"),
    JDBC_MEMBER("server/client", Libraries.SQL, Libraries.JDBC),
    R2DBC_MEMBER("server/client", Libraries.SQL, Libraries.R2DBC, Libraries.REACTOR),
    WEB_MEMBER("server/client", Libraries.WEB, Libraries.REACTOR),
    WEB_JDBC_MEMBER("server/client", Libraries.WEB, Libraries.REACTOR, Libraries.SQL, Libraries.JDBC),
    SHEDLOCK("(?!tests/).*", Libraries.SQL, Libraries.JDBC, Libraries.SHEDLOCK);

    /** Jars that only some forms have. Spring Boot would configure a database or a web server for each process with these. */
    private enum Libraries {
        SQL("spring-tx|spring-boot-(sql|transaction|persistence)"),
        JDBC("spring.*-jdbc|HikariCP|postgresql|checker-qual"),
        R2DBC(".*r2dbc|reactor-pool"),
        REACTOR("spring-boot-reactor(?!-netty)"),
        WEB("spring-web(flux)?|spring-boot-(starter-)?(web.*|(reactor-)?netty|jackson|http-codec)|jackson(?!-core-2)"
                + "|reactor-netty-http|netty-codec-(http[23]|.*quic)"),
        SHEDLOCK("shedlock");

        private final String jars;

        Libraries(String names) {
            this.jars = "(" + names + ")-.*";
        }
    }

    /** The root of the project. */
    static final Path TODAY = Path.of("../..").toAbsolutePath().normalize();

    private static final Pattern MODULE = Pattern.compile(Pattern.quote(TODAY + "/") + "(.+?)/target/.+");

    private final String lackedModules;
    private final String lackedJars;

    Form(String lackedModules, Libraries... own) {
        this.lackedJars = Stream.of(Libraries.values())
                .filter(each -> !List.of(own).contains(each))
                .map(each -> each.jars)
                .collect(Collectors.joining("|"));
        this.lackedModules = lackedModules + "|tests/testkit";
    }

    /** Our own class path, with the product's modules from this build. */
    String classPath(Path build) {
        return Arrays.stream(Java.classPath().split(File.pathSeparator, -1))
                .flatMap(entry -> from(build, entry))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private Stream<String> from(Path build, String entry) {
        var matcher = MODULE.matcher(entry);
        if (!matcher.matches()) {
            if (entry.contains("/io/reactorraft/")) {
                throw new IllegalStateException(entry + " is not of this build: give Maven the option -am");
            }
            return new File(entry).getName().matches(lackedJars) ? Stream.empty() : Stream.of(entry);
        }
        String module = matcher.group(1);
        if (module.matches(lackedModules)) {
            return Stream.empty();
        }
        return Stream.of(
                build.equals(TODAY) || module.startsWith("tests/")
                        ? entry
                        : build.resolve(module).resolve("target/classes").toString());
    }
}
