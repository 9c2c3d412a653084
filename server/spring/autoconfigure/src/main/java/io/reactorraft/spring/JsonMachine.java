package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.machine.PureMachine;
import java.lang.reflect.Type;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * A {@link PureMachine} whose state, commands and results are encoded as JSON. The codecs are derived from the type
 * arguments of your subclass:
 *
 * <pre>{@code
 * @Component
 * class Counter extends JsonMachine<Long, Long, Long> {
 *     Counter() {
 *         super(0L);
 *     }
 *
 *     public Step<Long, Long> apply(Long total, Committed<Long> entry) {
 *         return new Step<>(total + entry.command(), total);
 *     }
 * }
 * }</pre>
 *
 * <p>Commands use a {@linkplain JsonCodecs#strict(Class) strict} codec, which rejects a command if some of its data would be lost. A sealed
 * interface or abstract class needs no annotations, because the property {@code @type} stores the simple name of the value's class. Logs
 * and snapshots keep that name, so if you rename a class, add {@code @JsonTypeName} with its former name. Tests can create the state
 * machine with {@code new}, without a Spring context.
 *
 * @param <S> the type of the state, which must be immutable
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public abstract class JsonMachine<S, C, R> extends PureMachine<S, C, R> {
    private static final Supplier<JsonCodecs> DEFAULTS = SingletonSupplier.of(() -> forMachines(defaults()));

    private final Codec<S> states;
    private final Codec<C> commands;
    private final Codec<R> results;

    /**
     * Uses the starter's own JSON format, which does not depend on the application's settings or beans.
     *
     * @param first the initial state. The log is replayed from it, so every release must pass the same state
     * @throws IllegalArgumentException if the initial state cannot be read back from JSON
     */
    protected JsonMachine(S first) {
        this(first, DEFAULTS);
    }

    /** Uses the JSON format of the given codecs, for example to include the modules of your own mapper. */
    protected JsonMachine(S first, JsonCodecs json) {
        this(first, SingletonSupplier.of(forMachines(json)));
    }

    private JsonMachine(S first, Supplier<JsonCodecs> codecs) {
        super(first);
        JsonCodecs json = codecs.get();
        this.states = json.of(typeArgument(getClass(), 0));
        this.commands = json.strict(typeArgument(getClass(), 1));
        this.results = json.of(typeArgument(getClass(), 2));
        try {
            requireWholeIn(states, first);
        } catch (IllegalArgumentException unfit) {
            throw new IllegalArgumentException(
                    "a snapshot could not hold the first state of " + getClass().getName() + ": " + unfit.getMessage(),
                    unfit);
        }
    }

    private static JsonCodecs defaults() {
        ClassLoader loader = JsonMachine.class.getClassLoader();
        if (ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", loader)) {
            return new Jackson3Codecs();
        }
        if (ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader)) {
            return new Jackson2Codecs();
        }
        throw new IllegalStateException(
                "A JsonMachine needs Jackson, which is not on the class path. Add spring-boot-starter-json.");
    }

    private static JsonCodecs forMachines(JsonCodecs json) {
        if (json instanceof Jackson3Codecs codecs) {
            return codecs.forMachines();
        }
        return json instanceof Jackson2Codecs codecs ? codecs.forMachines() : json;
    }

    private static <T> ParameterizedTypeReference<T> typeArgument(Class<?> machine, int place) {
        ResolvableType argument =
                ResolvableType.forClass(machine).as(JsonMachine.class).getGeneric(place);
        Type type = resolved(argument, machine).getType();
        return ParameterizedTypeReference.forType(type);
    }

    /** Resolves the type's variables, which a class between {@code JsonMachine} and the concrete subclass may have declared. */
    private static ResolvableType resolved(ResolvableType type, Class<?> machine) {
        Class<?> raw = type.resolve();
        if (raw == null) {
            throw new IllegalStateException(machine.getName()
                    + " must name its types in full, as in: extends JsonMachine<Hall, Request, List<String>>");
        }
        return type.hasGenerics()
                ? ResolvableType.forClassWithGenerics(
                        raw,
                        Stream.of(type.getGenerics())
                                .map(each -> resolved(each, machine))
                                .toArray(ResolvableType[]::new))
                : ResolvableType.forClass(raw);
    }

    @Override
    protected void requireSavedWhole(S state) {
        requireWholeIn(states, state);
    }

    private static <S> void requireWholeIn(Codec<S> codec, S state) {
        if (codec instanceof JsonCodec<S> json) {
            json.requireWholeState(state);
        }
    }

    @Override
    public Codec<S> stateCodec() {
        return states;
    }

    @Override
    public Codec<C> commandCodec() {
        return commands;
    }

    @Override
    public Codec<R> resultCodec() {
        return results;
    }
}
