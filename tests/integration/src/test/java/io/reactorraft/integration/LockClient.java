package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;

/** One session of a client, which asks one member over HTTP. */
record LockClient(MemberProcesses members, String member, long session) {

    /** The session lasts ten minutes without a heartbeat. */
    static LockClient open(MemberProcesses members, String member) {
        return open(members, member, "10m");
    }

    static LockClient open(MemberProcesses members, String member, String time) {
        long session = members.json(member, "POST", "/v1/sessions?time=" + time, "")
                .path("session")
                .asLong();
        return new LockClient(members, member, session);
    }

    void heartbeat() {
        members.json(member, "PUT", "/v1/sessions/" + session, "");
    }

    void end() {
        members.json(member, "DELETE", "/v1/sessions/" + session, "");
    }

    /** Takes a lock, and returns its fencing token. */
    long take(String name, long request) {
        return members.json(member, "PUT", path(name, request), "")
                .path("fence")
                .asLong();
    }

    void release(String name, long request) {
        members.json(member, "DELETE", path(name, request), "");
    }

    /** Returns once the session waits for the lock. It keeps its place when the connection ends. */
    void queue(String name, long request) {
        Thread waiting = new Thread(() -> {
            try {
                int status;
                do {
                    status = members.send(member, "PUT", path(name, request) + "&wait=1h", "")
                            .statusCode();
                } while (status == 503 || status == 504);
            } catch (IOException ended) {
                // the member was stopped, or the client's time is over
            }
        });
        waiting.setDaemon(true);
        waiting.start();
        members.await(
                "place in the queue",
                () -> members.get(member, "/v1/locks/" + name)
                        .path("waiting")
                        .toString()
                        .contains(Long.toString(session)));
    }

    /** Asks until the answer is no passing failure, and expects this refusal. */
    void assertRefused(String method, String name, long request, int status, String words) {
        HttpResponse<String> answer =
                FinalAnswer.awaitRefusal(members, words, () -> members.send(member, method, path(name, request), ""));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).contains(words);
    }

    private String path(String name, long request) {
        return "/v1/locks/" + ServerCluster.encoded(name) + "?session=" + session + "&request=" + request;
    }
}
