package io.reactorraft.spring.boot.internal.monitoring;

import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.UNPROCESSABLE;
import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.oneLine;
import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.springframework.boot.actuate.endpoint.web.WebEndpointResponse.STATUS_NOT_FOUND;

import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/**
 * Shows the sizes and troubles of the tables. Where the application allows it, an operator can also see and change rows, and drop a timer or
 * an event. Operations return no publisher, so Spring Boot calls them on threads that may block.
 */
@WebEndpoint(id = "rafttables")
public final class TablesEndpoint {
    static final int PAGE_ROWS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(TablesEndpoint.class);

    /** An application with codecs of its own may lack it. */
    private static final boolean HAS_JACKSON =
            ClassUtils.isPresent("tools.jackson.core.JsonParser", TablesEndpoint.class.getClassLoader());

    private static final String NEEDS_JACKSON = "access to rows needs Jackson 3: add spring-boot-starter-jackson";
    private static final List<String> ACTIONS_ON_JSON = List.of("put", "remove", "export", "import");

    private final Supplier<TablesAdmin> admin;
    private final EndpointAccess access;
    private final BackupProperties backups;

    public TablesEndpoint(Supplier<TablesAdmin> admin, EndpointAccess access, BackupProperties backups) {
        this.admin = admin;
        this.access = access;
        this.backups = backups;
    }

    /** {@code GET /actuator/rafttables}. */
    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> status() {
        return EndpointAnswers.await(admin.get().status().map(status -> {
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("bytes", status.bytes());
            document.put("quotaBytes", status.quotaBytes());
            document.put("isFull", status.isFull());
            document.put("isHeapTooSmall", status.isHeapTooSmall());
            document.put("rows", status.rows());
            document.put(
                    "unreadableRows",
                    status.unreadableRows().stream().map(this::document).toList());
            document.put("idempotencyKeys", status.idempotencyKeys());
            document.put("conflicts", status.conflicts());
            document.put("timers", document(status.timers()));
            document.put("events", document(status.events()));
            return new WebEndpointResponse<>(document);
        }));
    }

    /** A key is users' data, and the error may quote it. */
    private Map<String, Object> document(TablesStatus.UnreadableRow row) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("table", row.table());
        if (access.allowsWrites()) {
            document.put("key", row.key());
            document.put("error", row.error());
        }
        return document;
    }

    private static Map<String, Object> document(TablesStatus.Backlog backlog) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("size", backlog.size());
        document.put("due", backlog.due());
        document.put("delay", backlog.delay().toString());
        document.put("failing", backlog.failing());
        document.put("troubles", backlog.troubles());
        return document;
    }

    /** {@code GET /actuator/rafttables/seats}. With {@code ?from=KEY}, the page begins at that key. Rows are users' data, so they need full access. */
    @ReadOperation
    public WebEndpointResponse<?> rows(@Selector String table, @Nullable String from) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        if (!HAS_JACKSON) {
            return refusal(UNPROCESSABLE, NEEDS_JACKSON);
        }
        TablesAdmin tables = admin.get();
        return EndpointAnswers.awaitAny(
                Mono.fromSupplier(() -> from == null ? List.<String>of() : RowLines.readKey(from))
                        .flatMapMany(first -> tables.export(table, first))
                        .take(PAGE_ROWS + 1)
                        .collectList()
                        .map(rows -> new WebEndpointResponse<>(page(rows).getBytes(UTF_8))));
    }

    /** The rows are JSON already, which the application's mapper must not change. */
    private static String page(List<StoredRow> rows) {
        String next = rows.size() > PAGE_ROWS
                ? ",\"next\":" + RowLines.writeKey(rows.getLast().key())
                : "";
        return rows.stream()
                .limit(PAGE_ROWS)
                .map(RowLines::write)
                .collect(Collectors.joining(",", "{\"rows\":[", "]" + next + "}"));
    }

    /** For instance {@code POST /actuator/rafttables/remove} with {@code {"name": "seats", "key": "7"}}. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> act(
            @Selector String action,
            String name,
            @Nullable String key,
            @Nullable String value,
            @Nullable String file,
            @Nullable String reason) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        if (!HAS_JACKSON && ACTIONS_ON_JSON.contains(action)) {
            return refusal(UNPROCESSABLE, NEEDS_JACKSON);
        }
        LOG.info(
                "/actuator/rafttables/{} was called for '{}'{}",
                oneLine(action),
                oneLine(name),
                reason == null ? "" : ": " + oneLine(reason));
        TablesAdmin tables = admin.get();
        Map<String, Object> done = Map.of("action", action, "name", name);
        Mono<WebEndpointResponse<Map<String, Object>>> request = Mono.defer(() -> switch (action) {
            case "put" -> {
                ByteBuffer row = RowLines.readValue(required("value", value));
                yield tables.put(name, List.of(new StoredRow(RowLines.readKey(required("key", key)), row)))
                        .thenReturn(new WebEndpointResponse<>(done));
            }
            case "remove" -> ifFound(tables.remove(name, RowLines.readKey(required("key", key))), "row", done);
            case "drop-timer" -> ifFound(tables.dropTimer(name), "timer", done);
            case "drop-event" -> ifFound(tables.dropEvent(name), "event", done);
            case "clear" ->
                key == null
                        ? tables.clear(name)
                                .map(rows -> new WebEndpointResponse<>(Map.<String, Object>of("rows", rows)))
                        : Mono.error(new IllegalArgumentException(
                                "clear removes all rows, and takes no key: post to remove"));
            case "export" -> Mono.fromCallable(new RowFiles(tables, name, backups)::export);
            case "import" ->
                Mono.fromCallable(() -> new RowFiles(tables, name, backups).importFrom(required("file", file)));
            default ->
                Mono.just(
                        refusal(
                                STATUS_NOT_FOUND,
                                "'" + action
                                        + "' is no action: post to put, remove, clear, export, import, drop-timer or drop-event"));
        });
        return EndpointAnswers.await(
                request.onErrorMap(ShapeException.class, unfit -> new IllegalArgumentException(unfit.getMessage()))
                        .onErrorMap(
                                IOException.class,
                                failed -> new IllegalArgumentException("the file cannot be used: " + failed)));
    }

    private static Mono<WebEndpointResponse<Map<String, Object>>> ifFound(
            Mono<Boolean> request, String what, Map<String, Object> done) {
        return request.map(found ->
                found ? new WebEndpointResponse<>(done) : refusal(STATUS_NOT_FOUND, "there is no such " + what));
    }

    private static String required(String field, @Nullable String text) {
        if (text == null) {
            throw new IllegalArgumentException("the request lacks the field '" + field + "'");
        }
        return text;
    }
}
