package io.reactorraft.jobs;

import java.io.File;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How an application takes part. This module has the libraries of all forms, and a process gets those of one. */
enum Form {
    MEMBER("server/client"),
    CLIENT("reactor-raft/embedded|wal|.*/micrometer"),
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
        WEB("spring-web(flux)?|spring-boot-(starter-)?(web.*|(reactor-)?netty|jackson|http-codec)|jackson(?!-core)"
                + "|reactor-netty-http|netty-codec-(http[23]|.*quic)"),
        SHEDLOCK("shedlock");

        private final String jars;

        Libraries(String names) {
            this.jars = "(" + names + ")-.*";
        }
    }

    /** A module of today's build, or of a release below it. */
    private static final Pattern MODULE = Pattern.compile(
            Pattern.quote(Build.TODAY.root() + "/") + "(?:tests/released/target/\\w+/)?(.+?)/target/.+");

    private final String lackedModules;
    private final String lackedJars;

    Form(String lackedModules, Libraries... own) {
        this.lackedJars = Stream.of(Libraries.values())
                .filter(each -> !List.of(own).contains(each))
                .map(each -> each.jars)
                .collect(Collectors.joining("|"));
        this.lackedModules = lackedModules + "|tests/testkit";
    }

    /** The part of the build's class path that this form has. */
    String classPath(Build build) {
        return build.classPath().stream().filter(this::has).collect(Collectors.joining(File.pathSeparator));
    }

    private boolean has(String entry) {
        var module = MODULE.matcher(entry);
        if (module.matches()) {
            return !module.group(1).matches(lackedModules);
        }
        if (entry.contains("/io/reactorraft/")) {
            throw new IllegalStateException(entry + " is not of this build: give Maven the option -am");
        }
        return !new File(entry).getName().matches(lackedJars);
    }
}
