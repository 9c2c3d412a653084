package io.reactorraft.simulation;

import io.reactorraft.core.ApplyBatch;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.core.ScriptedCore;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.core.Write;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Drives a core as the runtime does: writes and committed entries wait in a queue each, until the script has them carried out. Scripts show
 * these jobs and their reports as messages to and from two threads. Not for several threads.
 */
final class StorageThreads {

    /** {@code results} leave once {@code work} is done. */
    private record Job(Message shown, Output.Step work, List<Parcel> results) {
        List<Message> shownResults() {
            return results.stream().map(Parcel::shown).toList();
        }
    }

    private final String id;
    private final RawNode core;
    private final ScriptedStorage storage;
    private final Network network;
    private final Output output;
    private final Map<Phase, Queue<Job>> jobs = new EnumMap<>(Phase.class);

    StorageThreads(String id, RawNode core, ScriptedStorage storage, Network network, Output output) {
        this.id = id;
        this.core = core;
        this.storage = storage;
        this.network = network;
        this.output = output;
    }

    void takeBatch() {
        Ready ready = core.ready();
        List<Message> shown = new ArrayList<>(ready.messages());
        Optional.ofNullable(ready.write()).ifPresent(write -> shown.add(enqueue(Phase.APPEND, jobOf(write))));
        Optional.ofNullable(ready.committed())
                .ifPresent(committed -> shown.add(enqueue(Phase.APPLY, jobOf(committed))));
        output.print(StatePrinter.print(ready, shown));
        Parcel.of(ready.messages()).forEach(network::send);
    }

    /** Returns the job as a batch shows it. */
    private Message enqueue(Phase phase, Job job) {
        queueOf(phase).add(job);
        return job.shown.toBuilder().addAllResponses(job.shownResults()).build();
    }

    private Job jobOf(Write write) {
        storage.expect(write);
        Stream<Parcel> report = Stream.of(subjectOfReport(write))
                .filter(subject -> !subject.equals(Message.getDefaultInstance()))
                .map(subject -> reportOn(subject, write.number()));
        return new Job(
                requestFor(write),
                () -> storage.carryOut(write),
                Stream.concat(Parcel.of(write.releases()).stream(), report).toList());
    }

    private Message requestFor(Write write) {
        Message.Builder request = message(MessageType.MSG_STORAGE_APPEND, id, Ids.APPEND_THREAD);
        Optional.ofNullable(write.hardState())
                .ifPresent(state -> request.setTerm(state.getTerm())
                        .setVote(state.getVote())
                        .setCommit(state.getCommit()));
        Optional.ofNullable(write.snapshot()).ifPresent(request::setSnapshot);
        return request.addAllEntries(write.entries()).build();
    }

    /** What the core waits to hear of, in the fields in which scripts show it. Scripts show no report that is about nothing. */
    private Message subjectOfReport(Write write) {
        Message.Builder subject = Message.newBuilder();
        Optional.ofNullable(write.snapshot()).ifPresent(subject::setSnapshot);
        ScriptedCore.lastUnconfirmedEntry(core)
                .ifPresent(entry -> subject.setLogTerm(entry.getTerm()).setIndex(entry.getIndex()));
        return subject.build();
    }

    private Parcel reportOn(Message subject, long writeNumber) {
        Message shown = message(MessageType.MSG_STORAGE_APPEND_RESPONSE, Ids.APPEND_THREAD, id)
                .setTerm(core.term())
                .mergeFrom(subject)
                .build();
        return new Parcel(shown, own -> {
            own.written(writeNumber);
            return StepOutcome.TAKEN;
        });
    }

    private Job jobOf(ApplyBatch committed) {
        Message.Builder shown = message(MessageType.MSG_STORAGE_APPLY, id, Ids.APPLY_THREAD);
        Message.Builder report = message(MessageType.MSG_STORAGE_APPLY_RESPONSE, Ids.APPLY_THREAD, id);
        return new Job(
                shown.addAllEntries(committed.entries()).build(),
                () -> storage.carryOut(committed),
                List.of(new Parcel(
                        report.addAllEntries(committed.entries()).build(), own -> own.applied(committed.last()))));
    }

    private static Message.Builder message(MessageType type, String from, String to) {
        return Message.newBuilder().setType(type).setFrom(from).setTo(to);
    }

    boolean hasWork(Phase phase) {
        return !queueOf(phase).isEmpty();
    }

    void workOnce(Phase phase) throws CommandException {
        Job job = queueOf(phase).poll();
        if (job == null) {
            output.print("no " + phase.name().toLowerCase(Locale.ROOT) + " work to perform");
            return;
        }
        job.work.run();
        output.print("Processing:\n" + MessagePrinter.print(job.shown) + "\nResponses:");
        job.shownResults().forEach(result -> output.print(MessagePrinter.print(result)));
        job.results.forEach(network::send);
    }

    private Queue<Job> queueOf(Phase phase) {
        return jobs.computeIfAbsent(phase, first -> new ArrayDeque<>());
    }
}
