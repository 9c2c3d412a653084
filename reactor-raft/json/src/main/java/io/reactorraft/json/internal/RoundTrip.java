package io.reactorraft.json.internal;

import io.reactorraft.codec.LossyValueException;
import io.reactorraft.json.internal.JsonBinding.Surplus;
import io.reactorraft.json.internal.ValueComparison.Difference;
import io.reactorraft.json.internal.ValueComparison.Rule;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a value only if its decoded copy does not differ, and chooses the {@link JsonMark} under which that holds.
 *
 * <p><b>Threads.</b> Any.
 *
 * @param former reads unmarked JSON, in the old dialect
 * @param isAlwaysExact whether every value of the type comes back
 */
record RoundTrip<T>(
        String typeName, JsonReader<T> exact, UnmarkedJson<T> former, ValueLayouts layouts, boolean isAlwaysExact) {
    private static final String TOO_DEEP = "is nested too deeply";

    ByteBuffer writeCommand(T command) {
        return write(command, Rule.MESSAGE, true);
    }

    ByteBuffer writeState(T state) {
        return write(state, Rule.STATE, false);
    }

    /** Some values come back only in the old dialect, such as the keys of a map that the application reads from their {@code toString()}. */
    private ByteBuffer write(T value, Rule rule, boolean isCommand) {
        Attempt attempt = new Attempt(value, exact, rule, isCommand);
        if (!attempt.isWhole()) {
            Attempt unmarked = unmarked(value, rule, isCommand);
            if (unmarked.isWhole()) {
                return JsonMark.NONE.addTo(unmarked.json);
            }
        }
        return JsonMark.SUFFIX.addTo(attempt.requireWhole(isCommand));
    }

    /** Other programs read the values of a map, and compare their bytes. So these stay plain JSON, and are marked only if they need it. */
    ByteBuffer writeValue(T value) {
        if (isAlwaysExact) {
            return ByteBuffer.wrap(exact.binding().write(value));
        }
        Attempt unmarked = unmarked(value, Rule.STATE, false);
        if (unmarked.isWhole()) {
            return JsonMark.NONE.addTo(unmarked.json);
        }
        Attempt attempt = new Attempt(value, exact, Rule.MESSAGE, false);
        if (!attempt.isWhole() && unmarked(value, Rule.MESSAGE, false).isWhole()) {
            return JsonMark.NONE.addTo(unmarked.json);
        }
        return JsonMark.SUFFIX.addTo(attempt.requireWhole(false));
    }

    /** Every instance works with the decoded copy of a row, as with that of a command. */
    byte[] writeRow(T row) {
        return isAlwaysExact
                ? exact.binding().write(row)
                : new Attempt(row, exact, Rule.MESSAGE, false).requireWhole(false);
    }

    T read(byte[] json, JsonMark mark, Surplus surplus) {
        return mark == JsonMark.NONE ? former.read(json, surplus) : exact.read(json, surplus);
    }

    /** The value must come back both for release 0.8, which asks only its own Jackson, and for {@link #read}. */
    private Attempt unmarked(T value, Rule rule, boolean isLimited) {
        Attempt attempt = new Attempt(value, former.jackson3(), rule, isLimited);
        if (attempt.isWhole() && former.jackson2().get().isPresent()) {
            attempt.check(value, rule, () -> former.read(attempt.json, Surplus.REFUSE));
        }
        return attempt;
    }

    /** One encoding and decoding of a value. */
    private final class Attempt {
        private byte[] json = {};
        private @Nullable Difference difference;
        private @Nullable JsonFailure failure;

        Attempt(T value, JsonReader<T> reader, Rule rule, boolean isLimited) {
            check(value, rule, () -> {
                json = reader.binding().write(value);
                return isLimited ? reader.readWithinLimits(json) : reader.read(json, Surplus.REFUSE);
            });
        }

        void check(T value, Rule rule, Supplier<T> copy) {
            try {
                difference = new ValueComparison(layouts, rule).between(value, copy.get());
            } catch (JsonFailure failed) {
                failure = failed;
            } catch (StackOverflowError tooDeep) {
                difference = new Difference("", TOO_DEEP);
            }
        }

        boolean isWhole() {
            return difference == null && failure == null;
        }

        byte[] requireWhole(boolean mayQuote) {
            if (failure != null) {
                throw new LossyValueException(typeName + failure.path() + " " + why(failure, mayQuote), failure);
            }
            if (difference != null) {
                throw new LossyValueException(typeName + difference.path() + " " + difference.text(), null);
            }
            return json;
        }

        /** Jackson's message may quote the value, which only its own sender may see. */
        private String why(JsonFailure failed, boolean mayQuote) {
            Throwable root = failed.root();
            String what = json.length == 0 ? "cannot be written as JSON: " : "cannot be read back: ";
            if (root instanceof JsonFailure) {
                return what + root.getMessage();
            }
            if (root instanceof StackOverflowError) {
                return TOO_DEEP;
            }
            return mayQuote || failed.isLimit()
                    ? String.valueOf(failed.getMessage())
                    : what + root.getClass().getName() + ". See its annotations, getters and constructor";
        }
    }
}
