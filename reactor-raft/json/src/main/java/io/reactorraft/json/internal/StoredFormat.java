package io.reactorraft.json.internal;

import io.reactorraft.Codec;
import io.reactorraft.json.internal.types.JsonTypes;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.json.JsonMapper;

/**
 * The mappers behind the codecs of one JSON format, in each {@link Dialect}. Of this package, other modules use only this class and its codecs.
 *
 * <p><b>Threads.</b> Any.
 */
public final class StoredFormat {
    /**
     * A mapper as the application or {@link DefaultMappers} has configured it.
     *
     * @param fallbacks for JSON that exceeds Jackson's default limits, or was written with another property naming strategy
     * @param isOwn whether it is the default mapper
     */
    record Source(JsonMapping mapping, Supplier<List<JsonMapping>> fallbacks, boolean isOwn) {}

    private record Mappers(JsonMapping main, Supplier<List<JsonMapping>> fallbacks) {
        <T> JsonReader<T> reader(Type type) {
            return new JsonReader<>(type, main, fallbacks);
        }

        Mappers forRows() {
            return new Mappers(
                    main.forRows(),
                    () -> fallbacks.get().stream().map(JsonMapping::forRows).toList());
        }
    }

    /** The usual results, which the default mappers cannot change. */
    private static final Set<Class<?>> SCALARS = Set.of(Boolean.class, Integer.class, Long.class, String.class);

    private static final Supplier<StoredFormat> FOR_MACHINES =
            new Lazy<>(() -> new StoredFormat(DefaultMappers.source(null), true));

    private final Source source;
    private final Mappers exact;
    private final Mappers former;
    private final Supplier<Mappers> formerOfJackson2;
    private final ValueLayouts layouts;

    /** All codecs of a type share its description, which is made at its first use. */
    private final Map<Type, Supplier<JsonShape>> shapes = new ConcurrentHashMap<>();

    private StoredFormat(Source source, boolean ofMachine) {
        this.source = source;
        this.exact = mappers(source, new Dialect(ofMachine, true, true));
        this.former = mappers(source, new Dialect(ofMachine, false, false));
        this.formerOfJackson2 = new Lazy<>(() -> mappers(source, new Dialect(ofMachine, false, true)));
        this.layouts = new ValueLayouts(exact.main());
    }

    /** The default format. If the naming strategy is null, properties keep their Java names. */
    public static StoredFormat withNames(@Nullable PropertyNamingStrategy names) {
        return new StoredFormat(DefaultMappers.source(names), false);
    }

    public static StoredFormat of(JsonMapper application) {
        return new StoredFormat(new Source(new JsonMapping(application), List::of, false), false);
    }

    /** The default format {@linkplain #forMachines for state machines and tables}, which all of them share. */
    public static StoredFormat defaultForMachines() {
        return FOR_MACHINES.get();
    }

    /** State machines and tables have mappers of their own, because their type ids must not change the format of other codecs. */
    public StoredFormat forMachines() {
        return new StoredFormat(source, true);
    }

    private static Mappers mappers(Source source, Dialect dialect) {
        List<JsonMapping> itself = dialect.ofMachine() ? List.of(source.mapping()) : List.of();
        return new Mappers(
                source.mapping().in(dialect),
                new Lazy<>(() -> (source.fallbacks().get().isEmpty()
                                ? itself
                                : source.fallbacks().get())
                        .stream().map(each -> each.in(dialect)).toList()));
    }

    /**
     * Creates a codec.
     *
     * @throws IllegalArgumentException if values of the type cannot come back
     */
    public <T> JsonCodec<T> codec(Type type, JsonCodec.Use use) {
        TypeCheck.Role role = use == JsonCodec.Use.STATE ? TypeCheck.Role.STATE : TypeCheck.Role.MESSAGE;
        return new JsonCodec<>(trip(type, role), shape(type), exact.main(), use);
    }

    /** Like {@link #codec}, for the tables. */
    public <T> Codec<T> rowCodec(Class<T> type) {
        RoundTrip<T> trip = trip(type, TypeCheck.Role.ROW);
        return new JsonRowCodec<>(
                trip.typeName(),
                ErasedTypes.guard(type, trip::writeRow),
                trip.exact(),
                exact.main(),
                shape(type).get().nodes());
    }

    private <T> RoundTrip<T> trip(Type type, TypeCheck.Role role) {
        JsonTypes types = exact.main().types();
        Type resolved = types.resolve(type);
        new TypeCheck(types, role).requireReadable(resolved);
        String name = types.classOf(resolved).getSimpleName();
        Supplier<Optional<JsonReader<T>>> jackson2 =
                new Lazy<>(() -> shape(type).get().hasChoiceOfConstructors()
                        ? Optional.of(formerOfJackson2.get().reader(type))
                        : Optional.empty());
        return new RoundTrip<>(
                name,
                (role == TypeCheck.Role.ROW ? exact.forRows() : exact).reader(type),
                new UnmarkedJson<>(name, former.reader(type), jackson2, layouts),
                layouts,
                source.isOwn() && SCALARS.contains(types.classOf(resolved)));
    }

    private Supplier<JsonShape> shape(Type type) {
        JsonTypes types = exact.main().types();
        return shapes.computeIfAbsent(
                types.resolve(type), resolved -> new Lazy<>(() -> JsonShape.of(resolved, types, this::textOf)));
    }

    private String textOf(Enum<?> constant) {
        JsonBinding<Object> binding = exact.main().bind(constant.getDeclaringClass());
        return String.valueOf(binding.readTree(binding.write(constant)));
    }
}
