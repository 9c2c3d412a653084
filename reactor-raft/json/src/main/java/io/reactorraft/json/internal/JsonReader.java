package io.reactorraft.json.internal;

import java.lang.reflect.Type;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads one type in one {@link Dialect}. JSON that exceeds Jackson's default limits, or was written with another property naming strategy,
 * goes to the fallback mappers.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonReader<T> {
    private final JsonBinding<T> binding;
    private final Supplier<List<JsonBinding<T>>> fallbacks;

    JsonReader(Type type, JsonMapping mapping, Supplier<List<JsonMapping>> fallbacks) {
        this.binding = mapping.bind(type);
        this.fallbacks = new Lazy<>(
                () -> fallbacks.get().stream().map(each -> each.<T>bind(type)).toList());
    }

    JsonBinding<T> binding() {
        return binding;
    }

    T read(byte[] json, JsonBinding.Surplus surplus) {
        try {
            return binding.read(json, surplus);
        } catch (JsonFailure unreadable) {
            return readWithFallbacks(json, surplus, unreadable);
        }
    }

    /** Reads a new command within Jackson's limits, which bound what one client can make every member parse. */
    T readWithinLimits(byte[] json) {
        try {
            return binding.read(json, JsonBinding.Surplus.REFUSE);
        } catch (JsonFailure unreadable) {
            if (unreadable.isLimit()) {
                throw unreadable;
            }
            return readWithFallbacks(json, JsonBinding.Surplus.REFUSE, unreadable);
        }
    }

    /** Jackson writes a map key with an unpaired surrogate, but reads it only from a String. */
    private T readWithFallbacks(byte[] json, JsonBinding.Surplus surplus, JsonFailure unreadable) {
        String text = fallbacks.get().isEmpty() ? "" : StoredJson.asText(json);
        JsonFailure failure = unreadable;
        for (JsonBinding<T> fallback : fallbacks.get()) {
            try {
                return fallback.read(text, surplus);
            } catch (JsonFailure neither) {
                if (failure.isLimit()) { // the first fallback has no limits, so it meets the real cause
                    failure = neither;
                }
            }
        }
        throw failure;
    }
}
