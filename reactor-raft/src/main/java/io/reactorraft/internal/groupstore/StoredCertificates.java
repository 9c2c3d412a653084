package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.TrustedCertificate;
import io.reactorraft.proto.TrustedCertificates;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.MemberCertificates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps the list of trusted certificates in the store. Each instance makes a key that never leaves its memory, and adds the fingerprint of
 * its certificate. It reads the list again from time to time, and whenever a peer shows a certificate that it does not know. An instance
 * that misses its own entry adds it again, so the list mends itself after a failover has lost a write. The leader removes the entries of
 * instances that are no members.
 *
 * <p>Members of release 0.8 share one certificate, whose key is in the store, and trust no other. While that record exists, all instances
 * show that certificate, and the list has an entry for it. The leader deletes the record once every member has an entry of its own, and
 * later the entry, when no instance shows that certificate any more.
 *
 * <p>One object outlives the memberships of an instance.
 *
 * <p><b>Threads.</b> Runs on the control queue. Any thread may call {@link #isTrusted}.
 */
public final class StoredCertificates {
    static final String NAME = "certificates";

    /** The record of release 0.8. */
    static final String SHARED = "certificate";

    /** The pause between two regular reads. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    /** The pause after a read for an unknown certificate, so that strangers cannot keep the store busy. */
    static final Duration LOOKUP_PAUSE = Duration.ofMillis(100);

    /** The leader removes only what was of no use at so many regular reads in a row. An instance that is joining needs that time. */
    static final int IDLE_READS = 4;

    /** Without a leader, nobody removes entries. Beyond this number, a new entry displaces the oldest. */
    static final int MAX_ENTRIES = 1_000;

    private final StoreCalls calls;
    private volatile Set<ByteString> trusted = Set.of();
    private @Nullable ByteString own;
    private @Nullable ByteString shown;

    /** The peers that wait for the next read, or null if none does. */
    private Sinks.@Nullable Empty<Void> waiting;

    private boolean isLookingUp;

    /** For each entry without a member, the number of this leader's reads that have found it so. An entry that comes back counts from one. */
    private Map<TrustedCertificate, Integer> idleEntries = Map.of();

    /** The number of this leader's reads at which no member needed the shared certificate. */
    private int idleShared;

    /** The two records, as one call has read them. */
    private record Stored(
            long version,
            List<TrustedCertificate> entries,
            @Nullable ByteString shared) {}

    StoredCertificates(StoreCalls calls) {
        this.calls = calls;
    }

    /** Gives the transport what was read last, so that a later membership needs no answer of the store. False if nothing was read yet. */
    public boolean handTo(MemberCertificates transport) {
        ByteString credentials = shown;
        if (credentials != null) {
            transport.use(credentials, this::isTrusted);
        }
        return credentials != null;
    }

    /** Makes sure that the list has this instance with its present id, and gives the credentials to the transport. */
    public Mono<Void> enter(MemberCertificates transport, String id) {
        return refresh(transport, id).then();
    }

    /**
     * Keeps the list and the transport up to date. The calls for the lease report a store that fails, so errors are dropped here.
     *
     * @param hasEntered whether {@link #enter} was called with this id. Otherwise the entry is made at once
     * @param members supplies the ids of all members while this instance leads, and no id otherwise
     */
    public Disposable follow(
            MemberCertificates transport, String id, boolean hasEntered, Supplier<Set<String>> members) {
        Mono<Void> regular = Mono.defer(() -> calls.context().pause(PAUSE))
                .then(refresh(transport, id)
                        .flatMap(stored -> prune(stored, transport, members.get()))
                        .onErrorComplete());
        return (hasEntered ? Mono.<Void>empty() : enter(transport, id).onErrorComplete())
                .thenMany(regular.repeat())
                .onErrorComplete() // the node's threads have ended
                .subscribe();
    }

    private Mono<Stored> refresh(MemberCertificates transport, String id) {
        Mono<ByteString> credentials = Mono.defer(() -> own != null
                ? Mono.just(own)
                : transport.create().publishOn(calls.context().control()).doOnNext(made -> own = made));
        return credentials.flatMap(mine -> read().flatMap(stored -> {
                    List<TrustedCertificate> entries = with(stored.entries, entry(transport, mine, id));
                    return write(
                            stored,
                            stored.shared == null ? entries : with(entries, entry(transport, stored.shared, "")));
                })
                // Each lost race means that another instance has made its entry.
                .repeatWhenEmpty(MAX_ENTRIES, lost -> lost)
                .doOnNext(stored -> {
                    shown = Objects.requireNonNullElse(stored.shared, mine);
                    handTo(transport);
                }));
    }

    private static TrustedCertificate entry(MemberCertificates transport, ByteString credentials, String id) {
        return TrustedCertificate.newBuilder()
                .setFingerprint(transport.fingerprint(credentials))
                .setMember(id)
                .build();
    }

    private static List<TrustedCertificate> with(List<TrustedCertificate> entries, TrustedCertificate wanted) {
        if (entries.contains(wanted)) {
            return entries;
        }
        List<TrustedCertificate> next = new ArrayList<>(entries);
        next.removeIf(each -> each.getFingerprint().equals(wanted.getFingerprint()));
        next.add(wanted);
        return next.subList(Math.max(0, next.size() - MAX_ENTRIES), next.size());
    }

    private Mono<Void> prune(Stored stored, MemberCertificates transport, Set<String> members) {
        TrustedCertificate ofShared = stored.shared == null ? null : entry(transport, stored.shared, "");
        Set<String> listed =
                stored.entries.stream().map(TrustedCertificate::getMember).collect(Collectors.toSet());
        idleShared = ofShared != null && !members.isEmpty() && listed.containsAll(members) ? idleShared + 1 : 0;
        idleEntries = stored.entries.stream()
                .filter(each -> !members.isEmpty() && !members.contains(each.getMember()) && !each.equals(ofShared))
                .distinct()
                .collect(Collectors.toMap(each -> each, each -> idleEntries.getOrDefault(each, 0) % IDLE_READS + 1));
        if (idleShared >= IDLE_READS) {
            idleShared = 0; // a member of release 0.8 that comes later makes a new record, and needs the whole time
            return calls.removeAll(List.of(SHARED));
        }
        List<TrustedCertificate> kept = stored.entries.stream()
                .filter(each -> idleEntries.getOrDefault(each, 0) < IDLE_READS)
                .toList();
        return write(stored, kept).then();
    }

    /** Emits whether the list has the fingerprint. For an unknown one, the list is read again first. */
    Mono<Boolean> isTrusted(ByteString fingerprint) {
        return trusted.contains(fingerprint)
                ? Mono.just(true)
                : Mono.defer(this::nextLookup)
                        .subscribeOn(calls.context().control())
                        .then(Mono.fromSupplier(() -> trusted.contains(fingerprint)));
    }

    private Mono<Void> nextLookup() {
        Sinks.Empty<Void> next = waiting == null ? Sinks.empty() : waiting;
        waiting = next;
        if (!isLookingUp) {
            lookUp();
        }
        return next.asMono();
    }

    private void lookUp() {
        Sinks.Empty<Void> answered = waiting;
        waiting = null;
        isLookingUp = answered != null;
        if (answered != null) {
            read().onErrorComplete()
                    .doOnSuccess(stored -> answered.tryEmitEmpty())
                    .then(Mono.defer(() -> calls.context().pause(LOOKUP_PAUSE)))
                    .onErrorComplete() // the node's threads have ended
                    .subscribe(due -> lookUp());
        }
    }

    private Mono<Stored> read() {
        return Mono.defer(() -> calls.readAll(List.of(NAME, SHARED)))
                .map(StoredCertificates::parse)
                .doOnNext(this::trust);
    }

    private static Stored parse(Map<String, GroupStore.Versioned> found) {
        GroupStore.Versioned list = found.get(NAME);
        GroupStore.Versioned row = found.get(SHARED);
        ByteString shared = row == null ? null : RecordEnvelope.open(SHARED, row.value());
        if (list == null) {
            return new Stored(GroupStore.ABSENT, List.of(), shared);
        }
        ByteString body = RecordEnvelope.open(NAME, list.value());
        return new Stored(
                list.version(),
                RecordEnvelope.parse(NAME, TrustedCertificates.parser(), body).getEntriesList(),
                shared);
    }

    /** Completes empty if another instance has written the list first. */
    private Mono<Stored> write(Stored before, List<TrustedCertificate> entries) {
        if (entries.equals(before.entries)) {
            return Mono.just(before);
        }
        Stored after = new Stored(before.version + 1, entries, before.shared);
        ByteString body =
                TrustedCertificates.newBuilder().addAllEntries(entries).build().toByteString();
        return calls.replace(NAME, before.version, after.version, RecordEnvelope.seal(NAME, body))
                .filter(isWritten -> isWritten)
                .map(isWritten -> after)
                .doOnNext(this::trust);
    }

    private void trust(Stored stored) {
        trusted =
                stored.entries.stream().map(TrustedCertificate::getFingerprint).collect(Collectors.toUnmodifiableSet());
    }
}
