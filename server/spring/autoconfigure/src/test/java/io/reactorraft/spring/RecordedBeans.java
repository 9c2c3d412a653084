package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.reactorraft.Codec;
import io.reactorraft.codec.LossyValueException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Classes for which Jackson 2 and 3 choose different constructors.
 *
 * <p>{@code tests/released/record-json} runs this class on the libraries of a release. Do not change its types or values.
 */
final class RecordedBeans {
    /** Only the fields give it back. */
    public static final class Price {
        public String id = "";
        public long amount;

        public Price() {}

        public Price(String id, long amount) {
            this.id = id;
            this.amount = amount * 100;
        }
    }

    /** Only the constructor gives it back. */
    public static final class Fee {
        public String id = "";
        private long amount;

        public Fee() {}

        public Fee(String id, long amount) {
            this.id = id;
            this.amount = amount;
        }

        public long getAmount() {
            return amount;
        }

        public void setAmount(long euros) {
            amount = euros * 100;
        }
    }

    /** Jackson 3 does not see its constructor. */
    public static final class Seat {
        public final String row;
        public final int number;

        Seat(String row, int number) {
            this.row = row;
            this.number = number;
        }
    }

    /** The JSON does not show whether the constructor has run. */
    public static final class Area {
        public int width;
        public int height;
        int size;

        public Area() {}

        public Area(int width, int height) {
            this.width = width;
            this.height = height;
            this.size = width * height;
        }
    }

    record Basket(List<Price> prices) {}

    static final List<Object> VALUES = List.of(
            new Price("a", 5),
            new Fee("a", 5),
            new Seat("f", 7),
            new Basket(List.of(new Price("a", 5), new Price("b", 500))),
            new Area(2, 3));

    private RecordedBeans() {}

    /** A line for each value. */
    static String of(JsonCodecs json) {
        return VALUES.stream().map(value -> encode(json, value) + "\n").collect(Collectors.joining());
    }

    @SuppressWarnings("unchecked") // the codec is made for the value's class
    private static String encode(JsonCodecs json, Object value) {
        Codec<Object> codec = json.of((Class<Object>) value.getClass());
        try {
            return UTF_8.decode(codec.encode(value)).toString().replace("\n", "\\n");
        } catch (LossyValueException _) {
            return "refused";
        }
    }
}
