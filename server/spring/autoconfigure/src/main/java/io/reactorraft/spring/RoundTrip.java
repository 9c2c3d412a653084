package io.reactorraft.spring;

import io.reactorraft.codec.LossyValueException;
import io.reactorraft.spring.ValueComparison.Difference;
import io.reactorraft.spring.ValueComparison.Rule;
import io.reactorraft.spring.internal.json.JsonBinding.Surplus;
import io.reactorraft.spring.internal.json.JsonFailure;
import io.reactorraft.spring.internal.json.JsonMark;
import io.reactorraft.spring.internal.json.JsonReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * Writes a value only if its decoded copy does not differ, and chooses the {@link JsonMark} under which that holds.
 *
 * <p><b>Threads.</b> Any.
 *
 * @param former read as release 0.7 did: one reader for each Jackson that it may have used, the present one first
 * @param isAlwaysExact whether every value of the type comes back
 */
record RoundTrip<T>(
        String typeName, JsonReader<T> exact, List<JsonReader<T>> former, ValueLayouts layouts, boolean isAlwaysExact) {
    private static final String TOO_DEEP = "is nested too deeply";

    /** Members of 0.7 may be in the group, and must get the same command. */
    ByteBuffer writeCommand(T command) {
        Attempt attempt = new Attempt(command, exact, Rule.MESSAGE, true);
        if (attempt.comparison.isShadowed()) {
            return JsonMark.INCOMPATIBLE.addTo(attempt.requireWhole(true));
        }
        boolean isPlain = attempt.comparison.isPlain() && former.size() == 1;
        if (attempt.isWhole() && (isPlain || formerReadAlike(attempt, Rule.COPIES))) {
            return JsonMark.COMPATIBLE.addTo(attempt.json);
        }
        Attempt asBefore = new Attempt(command, former.get(0), Rule.MESSAGE, true);
        if (asBefore.isWhole() && (former.size() == 1 || formerReadAlike(asBefore, Rule.COPIES))) {
            return JsonMark.NONE.addTo(asBefore.json);
        }
        return JsonMark.INCOMPATIBLE.addTo(attempt.requireWhole(true));
    }

    /** A second decoding of a large state is costly, so it is spent only where 0.7 could lose values. */
    ByteBuffer writeState(T state) {
        Attempt attempt = new Attempt(state, exact, Rule.STATE, false);
        if (attempt.isWhole()) {
            boolean mayDiffer = attempt.comparison.hasOffsets() || former.size() > 1;
            boolean isCompatible =
                    !attempt.comparison.isShadowed() && (!mayDiffer || formerReadAlike(attempt, Rule.MESSAGE));
            return (isCompatible ? JsonMark.COMPATIBLE : JsonMark.INCOMPATIBLE).addTo(attempt.json);
        }
        Attempt asBefore = new Attempt(state, former.get(0), Rule.STATE, false);
        return JsonMark.NONE.addTo(
                asBefore.isWhole() && former.size() == 1 ? asBefore.json : attempt.requireWhole(false));
    }

    /** Other programs read the values of a map, and compare their bytes. So these stay plain JSON, and are marked only if they need it. */
    ByteBuffer writeValue(T value) {
        if (isAlwaysExact) {
            return ByteBuffer.wrap(exact.binding().write(value));
        }
        Attempt asBefore = new Attempt(value, former.get(0), Rule.STATE, false);
        if (asBefore.isWhole() && former.size() == 1) {
            return JsonMark.NONE.addTo(asBefore.json);
        }
        Attempt attempt = new Attempt(value, exact, Rule.MESSAGE, false);
        if (!attempt.isWhole() && new Attempt(value, former.get(0), Rule.MESSAGE, false).isWhole()) {
            return JsonMark.NONE.addTo(asBefore.json);
        }
        return JsonMark.COMPATIBLE.addTo(attempt.requireWhole(false));
    }

    /** Every instance works with the decoded copy of a row, as with that of a command. */
    byte[] writeRow(T row) {
        return isAlwaysExact
                ? exact.binding().write(row)
                : new Attempt(row, exact, Rule.MESSAGE, false).requireWhole(false);
    }

    private boolean formerReadAlike(Attempt attempt, Rule rule) {
        try {
            for (JsonReader<T> reader : former) {
                if (differs(attempt.copy, reader.read(attempt.json, Surplus.REFUSE), rule)) {
                    return false;
                }
            }
            return true;
        } catch (JsonFailure unreadable) {
            return false;
        }
    }

    private boolean differs(@Nullable T one, @Nullable T other, Rule rule) {
        return new ValueComparison(layouts, rule).between(one, other) != null;
    }

    T read(byte[] json, JsonMark mark, Surplus surplus) {
        if (mark != JsonMark.NONE) {
            return exact.read(json, surplus);
        }
        return former.size() == 1 ? former.get(0).read(json, surplus) : readOfUnknownJackson(json, surplus);
    }

    /** Release 0.7 did not record which Jackson wrote. That matters only if they disagree. */
    private T readOfUnknownJackson(byte[] json, Surplus surplus) {
        List<T> readings = new ArrayList<>();
        List<JsonFailure> failures = new ArrayList<>();
        for (JsonReader<T> reader : former) {
            try {
                readings.add(reader.read(json, surplus));
            } catch (JsonFailure unreadable) {
                failures.add(unreadable);
            }
        }
        if (readings.isEmpty()) {
            throw failures.get(0);
        }
        T last = readings.get(readings.size() - 1);
        Difference found = new ValueComparison(layouts, Rule.MESSAGE).between(readings.get(0), last);
        if (found != null) {
            throw new IllegalArgumentException("Jackson 2 and Jackson 3 read " + typeName + found.path()
                    + " differently, and release 0.7 did not record which of them wrote it. It used Jackson 3 if that was on the"
                    + " class path. Name the writer in your JsonMachine: super(first, new Jackson2Codecs()) or"
                    + " super(first, new Jackson3Codecs())");
        }
        return last; // of Jackson 3, which members of 0.7 use on this class path
    }

    /** One encoding and decoding of a value. */
    private final class Attempt {
        private final ValueComparison comparison;
        private byte[] json = {};
        private @Nullable T copy;
        private @Nullable Difference difference;
        private @Nullable JsonFailure failure;

        Attempt(T value, JsonReader<T> reader, Rule rule, boolean isLimited) {
            comparison = new ValueComparison(layouts, rule);
            try {
                json = reader.binding().write(value);
                copy = isLimited ? reader.readWithinLimits(json) : reader.read(json, Surplus.REFUSE);
                difference = comparison.between(value, copy);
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
            Throwable root = NestedExceptionUtils.getMostSpecificCause(failed);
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
