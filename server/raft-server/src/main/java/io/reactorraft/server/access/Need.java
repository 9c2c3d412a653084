package io.reactorraft.server.access;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Step;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.Query;
import java.util.List;
import java.util.stream.Stream;

/**
 * A role that a request needs for a key, a name or a prefix. The methods list the needs of each kind of command and query. A kind that they
 * do not name needs its role for everything.
 *
 * @param isPrefix whether the request concerns all names that begin with {@code name}
 */
public record Need(Role role, String name, boolean isPrefix) {

    Need(Role role, String name) {
        this(role, name, false);
    }

    static List<Need> toReadAll(String prefix) {
        return List.of(new Need(Role.READ, prefix, true));
    }

    static List<Need> ofKeys(io.reactorraft.coordination.internal.store.proto.Command command) {
        return switch (command.getChangeCase()) {
            case PUT -> List.of(write(command.getPut().getKey()));
            case DELETE -> List.of(write(command.getDelete().getKey()));
            case TRANSACTION -> of(command.getTransaction());
            default -> one(Role.WRITE, Rights.EVERYTHING);
        };
    }

    /** A condition is a read: its outcome tells of a key or a lock. */
    private static List<Need> of(KeyTransaction transaction) {
        return Stream.concat(
                        transaction.getChecksList().stream().map(check -> new Need(Role.READ, subject(check))),
                        transaction.getStepsList().stream()
                                .map(step -> new Need(
                                        Role.WRITE,
                                        step.getKey().toStringUtf8(),
                                        step.getKind() == Step.Kind.DELETE_PREFIX)))
                .toList();
    }

    private static String subject(Check check) {
        return check.hasHeld() ? check.getHeld().getName() : check.getKey().toStringUtf8();
    }

    /** The needs of a Java client's command. That the session is the client's own is proved by the session's secret. */
    public static List<Need> of(Command command) {
        return switch (command.getChangeCase()) {
            case OPEN -> ofClientName(command.getOpen().getInstance());
            // A client that has lost a prefix must still be able to release its locks.
            case BEAT, END, RELEASE -> List.of();
            case ACQUIRE -> one(Role.WRITE, command.getAcquire().getName());
            case FREE -> one(Role.ADMIN, Rights.EVERYTHING); // it ends the holder's whole session
            case JOB -> of(command.getJob());
            case BATCH ->
                command.getBatch().getCommandsList().stream()
                        .flatMap(each -> of(each).stream())
                        .toList();
            default -> one(Role.WRITE, Rights.EVERYTHING);
        };
    }

    private static List<Need> of(JobCommand job) {
        boolean concernsNoJob = job.getId().isEmpty() && job.getActionCase() == JobCommand.ActionCase.ACTION_NOT_SET;
        return concernsNoJob
                ? List.of()
                : Stream.concat(Stream.of(new Need(Role.WRITE, job.getId())), ofClientName(job.getInstance()).stream())
                        .toList();
    }

    /** The needs of a Java client's query. A query about the number of a session or of a fence is answered with yes or no alone. */
    public static List<Need> of(Query query) {
        return switch (query.getSubjectCase()) {
            case SUBJECT_NOT_SET, SESSION, FREED -> List.of();
            case HOLDER -> one(Role.READ, query.getHolder().getName());
            case INSTANCES -> toReadAll(query.getInstances().getPrefix());
            case JOB -> one(Role.READ, query.getJob());
            case SURPLUS -> one(Role.READ, query.getSurplus());
            case LIST -> toReadAll(query.getList().getPrefix());
        };
    }

    /** A session whose client's name has a slash counts as an instance of that namespace. Any caller may choose a name without a slash. */
    public static List<Need> ofClientName(String client) {
        return client.contains("/") ? one(Role.WRITE, client) : List.of();
    }

    private static Need write(ByteString key) {
        return new Need(Role.WRITE, key.toStringUtf8());
    }

    private static List<Need> one(Role role, String name) {
        return List.of(new Need(role, name));
    }
}
