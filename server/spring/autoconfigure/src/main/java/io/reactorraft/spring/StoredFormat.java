package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.spring.internal.json.Dialect;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonMapping;
import io.reactorraft.spring.internal.json.JsonReader;
import io.reactorraft.spring.internal.json.JsonRowCodec;
import io.reactorraft.spring.internal.json.JsonTypes;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.util.function.SingletonSupplier;

/**
 * The mappers behind the codecs of one {@link JsonCodecs}, in each {@link Dialect}.
 *
 * <p><b>Threads.</b> Any.
 */
final class StoredFormat {
    /**
     * A mapper as the application or the starter has configured it.
     *
     * @param fallbacks for JSON that exceeds Jackson's default limits, or was written with another property naming strategy
     * @param isOwn whether it is the starter's mapper
     */
    record Source(JsonMapping mapping, Supplier<List<JsonMapping>> fallbacks, boolean isOwn) {}

    private record Mappers(JsonMapping main, Supplier<List<JsonMapping>> fallbacks) {
        <T> JsonReader<T> reader(Type type) {
            return new JsonReader<>(type, main, fallbacks);
        }
    }

    /** The usual results, which the starter's mappers cannot change. */
    private static final Set<Class<?>> SCALARS = Set.of(Boolean.class, Integer.class, Long.class, String.class);

    private final Source source;
    private final Mappers exact;
    private final Mappers former;
    private final ValueLayouts layouts;

    /** All codecs of a type share its description, which is made at its first use. */
    private final Map<Type, Supplier<JsonShape>> shapes = new ConcurrentHashMap<>();

    StoredFormat(Source source, boolean ofMachine) {
        this.source = source;
        this.exact = mappers(source, new Dialect(ofMachine, true));
        this.former = mappers(source, new Dialect(ofMachine, false));
        this.layouts = new ValueLayouts(exact.main());
    }

    private static Mappers mappers(Source source, Dialect dialect) {
        List<JsonMapping> itself = dialect.ofMachine() ? List.of(source.mapping()) : List.of();
        return new Mappers(
                source.mapping().in(dialect),
                SingletonSupplier.of(() -> (source.fallbacks().get().isEmpty()
                                ? itself
                                : source.fallbacks().get())
                        .stream().map(each -> each.in(dialect)).toList()));
    }

    Source source() {
        return source;
    }

    /**
     * Creates a codec.
     *
     * @throws IllegalArgumentException if values of the type cannot come back
     */
    <T> JsonCodec<T> codec(Type type, JsonCodec.Use use) {
        return new JsonCodec<>(trip(type, use == JsonCodec.Use.STATE), shape(type), exact.main(), use);
    }

    /** Like {@link #codec}, for the tables. */
    <T> Codec<T> rowCodec(Class<T> type) {
        RoundTrip<T> trip = trip(type, false);
        return new JsonRowCodec<>(
                trip.typeName(),
                trip::writeRow,
                trip.exact(),
                exact.main(),
                shape(type).get().nodes());
    }

    private <T> RoundTrip<T> trip(Type type, boolean isState) {
        JsonTypes types = exact.main().types();
        Type resolved = types.resolve(type);
        new TypeCheck(types, isState).requireReadable(resolved);
        return new RoundTrip<>(
                types.classOf(resolved).getSimpleName(),
                exact.reader(type),
                former.reader(type),
                layouts,
                source.isOwn() && SCALARS.contains(types.classOf(resolved)));
    }

    private Supplier<JsonShape> shape(Type type) {
        JsonTypes types = exact.main().types();
        return shapes.computeIfAbsent(
                types.resolve(type),
                resolved -> SingletonSupplier.of(() -> JsonShape.of(resolved, types, this::textOf)));
    }

    private String textOf(Enum<?> constant) {
        JsonBinding<Object> binding = exact.main().bind(constant.getDeclaringClass());
        return String.valueOf(binding.readTree(binding.write(constant)));
    }
}
