package io.reactorraft.internal.state;

import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.NewerRulesException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All state machines of a node: the application's own, and the parts beside it ({@link RaftNodeBuilder#part}).
 *
 * <p><b>Threads.</b> Any.
 */
public final class Machines<C, R> {
    private final Machine<C, R> own;
    private final PartState application;
    private final SortedMap<String, PartState> parts = new TreeMap<>();
    private final Program program;

    public Machines(StateMachine<C, R> own, Map<String, StateMachine<?, ?>> parts) {
        this.own = Machine.of("", own);
        this.application = new PartState(this.own);
        parts.forEach((name, part) -> this.parts.put(name, new PartState(Machine.of(name, part))));
        List<Part> known = this.parts.values().stream()
                .map(part -> Part.newBuilder()
                        .setName(part.name())
                        .setVersion(part.knownVersion())
                        .build())
                .toList();
        this.program = new Program(application.stateVersion(), application.isFirstStateMachine(), known);
    }

    /** One state machine, and no parts. */
    public static <C, R> Machines<C, R> of(StateMachine<C, R> own) {
        return new Machines<>(own, Map.of());
    }

    public Machine<C, R> own() {
        return own;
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
}
