package io.reactorraft.client.internal.coordination;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Query;

/** Keeps the names of one application apart from those of others: on the servers, each name begins with the namespace and a slash. */
public final class Namespace {
    private final String prefix;

    public Namespace(String name) {
        this.prefix = escape(name) + "/";
    }

    /** The namespace and a slash. No prefix begins with another. */
    public String prefix() {
        return prefix;
    }

    /** Makes any text one segment of a key. Ordinary names stay as they are. */
    static String escape(String text) {
        String plain = ByteString.copyFromUtf8(text).toStringUtf8(); // as the log spells half of a surrogate pair
        if (plain.isEmpty()) {
            return "%";
        }
        return plain.equals(".") || plain.equals("..") ? plain.replace(".", "%2E") : escapeCharacters(plain);
    }

    /** The beginning of all segments whose text begins so, but for the texts "." and "..", which are escaped as a whole. */
    static String escapeCharacters(String text) {
        return text.replace("%", "%25").replace("/", "%2F");
    }

    static String unescape(String segment) {
        return segment.equals("%")
                ? ""
                : segment.replace("%2E", ".").replace("%2F", "/").replace("%25", "%");
    }

    public Command qualify(Command command) {
        Command.Builder named = command.toBuilder();
        switch (command.getChangeCase()) {
            case OPEN ->
                named.getOpenBuilder().setInstance(prefix + command.getOpen().getInstance());
            case ACQUIRE ->
                named.getAcquireBuilder().setName(prefix + command.getAcquire().getName());
            case RELEASE ->
                named.getReleaseBuilder().setName(prefix + command.getRelease().getName());
            case FREE ->
                named.getFreeBuilder().setName(prefix + command.getFree().getName());
            case JOB ->
                named.getJobBuilder()
                        .setId(unlessEmpty(command.getJob().getId()))
                        .setInstance(unlessEmpty(command.getJob().getInstance()));
            case BATCH ->
                named.getBatchBuilder()
                        .clearCommands()
                        .addAllCommands(command.getBatch().getCommandsList().stream()
                                .map(this::qualify)
                                .toList());
            case BEAT, END -> {}
            default -> throw new AssertionError("a client does not send " + command.getChangeCase());
        }
        return named.build();
    }

    private String unlessEmpty(String name) {
        return name.isEmpty() ? name : prefix + name;
    }

    Query qualify(Query query) {
        Query.Builder named = query.toBuilder();
        switch (query.getSubjectCase()) {
            case HOLDER ->
                named.getHolderBuilder().setName(prefix + query.getHolder().getName());
            case INSTANCES -> named.getInstancesBuilder().setClients(true).setPrefix(prefix);
            case JOB -> named.setJob(prefix + query.getJob());
            case SURPLUS -> named.setSurplus(prefix + query.getSurplus());
            case LIST ->
                named.getListBuilder()
                        .setPrefix(prefix + query.getList().getPrefix()); // the server strips it from the list
            case SESSION, FREED, SUBJECT_NOT_SET -> {}
            default -> throw new AssertionError("a client does not ask for " + query.getSubjectCase());
        }
        return named.build();
    }

    Answer strip(Answer answer) {
        Answer.Builder plain = answer.toBuilder().clearInstances();
        answer.getInstancesList().forEach(instance -> plain.addInstances(strip(instance)));
        return (answer.hasHolder() ? plain.setHolder(strip(answer.getHolder())) : plain).build();
    }

    /** A holder on the command line has no namespace. */
    private String strip(String name) {
        return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
    }
}
