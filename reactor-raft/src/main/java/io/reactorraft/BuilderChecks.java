package io.reactorraft;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spi.Transport;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the settings of a {@link RaftNodeBuilder}. Each refusal is an {@link IllegalArgumentException} that says
 * what to do.
 */
final class BuilderChecks {

    private BuilderChecks() {}

    /** Returns the ids of the initial members. Throws if two members have the same id or the same address. */
    static Set<String> distinctIds(List<Member> members) {
        Set<String> ids = new LinkedHashSet<>();
        for (Member member : members) {
            if (!ids.add(member.id())) {
                throw new SettingRefusedException(
                        "members", "member '" + member.id() + "' is named twice in members(...)");
            }
        }
        Set<String> addresses = members.stream().map(Member::address).collect(Collectors.toSet());
        if (addresses.size() < members.size()) {
            throw new SettingRefusedException(
                    "members",
                    "two members share an address in members(...): "
                            + members.stream()
                                    .map(member -> member.id() + "=" + member.address())
                                    .collect(Collectors.joining(",")));
        }
        return ids;
    }

    /** Returns the given transport, or else the only one on the class path. A tool that only writes a group's initial state needs none. */
    static Optional<Transport> transportIfAny(@Nullable Transport given) {
        List<ServiceLoader.Provider<Transport>> found = given == null ? providersOf(Transport.class) : List.of();
        return Optional.ofNullable(found.size() == 1 ? found.get(0).get() : given);
    }

    /**
     * Rejects a {@link DiskStateMachine} if the Raft log does not fsync. Otherwise, after a power loss, the state machine's files could
     * contain the effects of entries that the log has lost.
     */
    static void requireFsync(StateMachine<?, ?> own, LogStore log) {
        if (own instanceof DiskStateMachine && (!log.isSynced() || log.isTemporary())) {
            throw refusal(
                    "syncEntries",
                    "must be true for the DiskStateMachine " + own.getClass().getName()
                            + ": after a loss of power, its store could be ahead of a log without fsync");
        }
    }

    /** Rejects state machines that need durable storage, because a node with a {@link Discovery} always starts with an empty directory. */
    static void requireFitForDiscovery(StateMachine<?, ?> own, boolean stateMayBeLost) {
        if (own instanceof DiskStateMachine) {
            throw refusal(
                    "discovery",
                    "gives each start an empty directory, so it cannot serve the DiskStateMachine "
                            + own.getClass().getName() + ": use fixed members with data directories");
        }
        if (!stateMayBeLost) {
            String loss =
                    "with discovery by a list, all state is lost with the last instance, and its latest writes with a majority."
                            + " A job may then miss or repeat a firing. If the list is incomplete, a lock may have two holders";
            throw new SettingRefusedException(
                    "stateMayBeLost",
                    loss,
                    loss
                            + ". Accept that with stateMayBeLost(), or use a database or fixed members with data directories");
        }
    }

    /** Throws if the application has called a builder method that is not allowed with its other settings. */
    static void refuse(boolean wasCalled, String call, String why) {
        if (wasCalled) {
            throw new IllegalArgumentException(call + " " + why);
        }
    }

    /** Creates the exception for an invalid setting. Its message is the setting's name, followed by {@code rule}. */
    static SettingRefusedException refusal(String setting, String rule) {
        return new SettingRefusedException(setting, rule, setting + " " + rule);
    }

    static void requireName(String what, String name) {
        if (name.isBlank() || name.length() > 255) {
            throw refusal(what, "has 1 to 255 characters, got '" + name + "'");
        }
    }

    /** Instantiates the service's only implementation on this library's class path. Throws if there are none or several. */
    static <S> S theOne(Class<S> service) {
        return makerOf(service).get();
    }

    /** Like {@link #theOne}, but returns a factory, so that the class path is searched only once for many instances. */
    static <S> Supplier<S> makerOf(Class<S> service) {
        List<ServiceLoader.Provider<S>> found = providersOf(service);
        if (found.size() == 1) {
            return found.get(0);
        }
        String names = found.stream().map(each -> each.type().getName()).collect(Collectors.joining(", "));
        String setter = Character.toLowerCase(service.getSimpleName().charAt(0))
                + service.getSimpleName().substring(1);
        throw new IllegalArgumentException(
                found.isEmpty()
                        ? "no " + service.getSimpleName() + " on the class path: add "
                                + (service == Transport.class ? "reactor-raft-rsocket" : "reactor-raft-wal")
                                + ", or pass one to " + setter + "(...)"
                        : "more than one " + service.getSimpleName() + " on the class path (" + names
                                + "): pass the one you want to " + setter + "(...)");
    }

    private static <S> List<ServiceLoader.Provider<S>> providersOf(Class<S> service) {
        return ServiceLoader.load(service, RaftNodeBuilder.class.getClassLoader()).stream()
                .toList();
    }

    /** Describes this node as a member. An explicitly set address overrides the address in the list of initial members. */
    static Member self(
            String id,
            @Nullable Member listed,
            @Nullable String address,
            boolean joinsAsLearner,
            Map<String, String> tags) {
        String own = address == null && listed != null ? listed.address() : address;
        if (own == null) {
            throw new SettingRefusedException(
                    "address", "node '" + id + "' joins a group and needs an address(...) at which it is reached");
        }
        return new Member(id, own, listed == null ? joinsAsLearner : listed.learner(), tags);
    }

    /** Returns this node's entry in {@code members}, or null if the node is not listed and joins an existing group. */
    static @Nullable Member listed(String id, List<Member> members, boolean joins) {
        if (members.isEmpty() && !joins) {
            throw new SettingRefusedException(
                    "members",
                    "node '" + id + "' needs members(...): those that start the group, for instance n1=host:7001;"
                            + " or join(...): members to ask to be let in");
        }
        Set<String> ids = distinctIds(members);
        if (!ids.contains(id) && !joins) {
            throw new SettingRefusedException(
                    "members", "node '" + id + "' is not among members(...): " + String.join(", ", ids));
        }
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
