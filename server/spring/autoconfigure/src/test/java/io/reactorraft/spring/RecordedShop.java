package io.reactorraft.spring;

import io.reactorraft.Committed;
import io.reactorraft.machine.Step;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose JSON depends on the application's mapper. Its orders are also the rows of a table.
 *
 * <p>{@code tests/released/record-json} runs this class on the libraries of a release, so recorded data has its types. Do not change them.
 */
final class RecordedShop extends JsonMachine<RecordedShop.Book, RecordedShop.Order, Integer> {
    /** The application's module writes it as text, such as {@code EUR 1990}. */
    record Money(String currency, long cents) {
        static Money parse(String text) {
            return new Money(text.substring(0, 3), Long.parseLong(text.substring(4)));
        }

        @Override
        public String toString() {
            return currency + " " + cents;
        }
    }

    enum Payment {
        CARD;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @SuppressWarnings("JavaUtilDate") // applications have it
    record Order(
            String orderId,
            Money totalPrice,
            Payment paidBy,
            Instant placedAt,
            LocalDate deliveryDay,
            Duration heldFor,
            Date printedAt,
            Optional<String> giftText,
            @Nullable String couponCode) {

        /** The text of a {@code Date} depends on the time zone. */
        @Override
        public String toString() {
            return Stream.of(
                            orderId,
                            totalPrice,
                            paidBy,
                            placedAt,
                            deliveryDay,
                            heldFor,
                            printedAt.getTime(),
                            giftText,
                            couponCode)
                    .toList()
                    .toString();
        }
    }

    record Book(List<Order> allOrders) {}

    RecordedShop(JsonCodecs json) {
        super(new Book(List.of()), json);
    }

    /** One with all properties, and one without the optional ones. */
    static List<Order> orders(String prefix) {
        Instant at = OffsetDateTime.parse("2026-12-31T23:59:59.123456789+01:00").toInstant();
        LocalDate day = LocalDate.parse("2028-02-29");
        Duration held = Duration.parse("PT26H0.5S");
        return List.of(
                new Order(
                        prefix + " full",
                        new Money("EUR", 1990),
                        Payment.CARD,
                        at,
                        day,
                        held,
                        Date.from(at),
                        Optional.of("é €"),
                        "SPRING"),
                new Order(
                        prefix + " bare",
                        new Money("CHF", 0),
                        Payment.CARD,
                        at,
                        day,
                        held,
                        Date.from(at),
                        Optional.empty(),
                        null));
    }

    @Override
    public Step<Book, Integer> apply(Book book, Committed<Order> entry) {
        List<Order> all = Stream.concat(book.allOrders().stream(), Stream.of(entry.command()))
                .toList();
        return new Step<>(new Book(all), all.size());
    }
}
