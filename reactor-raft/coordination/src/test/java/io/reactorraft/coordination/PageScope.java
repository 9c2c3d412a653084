package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The names that the blocks of the page use. A test sets those that its block needs. Public for the class loader of the blocks. */
@SuppressWarnings("NullAway.Init")
public abstract class PageScope {
    public final Logger log = NOPLogger.NOP_LOGGER;
    public final Order order = new Order();
    public final String item = "tea";
    public RaftNode<Void, Void> node;
    public Coordination raft;
    public Orders orders;
    public Supplier warehouse;
    public Transactions transactions;
    public Template template;
    public Database database;
    public Feed feed;
    public Settings settings;

    /** Runs the block, and answers what the block has made. */
    public abstract Object run();

    /** Stands for Spring's annotation. */
    public @interface Service {}

    /** What is sold. */
    public record Order() {}

    /** The result of a sale. */
    public record Receipt(long fence) {}

    /** A reactive repository. */
    public interface Orders {
        Mono<Receipt> save(Order order, long fence);
    }

    /** A remote service. */
    public interface Supplier {
        Mono<Receipt> order(String item, long fence);
    }

    /** Stands for Spring's {@code TransactionalOperator}. */
    public interface Transactions {
        Mono<Receipt> transactional(Mono<Receipt> work);
    }

    /** Stands for Spring's {@code TransactionTemplate}. */
    public interface Template {
        Receipt execute(Function<Object, Receipt> work);
    }

    /** A repository that blocks. */
    public interface Database {
        Receipt save(Order order, long fence);
    }

    /** A job that never ends by itself. */
    public interface Feed {
        Flux<Object> run();
    }

    /** Takes over a changed map. */
    public interface Settings {
        void apply(Map<String, Entry<Long>> limits);
    }
}
