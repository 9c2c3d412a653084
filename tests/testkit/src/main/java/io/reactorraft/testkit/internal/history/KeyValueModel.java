package io.reactorraft.testkit.internal.history;

import io.reactorraft.testkit.SequentialModel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sequential model of a key-value store, in which each key has a value or is missing. Immutable. */
public final class KeyValueModel implements SequentialModel<KeyValueModel.Slot, KeyValueCall, KeyValueAnswer> {

    private final Slot initial;

    /**
     * The state of one key.
     *
     * @param value the key's value, or null if the key does not exist
     */
    public record Slot(@Nullable String value) {}

    private KeyValueModel(Slot initial) {
        this.initial = initial;
    }

    /** Creates a model in which no key exists initially. */
    public static KeyValueModel startingEmpty() {
        return new KeyValueModel(new Slot(null));
    }

    /** Creates a model in which all keys start with this value, for stores that treat missing keys as empty values. */
    public static KeyValueModel startingWith(String value) {
        return new KeyValueModel(new Slot(value));
    }

    @Override
    public Slot initial() {
        return initial;
    }

    @Override
    public @Nullable Slot next(Slot slot, KeyValueCall call, @Nullable KeyValueAnswer answer) {
        boolean isPossible = answer == null || isPossible(slot, call, answer);
        return isPossible ? after(slot, call) : null;
    }

    private static boolean isPossible(Slot slot, KeyValueCall call, KeyValueAnswer answer) {
        boolean isRightValue = call.kind() != KeyValueCall.Kind.GET || Objects.equals(slot.value(), answer.value());
        return answer.done() == canBeDone(slot, call) && isRightValue;
    }

    private static boolean canBeDone(Slot slot, KeyValueCall call) {
        return switch (call.kind()) {
            case PUT, APPEND -> true;
            case GET, DELETE -> slot.value() != null;
            case COMPARE_AND_SET -> Objects.equals(slot.value(), call.expected());
        };
    }

    private static Slot after(Slot slot, KeyValueCall call) {
        if (!canBeDone(slot, call)) {
            return slot;
        }
        return switch (call.kind()) {
            case GET -> slot;
            case PUT, COMPARE_AND_SET -> new Slot(call.value());
            case APPEND -> new Slot(slot.value() == null ? call.value() : slot.value() + call.value());
            case DELETE -> new Slot(null);
        };
    }

    @Override
    public String keyOf(KeyValueCall call) {
        return call.key();
    }

    @Override
    public boolean isReadOnly(KeyValueCall call) {
        return call.kind() == KeyValueCall.Kind.GET;
    }
}
