package io.reactorraft.examples.flags;

import io.reactorraft.RaftException.Rejected;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spring.OnEvent;
import io.reactorraft.spring.OnTimer;
import io.reactorraft.spring.web.RaftEvents;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@RestController
@RequestMapping("/tenants/{tenant:[\\w-]+}") // Without a slash in a tenant, the ids of two tenants cannot collide.
@SpringBootApplication(proxyBeanMethods = false)
class FlagService {
    record Key(String tenant, String name) {}

    record Flag(boolean on, @Nullable Instant expires) {}

    record Quota(long limit, long used) {}

    record Use(Key quota, long amount) {}

    record Change(Key key, String what) {}

    private final Tables tables;
    private final Table<Key, Flag> flags;
    private final Table<Key, Quota> quotas;

    FlagService(Tables tables) {
        this.tables = tables;
        this.flags = tables.table("flags", Key.class, Flag.class);
        this.quotas = tables.table("quotas", Key.class, Quota.class);
    }

    public static void main(String[] args) {
        SpringApplication.run(FlagService.class, args);
    }

    @PostMapping("/flags/{name}")
    Mono<Void> setFlag(@PathVariable String tenant, @PathVariable String name, @RequestBody Flag flag) {
        Key key = new Key(tenant, name);
        return tables.execute(tx -> {
            tx.put(flags, key, flag);
            if (flag.expires() == null) tx.cancel(tenant + "/" + name);
            else tx.at(flag.expires(), tenant + "/" + name, key);
            tx.emit(new Change(key, "set to " + flag));
        });
    }

    @OnTimer
    void expire(Key key, Tx tx) {
        tx.remove(flags, key);
        tx.emit(new Change(key, "expired"));
    }

    @PostMapping("/quotas/{name}")
    Mono<Void> setLimit(@PathVariable String tenant, @PathVariable String name, @RequestParam long limit) {
        Key key = new Key(tenant, name);
        return tables.execute(tx -> {
            if (limit < 0) throw new Rejected("the limit must not be negative");
            long used = tx.get(quotas, key).map(Quota::used).orElse(0L);
            tx.put(quotas, key, new Quota(limit, used));
            tx.emit(new Change(key, "limited to " + limit));
        });
    }

    @PostMapping("/quotas/{name}/use")
    Mono<Long> use(
            @PathVariable String tenant,
            @PathVariable String name,
            @RequestParam long amount,
            @RequestHeader("Idempotency-Key") String id) {
        Key key = new Key(tenant, name);
        // Release 0.8 stored the keys with this prefix, which a retry during the upgrade must find.
        return tables.once(tenant, tenant + "/" + id, new Use(key, amount), Long.class, tx -> {
            Quota quota = tx.get(quotas, key).orElseThrow(() -> new Rejected("there is no such quota"));
            long left = quota.limit() - quota.used();
            if (amount < 1) throw new Rejected("the amount must be positive");
            if (amount > left) throw new Rejected("the quota has only " + Math.max(0, left) + " left");
            tx.put(quotas, key, new Quota(quota.limit(), quota.used() + amount));
            return left - amount;
        });
    }

    @GetMapping
    Mono<Map<String, ?>> all(@PathVariable String tenant) {
        return tables.read(
                view -> Map.of("flags", view.list(flags.within(tenant)), "quotas", view.list(quotas.within(tenant))));
    }

    @GetMapping(path = "/live", produces = "text/event-stream")
    Flux<?> live(@PathVariable String tenant, @RequestHeader("Last-Event-ID") @Nullable String lastId) {
        return RaftEvents.sse(flags.within(tenant).changes(lastId));
    }

    @OnEvent
    void audit(Change change, String id) {
        IO.println("audit " + id + " " + change);
    }
}
