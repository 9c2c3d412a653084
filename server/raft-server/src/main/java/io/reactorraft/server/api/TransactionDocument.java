package io.reactorraft.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Step;
import io.reactorraft.server.text.Base64Text;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.SettingText;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Reads a transaction from its document, which is the same over HTTP and RSocket. What is wrong with it is a {@link Problem}. */
public final class TransactionDocument {
    /** Bytes of a document over HTTP: enough for the largest transaction in base64. */
    public static final int MAX_BYTES = 2 << 20;

    private static final Set<String> OF_A_PUT = Set.of("put", "value", "text", "base64", "ttl", "session");

    private TransactionDocument() {}

    /** Reads the fields {@code if} and {@code then}. */
    public static Command read(Fields document) {
        if (!document.has("then")) {
            throw Problem.invalid("then", "is missing");
        }
        KeyTransaction.Builder builder = KeyTransaction.newBuilder();
        document.objects("if", Transactions.MAX_CONDITIONS, "conditions")
                .forEach(each -> builder.addChecks(check(each)));
        document.objects("then", Transactions.MAX_CHANGES, "changes")
                .forEach(each -> builder.addSteps(step(each, document)));
        KeyTransaction transaction = Transactions.build(builder);
        String excess = Transactions.excess(transaction);
        if (excess != null) {
            throw Problem.of(ProblemType.TOO_LARGE, excess);
        }
        String contradiction = Transactions.contradiction(transaction);
        if (contradiction != null) {
            throw Problem.invalid("then", contradiction);
        }
        return Commands.transaction(transaction);
    }

    /**
     * A put or a delete with a lifetime or a lock is a transaction of one step. Without them it stays a command that all releases know.
     *
     * @param options may have {@code ttl}, {@code session}, {@code lock} and {@code fence}
     */
    public static Command withOptions(Command plain, Fields options) {
        boolean isGuarded = options.has("lock") || options.has("fence");
        if (!isGuarded && !options.has("ttl") && !options.has("session")) {
            return plain;
        }
        Step.Builder step = plain.hasPut()
                ? withLifetime(
                        Transactions.put(plain.getPut().getKey(), plain.getPut().getValue()), options)
                : Transactions.delete(plain.getDelete().getKey());
        KeyTransaction.Builder transaction = KeyTransaction.newBuilder().addSteps(step);
        if (isGuarded) {
            transaction.addChecks(held(options));
        }
        if (plain.hasCondition()) {
            transaction.addChecks(Transactions.check(step.getKey(), plain.getCondition()));
        }
        return Commands.transaction(Transactions.build(transaction));
    }

    private static Check check(Fields check) {
        check.only(Set.of("key", "revision", "exists", "session", "lock", "fence"));
        String kind = kindOf(check, List.of("revision", "exists", "session", "lock"));
        check.only(Set.of(kind, kind.equals("lock") ? "fence" : "key"));
        return switch (kind) {
            case "revision" -> Transactions.hasRevision(key(check, "key"), check.requiredNumber(kind, 0));
            case "exists" ->
                Transactions.check(
                        key(check, "key"), check.requiredFlag(kind) ? Commands.present() : Commands.absent());
            case "session" -> Transactions.belongsTo(key(check, "key"), check.requiredNumber(kind, 1));
            default -> held(check);
        };
    }

    /** The name need not follow the rule of paths, because the locks of a Java program may have any name. */
    private static Check held(Fields check) {
        String name = check.requiredText("lock");
        if (name.isEmpty() || name.length() > ClientSessions.MAX_NAME) {
            throw Problem.invalid(
                    check.path("lock"),
                    "a name has 1 to " + ClientSessions.MAX_NAME + " characters, got " + name.length());
        }
        return Transactions.held(name, check.requiredNumber("fence", 1));
    }

    private static Step.Builder step(Fields step, Fields document) {
        String kind = kindOf(step, List.of("put", "delete", "deletePrefix"));
        step.only(kind.equals("put") ? OF_A_PUT : Set.of(kind));
        return switch (kind) {
            case "put" -> withLifetime(Transactions.put(key(step, kind), value(step, document)), step);
            case "delete" -> Transactions.delete(key(step, kind));
            default -> Transactions.deletePrefix(prefix(step, kind));
        };
    }

    /** A variable that was not set must not empty the store. */
    private static ByteString prefix(Fields step, String name) {
        ByteString prefix = parsed(step, name, Key::prefix);
        if (prefix.isEmpty()) {
            throw Problem.invalid(step.path(name), "the prefix is empty, and would delete all keys");
        }
        return prefix;
    }

    /**
     * Reads the value of a put from one of its three fields.
     *
     * @param document the whole request, which may be the put itself
     */
    public static ByteString value(Fields put, Fields document) {
        String kind = kindOf(put, List.of("text", "base64", "value"));
        if (!kind.equals("text")) {
            ByteString bytes = UnsafeByteOperations.unsafeWrap(put.bytes(kind, Commands.MAX_VALUE_BYTES));
            if (kind.equals("value") && put.isText(kind) && mayBePlain(put.requiredText(kind), bytes, document)) {
                throw Problem.invalid(
                        put.path(kind),
                        "is read as base64, but may be plain text: plain text belongs in the field text, and encoded"
                                + " bytes in the field base64");
            }
            return bytes;
        }
        ByteString text = ByteString.copyFromUtf8(put.requiredText("text"));
        if (text.size() > Commands.MAX_VALUE_BYTES) {
            throw Problem.at(
                    ProblemType.TOO_LARGE,
                    put.path("text"),
                    "a value has at most " + Commands.MAX_VALUE_BYTES + " bytes");
        }
        return text;
    }

    /** A numbered write comes from a client library, which encodes whatever bytes it is given, with padding. */
    private static boolean mayBePlain(String base64, ByteString decoded, Fields document) {
        return document.has("writer") ? base64.length() % 4 != 0 : !Base64Text.isEncodedText(base64, decoded);
    }

    private static Step.Builder withLifetime(Step.Builder put, Fields options) {
        String ttl = options.text("ttl");
        Long session = options.number("session", 1);
        if (ttl == null) {
            return session == null ? put : put.setSession(session);
        }
        if (session != null) {
            throw Problem.invalid(options.path("ttl"), "a key has a time to live or a session, and not both");
        }
        return SettingText.word(ttl).equals("keep")
                ? put.setKeep(true)
                : put.setTtlMillis(
                        parsed(options, "ttl", Durations::parseTimeToLive).toMillis());
    }

    private static String kindOf(Fields object, List<String> kinds) {
        List<String> given = kinds.stream().filter(object::has).toList();
        if (given.size() != 1) {
            throw object.invalid("must have exactly one of the fields " + String.join(", ", kinds));
        }
        return given.get(0);
    }

    private static ByteString key(Fields object, String name) {
        return parsed(object, name, Key::of).bytes();
    }

    private static <T> T parsed(Fields object, String name, Function<String, T> parser) {
        return Problem.checked(object.path(name), () -> parser.apply(object.requiredText(name)));
    }
}
