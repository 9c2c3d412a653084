package io.reactorraft.internal.proposal;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.evolution.VersionedCommands;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * An application in several releases, which keeps every command. A command is a verb and its properties, such as {@code buy seat=1}.
 * Release 2 adds the verb {@code refund} and the property {@code note}, and release 3 the verb {@code swap}.
 */
class Seats implements StateMachine<String, Long> {
    private static final List<String> VERBS = List.of("buy", "refund", "swap");

    final List<String> commands = new ArrayList<>();
    final int release;
    int version = 1;
    boolean describesItself = true;
    Runnable onCheck = () -> {};
    int checked;

    Seats(int release) {
        this.release = release;
    }

    Seats withPlainCodec() {
        describesItself = false;
        return this;
    }

    Seats inVersion(int number) {
        version = number;
        return this;
    }

    /** Declares the versions of its commands. Its codec does not describe itself, so nothing else protects its members. */
    static class Versioned extends Seats implements VersionedCommands<String> {
        Versioned(int release) {
            super(release);
            version = release;
            describesItself = false;
        }

        @Override
        public int versionOf(String command) {
            if (command.equals("buy unknown")) {
                throw new UnsupportedOperationException("no such case");
            }
            return Math.max(VERBS.indexOf(command.split(" ", -1)[0]) + 1, command.contains("note=") ? 2 : 1);
        }
    }

    String description() {
        return String.join(" ", VERBS.subList(0, release)) + (release > 1 ? " seat note" : " seat");
    }

    private final class Words implements EvolvingCodec<String> {
        @Override
        public ByteBuffer encode(String command) {
            return Codec.utf8().encode(command);
        }

        @Override
        public String decode(ByteBuffer bytes) {
            String command = Codec.utf8().decode(bytes);
            if (!VERBS.subList(0, release).contains(command.split(" ", -1)[0])) {
                throw new IllegalArgumentException("no such verb in " + command);
            }
            return command;
        }

        @Override
        public String describe() {
            return description();
        }

        /** The property "zone" stands for a value that release 0.7 of the library would change. */
        @Override
        public Function<ByteBuffer, List<String>> unreadableParts(String description) {
            Set<String> known = Set.of(description.split(" "));
            return command -> {
                checked++;
                onCheck.run();
                return Stream.of(Codec.utf8().decode(command).split(" "))
                        .map(word -> word.split("=", -1)[0])
                        .filter(name -> name.equals("zone")
                                ? description.isEmpty()
                                : !description.isEmpty() && !known.contains(name))
                        .toList();
            };
        }
    }

    @Override
    public Codec<String> commandCodec() {
        Words words = new Words();
        return describesItself ? words : Codec.of(words::encode, words::decode);
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<String> entry) {
        commands.add(entry.command());
        return (long) entry.version();
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(List.copyOf(commands)).map(Codec.utf8()::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        commands.clear();
        return snapshot.map(new Words()::decode).doOnNext(commands::add).then();
    }
}
