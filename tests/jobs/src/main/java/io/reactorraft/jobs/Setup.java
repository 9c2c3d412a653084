package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.util.List;

/** What guards the job, and in which database. */
enum Setup {
    POSTGRES_JDBC(Form.JDBC_MEMBER),
    MARIADB_R2DBC(Form.R2DBC_MEMBER),
    /** On PostgreSQL. */
    SHEDLOCK(Form.SHEDLOCK);

    private final Form form;

    Setup(Form form) {
        this.form = form;
    }

    boolean hasGroup() {
        return this != SHEDLOCK;
    }

    /** The application has the database's address and our one property. All else is default. */
    List<String> command(Java java, Build build, Database database) {
        List<String> command = java.with("-cp", form.classPath(build))
                .command(
                        (hasGroup() ? RaftReplica.class : ShedLockReplica.class).getName(),
                        "--spring.application.name=shop");
        command.addAll(database.properties());
        if (hasGroup()) {
            command.add("--reactor-raft.discovery.database=true");
        }
        return command;
    }
}
