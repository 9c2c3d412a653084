package io.reactorraft.simulation;

import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The short form of changes in scripts: {@code v1 l2 r3 u4} adds a voter and a learner, removes a member, and updates one. */
final class ConfChanges {

    /** Each letter stands at the number of its {@link ConfChangeType}. */
    private static final String LETTERS = "vrul";

    /** Each name stands at the number of its transition. */
    private static final List<String> TRANSITIONS = List.of("auto", "implicit", "explicit");

    private static final Pattern STEP = Pattern.compile("([" + LETTERS + "])(.+)");

    private ConfChanges() {}

    static List<ConfChangeSingle> parse(String text) throws CommandException {
        List<ConfChangeSingle> steps = new ArrayList<>();
        for (String word : Pattern.compile("\\s+")
                .splitAsStream(text)
                .filter(part -> !part.isEmpty())
                .toList()) {
            Matcher step = STEP.matcher(word);
            if (!step.matches()) {
                throw new CommandException("'" + word + "' is no step of a change: write v, l, r or u, and an id");
            }
            steps.add(ConfChangeSingle.newBuilder()
                    .setTypeValue(LETTERS.indexOf(step.group(1)))
                    .setNodeId(Ids.parse(step.group(2)))
                    .build());
        }
        return steps;
    }

    /** The entry that a {@code propose-conf-change} asks for. With {@code v1=true} it has the older form. */
    static Entry entryOf(Directive directive) throws CommandException {
        String name = directive.value("transition").orElse("auto");
        if (!TRANSITIONS.contains(name)) {
            throw new CommandException("a transition is auto, implicit or explicit, not " + name);
        }
        ConfChangeV2 change = ConfChangeV2.newBuilder()
                .setTransitionValue(TRANSITIONS.indexOf(name))
                .addAllChanges(parse(directive.input()))
                .build();
        Entry.Builder entry =
                Entry.newBuilder().setType(EntryType.ENTRY_CONF_CHANGE_V2).setData(change.toByteString());
        if (directive.flag("v1")) {
            if (change.getChangesCount() != 1 || !name.equals("auto")) {
                throw new CommandException("a change of the older form has exactly one step, and is never joint");
            }
            // The older form has the fields of one step, under the same numbers.
            entry.setType(EntryType.ENTRY_CONF_CHANGE)
                    .setData(change.getChanges(0).toByteString());
        }
        return entry.build();
    }

    static List<String> print(List<ConfChangeSingle> steps) {
        return steps.stream()
                .map(step -> LETTERS.charAt(step.getTypeValue()) + Ids.print(step.getNodeId()))
                .toList();
    }
}
