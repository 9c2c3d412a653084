package io.reactorraft.jobs;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.JsonCodecs;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.RestController;

/** Release 1 of the seat application, which does not think of later releases. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({FirstSeats.Seats.class, FirstSeats.Office.class})
class FirstSeats {
    private FirstSeats() {}

    enum Area {
        STALLS,
        BALCONY
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Buy.class, name = "buy"))
    sealed interface Command {}

    record Buy(String customer, int ticket, Area area) implements Command {}

    static class Seats extends Hall<Command> {
        private final int limit;

        Seats(JsonCodecs json, @Value("${" + LIMIT + "}") int limit) {
            super(json, Command.class);
            this.limit = limit;
        }

        @Override
        public Long apply(Committed<Command> entry) {
            Buy buy = (Buy) entry.command();
            return sell(buy.customer(), buy.ticket() + " " + buy.area(), limit);
        }
    }

    @RestController
    static class Office extends BoxOffice<Command> {
        Office(RaftNode<Command, Long> node, Seats seats) {
            super(node, seats);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(FirstSeats.class, arguments);
        Questions.answer(question -> question); // ends with the test's process
    }
}
