package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.keys.Remarks.Kind;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads and checks a whole export: ours, etcd's, Consul's, or a flat object. The fields of each object show who wrote it. For one thread. */
final class ExportReader {

    private static final String EXPECTED =
            "what 'raft-server range -o json' prints, or 'etcdctl get -w json', or 'consul kv export', or with --flat an object of settings";

    private static final List<String> OF_OUR_KEY =
            List.of("key", "value", "text", "base64", "revision", "expiresAt", "session");
    private static final List<String> OF_ETCD_ANSWER = List.of("header", "kvs", "more", "count");
    private static final List<String> OF_ETCD_KEY =
            List.of("key", "value", "create_revision", "mod_revision", "version", "lease");
    private static final List<String> OF_CONSUL_KEY = List.of("key", "value", "flags", "namespace", "partition");
    private static final List<String> OF_CONSUL_HTTP = List.of(
            "Key", "Value", "Flags", "Namespace", "Partition", "Session", "LockIndex", "CreateIndex", "ModifyIndex");

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final int MAX_SHOWN = 200;

    private record Origin(int line, boolean hadSlash) {}

    private final JsonInput input;
    private final ImportOptions options;
    private final Remarks remarks;
    private final List<ExportedKey> keys = new ArrayList<>();
    private final Map<Key, Origin> origins = new HashMap<>();
    private boolean hasEntries;

    // Both count since the end of the last answer of etcd: a file may hold several answers.
    private long etcdKeys;
    private long etcdValues;

    private ExportReader(JsonInput input, ImportOptions options, Remarks remarks) {
        this.input = input;
        this.options = options;
        this.remarks = remarks;
    }

    /** Reads a file, or standard input for {@code -}. Whatever is left out or changed on the way is added to the remarks. */
    static List<ExportedKey> read(String file, ImportOptions options, Instant now, Remarks remarks) throws IOException {
        try (JsonInput input = JsonInput.open(file, EXPECTED)) {
            try {
                return new ExportReader(input, options, remarks).readAll(now);
            } catch (IllegalArgumentException wrong) {
                throw input.refused(String.valueOf(wrong.getMessage()));
            }
        }
    }

    private List<ExportedKey> readAll(Instant now) throws IOException {
        if (options.isFlat) {
            input.forEachLeaf(this::readFlatKey);
        } else {
            readExport(now);
        }
        if (!hasEntries) {
            remarks.addOnTheFile(input.name() + " is empty: it has no keys to import");
        }
        warnOfJoinedNames();
        return keys;
    }

    private void readExport(Instant now) throws IOException {
        Map<String, Consumer<ObjectNode>> streamed = Map.of("kvs", this::readEtcdKey);
        for (JsonNode object = input.next(streamed); object != null; object = input.next(streamed)) {
            if (object.has("kvs") || object.has("header")) {
                readEtcdAnswer(object);
            } else if (object.has("mod_revision")) {
                readEtcdKey(object); // as jq prints '.kvs[]'
            } else if (isOfConsul(object)) {
                readConsulKey(object);
            } else if (object.has("ModifyIndex")) {
                readConsulKeyOfHttp(object);
            } else {
                readOurKey(object, now);
            }
        }
        refuseKeysOnly();
    }

    /** A prefix may end anywhere, but mostly a missing slash was forgotten. */
    private void warnOfJoinedNames() {
        boolean replacesFolder = options.stripPrefix.isEmpty() || options.stripPrefix.endsWith("/");
        if (replacesFolder && !options.addPrefix.isEmpty() && !options.addPrefix.endsWith("/") && !keys.isEmpty()) {
            remarks.addOnTheFile("--add-prefix does not end with a slash, so the keys get names such as '"
                    + shown(keys.getFirst().key().bytes()) + "'");
        }
    }

    /** An array could mean one key or a key for each element, and null could mean no key, an empty value or that word. */
    private void readFlatKey(JsonInput.Leaf leaf) {
        hasEntries = true;
        ByteString name = Key.encoded(leaf.path(), "a key");
        String subject = "the value of '" + shown(name) + "'";
        switch (leaf.token()) {
            case START_OBJECT -> remarks.add(Kind.FOLDER, readable(name));
            case START_ARRAY ->
                leaveOut(
                        name,
                        subject
                                + " is an array: write it as one text in quotes, or as an object with a name for each element");
            case VALUE_NULL -> leaveOut(name, subject + " is null: write \"\" for an empty value, or remove it");
            default -> addOfAnotherStore(name, Key.encoded(leaf.text(), subject));
        }
    }

