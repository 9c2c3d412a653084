package io.reactorraft.integration;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Plays {@code kubectl}, and the controller of a StatefulSet whose pods are managed in parallel, by the documented rules. The controller
 * makes each missing pod at once, from the latest template. In a rolling update it deletes the pod with the highest number that has an
 * earlier template, and waits only for pods that have the latest one. So it stops a member while one with a lower number is down.
 */
final class FakeKubernetes implements AutoCloseable {

    /** What the test does with processes. */
    interface Pods {

        /** Starts the pod, with an image that works or not. */
        void start(int number, boolean works);

        void stop(int number);

        /** Waits until the pod is ready. Answers false if it never will be. */
        boolean awaitReady(int number);
    }

    private final Pods pods;
    private final boolean rolls;
    private final Map<Integer, Integer> templates = new TreeMap<>();
    private final HttpServer server;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final List<Throwable> broken = new CopyOnWriteArrayList<>();
    private int latest;
    private boolean works = true;

    /** With so many pods that run. {@code strategy} is that of the manifest for updates. */
    FakeKubernetes(Pods pods, int replicas, String strategy) {
        this.pods = pods;
        this.rolls = !strategy.equals("OnDelete");
        for (int number = 0; number < replicas; number++) {
            templates.put(number, 0);
        }
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        server.setExecutor(thread);
        server.createContext("/", this::answer);
        server.start();
    }

    /** Puts a program of this name into the folder. */
    void installKubectl(Path folder) throws IOException {
        Path program = Files.writeString(
                folder.resolve("kubectl"),
                "#!/bin/sh\nprintf '%s\\n' \"$@\" | exec curl -sS --fail-with-body --data-binary @- http://127.0.0.1:"
                        + server.getAddress().getPort() + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    /** The image that the next {@code kubectl apply} brings. */
    void nextImage(boolean itWorks) {
        works = itWorks;
    }

    private void answer(HttpExchange exchange) throws IOException {
        String said = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        boolean done = false;
        try {
            done = run(said.lines().toList());
        } catch (RuntimeException | AssertionError failed) { // without an answer, kubectl would wait for ever
            broken.add(failed);
        }
        byte[] answer = (said.replace("\n", " ") + (done ? "done" : "failed") + "\n").getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(done ? 200 : 500, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    private boolean run(List<String> words) {
        List<Integer> named = words.stream()
                .filter(word -> word.matches("(pod/)?raft-\\d"))
                .map(word -> word.charAt(word.length() - 1) - '0')
                .toList();
        return switch (words.get(0)) {
            case "apply" -> {
                latest++;
                roll();
                yield true;
            }
            case "wait" -> !named.isEmpty() && named.stream().allMatch(pods::awaitReady);
            case "delete" -> {
                named.forEach(this::replace);
                roll();
                yield !named.isEmpty();
            }
            case "get" -> templates.keySet().containsAll(named);
            default -> throw new AssertionError("not known here: " + words);
        };
    }

    private void replace(int number) {
        pods.stop(number);
        templates.put(number, latest);
        pods.start(number, works);
    }

    private void roll() {
        for (int number = templates.size() - 1; rolls && number >= 0; number--) {
            if (templates.getOrDefault(number, latest) != latest) {
                replace(number);
            }
            if (!pods.awaitReady(number)) {
                return;
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        thread.shutdownNow();
        if (!broken.isEmpty()) {
            throw new AssertionError("a command of kubectl could not be played", broken.get(0));
        }
    }
}
