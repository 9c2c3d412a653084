package io.reactorraft.integration;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Repeats a request that may be refused, until the answer is no passing failure. On a busy machine an election may come at any time. */
final class FinalAnswer {
    private FinalAnswer() {}

    /** A request that is safe to repeat. */
    interface Request {
        HttpResponse<String> send() throws IOException;
    }

    /** The first answer other than 503 and 504. */
    static HttpResponse<String> await(MemberProcesses members, Request request) {
        return await(members, "final answer", request, body -> false);
    }

    /** The same, but an answer with these words is final whatever its status is. */
    static HttpResponse<String> awaitRefusal(MemberProcesses members, String words, Request request) {
        return await(members, "refusal with '" + words + "'", request, body -> body.contains(words));
    }

    private static HttpResponse<String> await(
            MemberProcesses members, String what, Request request, Predicate<String> isFinal) {
        List<HttpResponse<String>> found = new ArrayList<>();
        members.await(what, () -> {
            try {
                HttpResponse<String> answer = request.send();
                if ((answer.statusCode() != 503 && answer.statusCode() != 504) || isFinal.test(answer.body())) {
                    found.add(answer);
                }
            } catch (IOException unreachable) {
                // a kept connection to a member that was restarted
            }
            return !found.isEmpty();
        });
        return found.get(0);
    }
}