    private void leaveOut(ByteString name, String why) {
        if (!options.skipInvalid) {
            throw input.refused(why + "; --skip-invalid leaves such keys out");
        }
        remarks.add(Kind.INVALID, readable(name));
    }

    /** Files that were written by hand lack the flags. Their other entries mean the same in our format. */
    private static boolean isOfConsul(JsonNode entry) {
        return entry.has("flags") || entry.has("namespace") || entry.has("partition") || isBareFolder(entry);
    }

    private static boolean isBareFolder(JsonNode entry) {
        return entry.path("key").asString("").endsWith("/")
                && entry.propertyStream().allMatch(field -> OF_CONSUL_KEY.contains(field.getKey()))
                && (!entry.hasNonNull("value") || "".equals(entry.path("value").stringValue(null)));
    }

    private void readOurKey(JsonNode entry, Instant now) {
        begin(entry, OF_OUR_KEY);
        String name = EntryFields.string(entry, "key");
        ByteString bytes = Key.encoded(name, "a key");
        ByteString value = EntryFields.textOrValue(entry);
        Instant deadline = entry.hasNonNull("expiresAt")
                ? EntryFields.deadline(EntryFields.string(entry, "expiresAt"), now)
                : null;
        boolean isAdded = add(bytes, false, value, deadline, entry.hasNonNull("session"));
        // A line with a revision was printed by range, so its value is base64 whatever it looks like.
        if (isAdded && entry.hasNonNull("value") && !entry.hasNonNull("revision")) {
            options.binary.check(entry.path("value").asString(), value);
        }
    }

    /** What is left of an answer after its keys have been read. */
    private void readEtcdAnswer(JsonNode answer) {
        input.only(answer, OF_ETCD_ANSWER);
        if (answer.hasNonNull("kvs") && !answer.path("kvs").isArray()) {
            throw input.unexpected("'kvs' is not an array");
        }
        if (answer.path("more").asBoolean(false)) {
            long count = answer.path("count").asLong(0);
            remarks.addOnTheFile(input.name() + " is incomplete: etcd stopped at a limit, after " + Steps.keys(etcdKeys)
                    + (count > etcdKeys ? " of " + count : "") + "; export without --limit to get all");
        }
        refuseKeysOnly();
        etcdKeys = 0;
        etcdValues = 0;
    }

    /** etcd omits an empty value, so nothing tells a list of names from keys whose values are all empty. */
    private void refuseKeysOnly() {
        if (etcdKeys > 0 && etcdValues == 0 && !options.allowEmptyValues) {
            throw input.refused("no key in this export of etcd has a value: export without --keys-only, or add"
                    + " --allow-empty-values if all values are really empty");
        }
    }

    private void readEtcdKey(JsonNode entry) {
        begin(entry, OF_ETCD_KEY);
        String advice = ", as etcd writes it";
        ByteString name = EntryFields.base64(entry, "key", advice);
        ByteString value = entry.hasNonNull("value") ? EntryFields.base64(entry, "value", advice) : ByteString.EMPTY;
        etcdKeys++;
        etcdValues += value.isEmpty() ? 0 : 1;
        if (EntryFields.isSet(entry, "lease")) {
            remarks.add(Kind.LEASED, readable(name));
        } else {
            addOfAnotherStore(name, value);
        }
    }

    private void readConsulKey(JsonNode entry) {
        begin(entry, OF_CONSUL_KEY);
        String name = EntryFields.string(entry, "key");
        ByteString value = entry.path("value").isNull() || isBareFolder(entry)
                ? ByteString.EMPTY
                : EntryFields.base64(entry, "value", ", as Consul writes it");
        if (!addOfAnotherStore(Key.encoded(name, "a key"), value)) {
            return;
        }
        // People and scripts also write Consul's format by hand, and nothing tells such a file from an export.
        options.binary.checkOfConsul(entry.path("value").asString(""), value);
        if (EntryFields.isSet(entry, "flags")) {
            remarks.add(Kind.FLAGS, name);
        }
        if (!isDefault(entry.path("namespace")) || !isDefault(entry.path("partition"))) {
            remarks.add(Kind.NAMESPACE, name);
        }
    }

