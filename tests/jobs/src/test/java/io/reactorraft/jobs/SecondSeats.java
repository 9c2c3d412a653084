package io.reactorraft.jobs;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.spring.JsonCodecs;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.RestController;

/** Release 2 of the seat application adds the command {@link Invite}, the area {@code BOX} and the property {@code wheelchair}. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({SecondSeats.Seats.class, SecondSeats.Office.class})
class SecondSeats {
    private SecondSeats() {}

    enum Area {
        STALLS,
        BALCONY,
        BOX
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Buy.class, name = "buy"),
        @JsonSubTypes.Type(value = Invite.class, name = "invite")
    })
    sealed interface Command {}

    record Buy(
            String customer,
            int ticket,
            Area area,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean wheelchair) implements Command {}

    record Invite(String guest) implements Command {}

    static class Seats extends Hall<Command> implements VersionedCommands<Command> {
        private final int limit;

        Seats(JsonCodecs json, @Value("${" + LIMIT + "}") int limit) {
            super(json, Command.class);
            this.limit = limit;
        }

        @Override
        public Long apply(Committed<Command> entry) {
            if (entry.command() instanceof Invite invite) {
                return sell(invite.guest(), "invited", limit);
            }
            Buy buy = (Buy) entry.command();
            return sell(
                    buy.customer(), buy.ticket() + " " + buy.area() + (buy.wheelchair() ? " wheelchair" : ""), limit);
        }

        @Override
        public int version() {
            return 2;
        }

        /** Forgets the new property on purpose, so that only the strict codec keeps it from the old members. */
        @Override
        public int versionOf(Command command) {
            return command instanceof Buy buy && buy.area() != Area.BOX ? 1 : 2;
        }
    }

    @RestController
    static class Office extends BoxOffice<Command> {
        Office(RaftNode<Command, Long> node, Seats seats) {
            super(node, seats);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(SecondSeats.class, arguments);
        Questions.answer(question -> question); // ends with the test's process
    }
}
