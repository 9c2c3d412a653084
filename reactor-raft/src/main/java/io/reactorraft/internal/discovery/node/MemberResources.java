package io.reactorraft.internal.discovery.node;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.spi.Transport;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Opens and closes the temporary directory, the log, the snapshot store and the transport of one {@link MembershipRun}.
 * The member's node cannot own them, because the search needs the transport, and a bootstrap needs the log, before that
 * node exists.
 *
 * <p>No later membership reuses any of them. Otherwise the members of an old group could come back, and form a majority
 * beside a later group.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class MemberResources {

    private static final Logger LOG = LoggerFactory.getLogger(MemberResources.class);

    private final Instance instance;
    private final String id;
    private final String address;
    private final NodeServices services;

    /** Creates the directory once. The result is cached, so that closing can wait for a creation that is under way. */
    private final Mono<Path> created;

    private final Mono<Void> closed = Mono.defer(this::closeOnce).cache();
    private volatile @Nullable Path directory;
    private volatile io.reactorraft.proto.@Nullable Member self;

    MemberResources(Instance instance, String id, String address) {
        this.instance = instance;
        this.id = id;
        this.address = address;
        this.services = instance.services().ofMember(id);
        this.created = instance.services().workspace().create(id).cache();
    }

    /**
     * Opens all resources, and completes on the control queue. The member's node later opens the same objects a second
     * time, as do groups that share a log and a transport.
     */
    Mono<Void> open(ByteString bootId) {
        services.log().measure(services.metrics());
        services.transport().measure(services.metrics());
        services.transport().acceptServiceNames(instance.settings().serviceNames());
        return created.doOnNext(made -> directory = made)
                .flatMap(made -> open(settings(List.of()), bootId))
                .publishOn(instance.control())
                .then();
    }

    private Mono<String> open(NodeSettings settings, ByteString bootId) {
        return services.transport()
                .probe(settings.listen())
                .then(Mono.defer(() -> services.log().open(settings.dataDir(), settings.clusterId(), id)))
                .delayUntil(owner -> services.snapshots().open(settings.dataDir(), owner, services.log()))
                .map(owner -> MemberProtos.toProto(settings.self()).toBuilder()
                        .setDataId(owner.dataId())
                        .build())
                .doOnNext(member -> self = member)
                .map(member ->
                        new Transport.Identity(settings.clusterId(), Transport.Identity.NO_GENERATION, member, bootId))
                .flatMap(identity -> services.transport().start(identity, settings.listen()));
    }

    NodeServices services() {
        return services;
    }

    /** Returns this member with the id of its data directory. May be called only after the resources are open. */
    io.reactorraft.proto.Member self() {
        return Objects.requireNonNull(self);
    }

    /** Returns the settings of the member's node. May be called only after the directory has been created. */
    NodeSettings settings(List<String> seeds) {
        return instance.settings().ofMember(id, address, Objects.requireNonNull(directory), seeds);
    }

    /**
     * Closes everything and removes the directory, only once. If a step hangs, the next step begins after a timeout.
     * Never fails.
     */
    Mono<Void> close() {
        return closed;
    }

    private Mono<Void> closeOnce() {
        Mono<Void> removed = created.onErrorComplete()
                .flatMap(made -> instance.services().workspace().remove(id))
                .doOnError(error -> LOG.warn(
                        "{} cannot remove its temporary directory {}: {}",
                        instance.logPrefix(id),
                        directory,
                        error.toString()));
        return instance.briefly(Mono.defer(services.transport()::close))
                .then(instance.briefly(Mono.defer(services.snapshots()::close)))
                .then(instance.briefly(Mono.defer(services.log()::close)))
                .then(instance.briefly(removed));
    }
}
