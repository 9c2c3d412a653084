package io.reactorraft.server.cli.remote;

import static io.reactorraft.server.cli.remote.Endpoints.MAY_HAVE_BEEN_MADE;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints.Request;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import tools.jackson.databind.JsonNode;

/** Translates a failed HTTP request into a message, and an exit code that says whether a change may have been made. */
final class Failures {
    private Failures() {}

    static RequestFailedException unreachable(URI member, IOException unreachable) {
        String why = "";
        for (Throwable each = unreachable; each != null; each = each.getCause()) {
            if (each instanceof UnresolvedAddressException || each instanceof UnknownHostException) {
                why = ": this machine knows no such host";
            }
        }
        return new RequestFailedException(ExitCode.NOT_APPLIED, member + " cannot be reached" + why);
    }

    static String reason(IOException lost) {
        return lost.getMessage() == null ? lost.getClass().getSimpleName() : lost.getMessage();
    }

    static RequestFailedException lost(Request request, URI member, IOException lost) {
        String stranger = ClientSecurity.refusal(lost);
        if (stranger != null) {
            return new RequestFailedException(ExitCode.NOT_APPLIED, "no TLS with " + member + ": " + stranger);
        }
        String why = reason(lost) + (speaksTlsPerhaps(member, lost) ? "; if it speaks TLS, write https://" : "");
        return request.changes()
                ? new RequestFailedException(ExitCode.UNKNOWN, member + " did not answer: " + why + MAY_HAVE_BEEN_MADE)
                : new RequestFailedException(ExitCode.NOT_APPLIED, member + " did not answer: " + why);
    }

    /** Java's client uses these words for a connection that was closed without a response. */
    private static boolean speaksTlsPerhaps(URI member, IOException lost) {
        return member.getScheme().equals("http") && reason(lost).contains("received no bytes");
    }

    static RequestFailedException interrupted(Request request) {
        Thread.currentThread().interrupt();
        return new RequestFailedException(request.changes() ? ExitCode.UNKNOWN : ExitCode.NOT_APPLIED, "interrupted");
    }

    /** Translates a member's error response. */
    static RequestFailedException refusedBy(Request request, URI member, int status, byte[] body) {
        JsonNode problem;
        try {
            problem = Json.parse(body);
        } catch (IOException notAProblem) {
            problem = Json.object(); // a proxy's page, and nothing of it helps
        }
        String type = problem.path("type").asString("");
        String name = type.substring(type.lastIndexOf(':') + 1);
        String field = problem.path("field").asString("");
        String detail = problem.path("detail").asString(member + " answered " + status);
        String line = (field.isEmpty() ? "" : field + ": ")
                + detail
                + (name.isEmpty() ? "" : " (" + name + ")")
                + (status == 401 ? "; --token-file or --profile gives it" : "");
        int code = code(status, name, problem.path("applied").asString(request.changes() ? "" : "no"));
        boolean over = code == ExitCode.UNKNOWN && status < 500;
        return new RequestFailedException(code, line, name, over);
    }

    private static int code(int status, String name, String applied) {
        if (applied.equals("unknown") || (status >= 500 && applied.isEmpty())) {
            return ExitCode.UNKNOWN;
        }
        // A leader whose disk is full hands over: another one takes what it refused.
        boolean passing = status == 502 || status == 503 || status == 504 || name.equals("disk-full");
        return passing ? ExitCode.NOT_APPLIED : ExitCode.REFUSED;
    }
}
