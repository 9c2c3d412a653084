package io.reactorraft.jobs;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/** A process reads questions from its standard input, and answers into its log. */
final class Questions {
    static final String ANSWER = "answer: ";

    private Questions() {}

    /** Ends the process with its standard input, so that it does not outlive its parent. */
    static void answer(UnaryOperator<String> answers) {
        try {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(question -> System.out.println(ANSWER + answers.apply(question)));
        } catch (RuntimeException failed) {
            System.out.println("A question has failed: " + failed);
        }
        Runtime.getRuntime().halt(1);
    }
}
