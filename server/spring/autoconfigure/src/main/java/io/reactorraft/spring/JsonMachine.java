package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.json.internal.JsonCodec;
import io.reactorraft.json.internal.StoredFormat;
import io.reactorraft.machine.PureMachine;
import java.lang.reflect.Type;
import java.util.stream.Stream;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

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
 * <p>A command, a result or a snapshot is written only if it comes back exactly, and the replicas compare hashes of their states. Commands
 * use a {@linkplain JsonCodecs#strict(Class) strict} codec.
 *
 * <p>A sealed interface or abstract class needs no annotations, because the property {@code @type} stores the simple name of the value's class. Logs
 * and snapshots keep that name, so if you rename a class, add {@code @JsonTypeName} with its former name. Tests can create the state
 * machine with {@code new}, without a Spring context.
 *
 * <p><b>What you can store.</b> Every field is compared with its decoded copy, whatever your {@code equals} says,
 * except in a class whose serializer comes from a Jackson module.
 *
 * <ul>
 *   <li>In records, beans and Kotlin data classes, a getter that only computes something, such as {@code getTotal()},
 *       is neither written nor called, unless it is inherited or has {@code JsonProperty}.
 *   <li>A restored collection has the order in which it was written. A sorted one must use the natural order. A
 *       {@code TreeMap} that is declared as {@code Map} does not keep sorting, so declare it as {@code SortedMap}.
 *   <li>The keys of maps can be strings, numbers, enums, UUIDs, times, and typed ids such as {@code record GuestId(UUID
 *       value)}.
 *   <li>Times keep their zone and offset.
 *   <li>The persistent collections of PCollections share almost all of their memory with their previous version. Start
 *       with {@code HashTreePMap.empty()} in a property of type {@code PMap}, for example, and change it with
 *       {@code plus} and {@code minus}. That needs the dependency {@code org.pcollections:pcollections:6.0.0}. A
 *       {@code PMap} has the same JSON as a {@code Map}, so you can change the type in a running application.
 * </ul>
 *
 * <p><b>What is refused,</b> and what to do:
 *
 * <ul>
 *   <li>A field is hidden with {@code JsonIgnore}, and the constructor does not compute it again. To hide it from a web
 *       response, return another record from the controller. If it is only a cache, make it {@code transient} or
 *       annotate it with {@link NotStored}.
 *   <li>A property of the state is declared as {@code Object}, so a {@code Long} would come back as an {@code Integer}.
 *       Declare its class. If it holds only what JSON gives back, confirm that with {@code JsonDeserialize} on the
 *       property.
 *   <li>A {@code JsonFormat} pattern drops a part of a time. Remove the pattern. Or truncate the values, and confirm
 *       that with {@code JsonDeserialize}.
 *   <li>An interface is not sealed. Seal it, or give it {@code JsonTypeInfo} and {@code JsonSubTypes}.
 *   <li>A class has an annotation from {@code com.fasterxml.jackson.databind}, which only Jackson 2 knows. Add the one
 *       from {@code tools.jackson.databind}.
 *   <li>A command exceeds Jackson's limits for strings, names or numbers. Send less. The state may exceed these limits.
 * </ul>
 *
 * <p><b>Common tasks:</b>
 *
 * <ul>
 *   <li>For a command without a result, return {@code new Step<>(next, null)}. Call {@code propose(command).then()},
 *       because Reactor's {@code map} does not allow null.
 *   <li>If a query returns null, {@code read} completes empty. Add {@code switchIfEmpty} to respond with 404.
 *   <li>A watch of one value emits only when that value changes. It does not emit null, so wrap a value that can be
 *       removed in a record.
 *   <li>For a deadline, store an {@code Instant} in the state, and reject a command whose {@code entry.time()} is
 *       later.
 *   <li>Only commands change the state. For an action at a deadline, let a job read the state, and propose a command
 *       for each item that is due. In {@code apply}, check the deadline again, and reject a duplicate. Tables have
 *       timers for this.
 * </ul>
 *
 * @param <S> the type of the state, which must be immutable
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public abstract class JsonMachine<S, C, R> extends PureMachine<S, C, R> {
    private final Codec<S> states;
    private final Codec<C> commands;
    private final Codec<R> results;

    /**
     * Uses the starter's own JSON format, which does not depend on the application's settings or beans.
     *
     * @param first the initial state. The log is replayed from it, so every release must pass the same state
     * @throws IllegalArgumentException if one of the types, or the initial state, cannot be read back from JSON
     */
    protected JsonMachine(S first) {
        this(first, (type, use) -> defaults().codec(type, use));
    }

    /** Uses the JSON format of the given codecs, for example to include the modules of your own mapper. */
    protected JsonMachine(S first, JsonCodecs json) {
        this(first, codecsOf(json));
    }

    private JsonMachine(S first, Codecs codecs) {
        super(first);
        try {
            this.states = codec(codecs, 0, JsonCodec.Use.STATE);
            this.commands = codec(codecs, 1, JsonCodec.Use.STRICT);
            this.results = codec(codecs, 2, JsonCodec.Use.ANY);
            states.encode(first);
        } catch (IllegalArgumentException unfit) {
            throw new IllegalArgumentException(
                    getClass().getName() + " cannot be stored as JSON: " + unfit.getMessage(), unfit);
        }
    }

    private interface Codecs {
        Codec<?> of(Type type, JsonCodec.Use use);
    }

    @SuppressWarnings("unchecked") // the codec is made for that type argument
    private <T> Codec<T> codec(Codecs codecs, int place, JsonCodec.Use use) {
        ResolvableType argument =
                ResolvableType.forClass(getClass()).as(JsonMachine.class).getGeneric(place);
        return (Codec<T>) codecs.of(resolved(argument, getClass()).getType(), use);
    }

    /** The check comes first, because the format cannot be loaded without Jackson. */
    static StoredFormat defaults() {
        if (!ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", JsonMachine.class.getClassLoader())) {
            throw new IllegalStateException("A JsonMachine or a table needs Jackson 3, which is not on the class path."
                    + " Add spring-boot-starter-jackson. It also reads what earlier releases wrote with Jackson 2.");
        }
        return StoredFormat.defaultForMachines();
    }

    private static Codecs codecsOf(JsonCodecs json) {
        if (json instanceof Jackson3Codecs codecs) {
            return codecs.forMachines()::codec;
        }
        return (type, use) -> use == JsonCodec.Use.STRICT
                ? json.strict(ParameterizedTypeReference.forType(type))
                : json.of(ParameterizedTypeReference.forType(type));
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
