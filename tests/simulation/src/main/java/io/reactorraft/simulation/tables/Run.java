package io.reactorraft.simulation.tables;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * All that one run of a function has read and written. Its text is the function's result, and the content of its events.
 *
 * @param number tells the runs of one call apart
 * @param beganNanos when the call began
 * @param events how many it has emitted. It is 0 if the function has only read, or has thrown
 */
record Run(String call, int number, long beganNanos, int events, List<Step> steps) {
    static Run parse(String text) {
        String[] words = text.split(" ", -1);
        return new Run(
                words[0],
                Integer.parseInt(words[1]),
                Long.parseLong(words[2]),
                Integer.parseInt(words[3]),
                Arrays.stream(words).skip(4).map(Step::parse).toList());
    }

    @Override
    public String toString() {
        return call + " " + number + " " + beganNanos + " " + events
                + steps.stream().map(step -> " " + step).collect(Collectors.joining());
    }
}
