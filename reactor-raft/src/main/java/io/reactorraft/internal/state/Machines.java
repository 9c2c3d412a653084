package io.reactorraft.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * All state machines of a node: the application's own, and the parts beside it ({@code RaftNodeBuilder.part}).
 *
 * <p><b>Threads.</b> Any.
 */
public final class Machines<C, R> {
    /** The log and each snapshot hold the descriptions of the codecs. */
    public static final int MAX_DESCRIPTION_CHARS = 256 << 10;

    private final StateMachineGate calls = new StateMachineGate();
    private final Machine<C, R> own;
    private final PartState application;
    private final SortedMap<String, PartState> parts = new TreeMap<>();
    private final Program program;

    public Machines(StateMachine<C, R> own, Map<String, StateMachine<?, ?>> parts) {
        this.own = Machine.of("", own, calls);
        this.application = new PartState(this.own, calls);
        parts.forEach((name, part) -> this.parts.put(name, new PartState(Machine.of(name, part, calls), calls)));
        this.parts.values().forEach(Machines::refuseStore);
        List<Part> known = this.parts.values().stream()
                .map(part -> Part.newBuilder()
                        .setName(part.name())
                        .setVersion(part.knownVersion())
                        .build())
                .toList();
        this.program = new Program(
                application.stateVersion(),
                known,
                this.parts.values().stream()
                        .collect(Collectors.toUnmodifiableMap(PartState::name, PartState::firstVersion)),
                name -> (name.isEmpty() ? application : part(name, 0)).wantedVersion(),
                describeCodecs(),
                all().filter(part -> part.machine().versions() != null)
                        .map(PartState::name)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static void refuseStore(PartState part) {
        if (part.store() != null) {
            throw new IllegalArgumentException(part.description() + " is a DiskStateMachine, which only a node's own"
                    + " state machine can be: pass it to RaftNode.builder(...), or give it a group of its own");
        }
    }

    /** One state machine, and no parts. */
    public static <C, R> Machines<C, R> of(StateMachine<C, R> own) {
        return new Machines<>(own, Map.of());
    }

    private Map<String, String> describeCodecs() {
        SortedMap<String, String> descriptions = new TreeMap<>();
        all().forEach(part -> {
            EvolvingCodec<?> codec = part.machine().evolving();
            String description = codec == null ? "" : codec.describe();
            if (description.length() > MAX_DESCRIPTION_CHARS) {
                throw new IllegalArgumentException(
                        "the command codec of " + part.description() + " describes itself with "
                                + description.length() + " characters, and the log records at most "
                                + MAX_DESCRIPTION_CHARS
                                + ". Wrap it with Codec.of(...), and implement VersionedCommands");
            }
            if (codec != null) {
                descriptions.put(part.name(), description);
            }
        });
        return Collections.unmodifiableMap(descriptions);
    }

    /** The gate that every call of these state machines passes. */
    public StateMachineGate calls() {
        return calls;
    }

    public Machine<C, R> own() {
        return own;
    }

    /** The store of the application's state machine; null unless that is a {@code DiskStateMachine}. */
    public @Nullable DiskStore store() {
        return application.store();
    }

    /** The application's own state machine, as a part. */
    PartState application() {
        return application;
    }

    /** The application's own state machine, and the parts. */
    public Stream<PartState> all() {
        return Stream.concat(Stream.of(application), parts.values().stream());
    }

    /** Takes the state machines for this node alone. */
    public void take(String group, String node) {
        all().forEach(part -> part.take(group, node));
    }

    /** The node has ended. */
    public void end() {
        all().forEach(PartState::end);
    }

    /** Brings all state machines back to their first states, for a group that begins empty. */
    public Mono<Void> restoreFirstStates(Scheduler applyThread) {
        return Flux.fromStream(this::all)
                .concatMap(
                        part -> Mono.defer(() -> part.beginAgain(applyThread)).subscribeOn(applyThread))
                .then();
    }

    /** Why a {@code PureMachine} could not be saved at the latest attempt, or null. */
    public @Nullable String whyUnsaved() {
        String why = application.unsaved().reason();
        for (PartState part : parts.values()) {
            why = why == null ? part.unsaved().reason() : why;
        }
        return why;
    }

    /** The state machine of this name, or null if this program lacks it. */
    public @Nullable PartState find(String name) {
        return name.isEmpty() ? application : parts.get(name);
    }

    /** False for a node that only takes part in elections. */
    public boolean haveState() {
        return all().anyMatch(PartState::isPresent);
    }

    /** What each state machine writes in this state, by the name of its part. Apply thread. */
    public SortedMap<String, Flux<ByteBuffer>> capture(AppliedView state) {
        SortedMap<String, Flux<ByteBuffer>> captured = new TreeMap<>();
        captured.put("", application.capture(state.rulesVersion()));
        try {
            state.parts()
                    .forEach((name, version) ->
                            captured.put(name, part(name, version).capture(version)));
        } catch (RuntimeException | Error failed) {
            captured.values().forEach(CapturedFlux::release);
            throw failed;
        }
        return captured;
    }

    /**
     * The part whose state machine is of this type.
     *
     * @throws IllegalArgumentException if there is none, or several
     */
    public PartState partOf(Class<?> type) {
        List<PartState> found = parts.values().stream()
                .filter(part -> type.isInstance(part.machine().state()))
                .toList();
        if (found.size() != 1) {
            throw new IllegalArgumentException(
                    found.isEmpty()
                            ? "this node has no part of the type " + type.getName()
                                    + ": add one with RaftNodeBuilder.part(...)"
                            : "several parts of this node are of the type " + type.getName() + ": "
                                    + found.stream().map(PartState::name).toList());
        }
        return found.get(0);
    }

    /** The parts that this program has, in the order of their names. */
    public Collection<PartState> parts() {
        return parts.values();
    }

    public Program program() {
        return program;
    }

    /**
     * The part of this name.
     *
     * @throws NewerRulesException if this program lacks it, or knows earlier versions only. The state would differ from that of others
     */
    PartState part(String name, int version) {
        PartState part = parts.get(name);
        int latest = part == null ? 0 : part.knownVersion();
        if (part == null || latest < version) {
            throw NewerRulesException.ofPart(name, version, latest);
        }
        return part;
    }

    /** The one that the payload is for. Whoever waits for the result has proposed to the same one, so the types agree. */
    @SuppressWarnings("unchecked")
    public <T> Machine<?, T> of(Payload payload) {
        return (Machine<?, T>)
                (payload.getPart().isEmpty() ? own : part(payload.getPart(), 0).machine());
    }

    public boolean needOneThread() {
        return all().anyMatch(each -> each.machine().state().needsOneThread());
    }

    /** The highest {@link BuiltInMachine#awaitedIndex}. Apply thread. */
    public long awaitedIndex() {
        long highest = application.awaitedIndex();
        for (PartState part : parts()) {
            highest = Math.max(highest, part.awaitedIndex());
        }
        return highest;
    }

    public Stream<BuiltInMachine> builtIn() {
        return all().flatMap(part -> Stream.ofNullable(Wrapper.find(part.state(), BuiltInMachine.class)));
    }

    /** See {@link BuiltInMachine#commandAfterForce}. */
    public @Nullable ByteString commandAfterForce() {
        BuiltInMachine builtIn = Wrapper.find(own().state(), BuiltInMachine.class);
        return builtIn == null ? null : builtIn.commandAfterForce();
    }
}
