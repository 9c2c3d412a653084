package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.state.LockTable.Holding;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Release;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Who must have a name after each command, and who waits behind, said in the plainest way: the one who asked first, of those whose session
 * lives and who have not given up.
 */
public final class QueueModel {
    private final Set<Long> sessions = new HashSet<>();
    private final Set<Request> over = new HashSet<>();
    private final Map<String, List<Request>> locks = new TreeMap<>();
    private final Map<String, List<Request>> leaderships = new TreeMap<>();
    private final Map<String, Request> leaders = new HashMap<>();
    private final Map<Request, Long> fences = new HashMap<>();
    private final Set<Long> given = new HashSet<>();
    private long highest;
    private long beforeBatch; // the grants of a batch are looked at by name, not in their order

    /** Fails if the command did something else than the model. */
    public void check(Command command, Result result, CoordinationState state) {
        beforeBatch = command.hasBatch() ? highest : Long.MAX_VALUE;
        switch (command.getChangeCase()) {
            case OPEN -> {
                sessions.add(result.getNumber());
                requireRise("the session", result.getNumber());
            }
            case END -> {
                if (result.getOutcome() == Outcome.DONE) {
                    long ended = command.getEnd().getSession();
                    sessions.remove(ended);
                    locks.values().forEach(each -> each.removeIf(request -> request.session() == ended));
                    leaderships.values().forEach(each -> each.removeIf(request -> request.session() == ended));
                }
            }
            case FREE -> {
                if (result.getOutcome() == Outcome.DONE) {
                    revoke(result.getNumber());
                }
            }
            case ACQUIRE -> acquire(command.getAcquire());
            case RELEASE -> release(command.getRelease());
            case BATCH ->
                command.getBatch().getCommandsList().forEach(each -> {
                    if (each.hasAcquire()) {
                        acquire(each.getAcquire());
                    } else {
                        release(each.getRelease());
                    }
                });
            default -> {
                return;
            }
        }
        compare(locks, state.names(Kind.LOCK), "lock ");
        compare(leaderships, state.names(Kind.LEADERSHIP), "leadership ");
    }

    /** The session keeps what it holds, and gets nothing more. */
    private void revoke(long session) {
        sessions.remove(session);
        Stream.concat(locks.values().stream(), leaderships.values().stream())
                .filter(queue -> !queue.isEmpty())
                .forEach(queue -> queue.subList(1, queue.size()).removeIf(request -> request.session() == session));
    }

    private void acquire(Acquire acquire) {
        Request request = new Request(acquire.getSession(), acquire.getRequest());
        List<Request> queue = queue(acquire.getKind(), acquire.getName());
        if (!sessions.contains(request.session()) || over.contains(request) || queue.contains(request)) {
            return;
        }
        if (acquire.getIfFree() && !queue.isEmpty()) {
            over.add(request);
        } else {
            queue.add(request);
        }
    }

    private void release(Release release) {
        Request request = new Request(release.getSession(), release.getRequest());
        over.add(request);
        queue(release.getKind(), release.getName()).remove(request);
    }

    private List<Request> queue(Kind kind, String name) {
        return (kind == Kind.LOCK ? locks : leaderships).computeIfAbsent(name, first -> new ArrayList<>());
    }

    private void compare(Map<String, List<Request>> queues, LockTable names, String kind) {
        queues.forEach((name, queue) -> {
            Holding held = names.get(name);
            if (held == null) {
                require(queue.isEmpty(), () -> kind + name + " is free, and " + queue + " wait");
                return;
            }
            if (kind.startsWith("leadership")) {
                chooseLeader(name, queue, held.owner());
            }
            require(
                    queue.size() == 1 + held.waiting().size()
                            && queue.get(0).equals(held.owner())
                            && List.copyOf(held.waiting()).equals(queue.subList(1, queue.size())),
                    () -> kind + name + " has " + held.owner() + " and then " + held.waiting() + ", not " + queue);
            Long before = fences.put(held.owner(), held.fence());
            if (before == null) {
                requireRise(kind + name, held.fence());
            } else {
                require(before == held.fence(), () -> kind + name + " has another number for the same grant");
            }
        });
        require(
                names.all().size()
                        == queues.values().stream()
                                .filter(queue -> !queue.isEmpty())
                                .count(),
                () -> "names are held that nobody asked for");
    }

    /** Any of them may be the next, since a leadership goes to whoever has the fewest. */
    private void chooseLeader(String name, List<Request> queue, Request owner) {
        Request before = leaders.put(name, owner);
        require(
                before == null || before.equals(owner) || !queue.contains(before),
                () -> owner + " leads " + name + " in place of " + before);
        if (queue.remove(owner)) {
            queue.add(0, owner);
        }
    }

    /** The group has begun anew, without sessions. */
    public void beginAnew() {
        sessions.clear();
        locks.clear();
        leaderships.clear();
    }

    private void requireRise(String of, long number) {
        require(
                number > Math.min(highest, beforeBatch) && given.add(number),
                () -> "the number of " + of + " is " + number + " after " + highest);
        highest = Math.max(highest, number);
    }

    private static void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise.get());
        }
    }
}