    /** Consul's HTTP API has the fields of an export with capitals, and also names the session that holds a key. */
    private void readConsulKeyOfHttp(JsonNode entry) {
        begin(entry, OF_CONSUL_HTTP);
        if (!entry.path("Session").asString("").isEmpty()) {
            remarks.add(Kind.OF_SESSION, EntryFields.string(entry, "Key"));
            return;
        }
        ObjectNode exported = Json.object();
        entry.properties().forEach(field -> exported.set(field.getKey().toLowerCase(Locale.ROOT), field.getValue()));
        readConsulKey(exported.retain(OF_CONSUL_KEY));
    }

    private static boolean isDefault(JsonNode scope) {
        return List.of("", "default").contains(scope.asString(""));
    }

    private void begin(JsonNode entry, List<String> fields) {
        input.only(entry, fields);
        hasEntries = true;
    }

    /** Returns false if the key is left out. */
    private boolean addOfAnotherStore(ByteString name, ByteString value) {
        if (name.endsWith(SLASH) && value.isEmpty()) {
            remarks.add(Kind.FOLDER, readable(name));
            return false;
        }
        // '/' and '//a' would stay invalid, and the refusal should speak of the key as it is in the file.
        boolean removesSlash = name.size() > 1 && name.startsWith(SLASH) && name.byteAt(1) != '/';
        return add(name, removesSlash, value, null, false);
    }

    /** Returns false if the key is left out. */
    private boolean add(
            ByteString name, boolean removesSlash, ByteString value, @Nullable Instant deadline, boolean ofSession) {
        ByteString moved = moved(name, removesSlash);
        ExportedKey read;
        try {
            read = new ExportedKey(new Key(moved), value, deadline, ofSession);
        } catch (IllegalArgumentException invalid) {
            boolean isMoved = !options.stripPrefix.isEmpty() || !options.addPrefix.isEmpty();
            leaveOut(
                    name,
                    invalid.getMessage() + ": '" + shown(name)
                            + (isMoved ? "', which would become '" + shown(moved) : "") + "'");
            return false;
        }
        Origin first = origins.putIfAbsent(read.key(), new Origin(input.line(), removesSlash));
        if (first != null) {
            throw input.refused(
                    first.hadSlash() == removesSlash
                            ? "the key '" + readable(name) + "' is in line " + first.line() + " already"
                            : "'/" + read.key() + "' and '" + read.key()
                                    + "' would become one key, since no key here begins with a slash: export only one of them"
                                    + " (the other is in line " + first.line() + ")");
        }
        if (removesSlash) {
            remarks.add(Kind.RENAMED, readable(name));
        }
        keys.add(read);
        return true;
    }

    /** The prefix to strip may be typed as it stands in the file, or without the leading slash. */
    private ByteString moved(ByteString name, boolean removesSlash) {
        ByteString key = removesSlash ? name.substring(1) : name;
        ByteString stripped = ByteString.copyFromUtf8(options.stripPrefix);
        ByteString whole = stripped.startsWith(SLASH) ? name : key;
        if (!whole.startsWith(stripped)) {
            throw input.refused("the key '" + shown(name) + "' does not begin with '" + shown(stripped)
                    + "', which --strip-prefix is to remove");
        }
        return ByteString.copyFromUtf8(options.addPrefix).concat(whole.substring(stripped.size()));
    }

    private static String shown(ByteString name) {
        return SettingText.excerpt(readable(name), MAX_SHOWN);
    }

    /** A key of etcd may have any bytes. */
    private static String readable(ByteString name) {
        if (name.isValidUtf8()) {
            return name.toStringUtf8();
        }
        StringBuilder text = new StringBuilder();
        for (byte each : name.toByteArray()) {
            text.append(
                    each >= ' ' && each <= '~'
                            ? Character.toString(each)
                            : "\\x" + HexFormat.of().toHexDigits(each));
        }
        return text.toString();
    }
}
