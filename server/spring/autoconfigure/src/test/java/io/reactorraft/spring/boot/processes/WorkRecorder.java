package io.reactorraft.spring.boot.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Records, outside the instances, who works at which job. An instance waits for the answer to each report. So two runs that overlap here
 * have overlapped in fact, however slow the machine is.
 */
final class WorkRecorder implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Job> jobs = new HashMap<>();
    private final List<String> overlaps = new ArrayList<>();

    private static final class Job {
        private final List<String> atWork = new ArrayList<>();
        private String latest = "";
        private int runs;
        private long endNanos;
        private Duration longestGap = Duration.ZERO;
    }

    /** A run, as an instance reports it. It ends with {@link #end}, or with the process. An interrupt does not disturb a report. */
    record Run(Socket socket) {
        static Run begin(int port, String job, String instance) {
            try {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                socket.getOutputStream().write((job + " " + instance + "\n").getBytes(StandardCharsets.UTF_8));
                if (socket.getInputStream().read() < 0) {
                    throw new IOException("the recorder has ended");
                }
                return new Run(socket);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        void end() {
            try (socket) {
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    WorkRecorder() throws IOException {
        threads.execute(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                threads.execute(() -> record(socket));
            }
        } catch (IOException closed) {
            threads.shutdown();
        }
    }

    private void record(Socket socket) {
        try (socket) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            String line = in.readLine();
            if (line == null) {
                return;
            }
            String[] words = line.split(" ", -1);
            begun(words[0], words[1]);
            try {
                socket.getOutputStream().write('\n');
                in.transferTo(Writer.nullWriter());
            } finally {
                ended(words[0], words[1]);
            }
        } catch (IOException processEnded) {
            // its run has ended with it
        }
    }

    private synchronized void begun(String name, String instance) {
        Job job = job(name);
        if (!job.atWork.isEmpty()) {
            overlaps.add(name + ": " + instance + " began beside " + job.atWork);
        } else if (job.runs > 0) {
            Duration gap = Duration.ofNanos(System.nanoTime() - job.endNanos);
            job.longestGap = gap.compareTo(job.longestGap) > 0 ? gap : job.longestGap;
        }
        job.atWork.add(instance);
        job.latest = instance;
        job.runs++;
        notifyAll();
    }

    private synchronized void ended(String name, String instance) {
        job(name).atWork.remove(instance);
        job(name).endNanos = System.nanoTime();
    }

    private Job job(String name) {
        return jobs.computeIfAbsent(name, first -> new Job());
    }

    synchronized int runs(String job) {
        return job(job).runs;
    }

    /** The instance that began the job last; empty: none. */
    synchronized String latest(String job) {
        return job(job).latest;
    }

    synchronized List<String> overlaps(List<String> names) {
        return overlaps.stream()
                .filter(overlap -> names.stream().anyMatch(name -> overlap.startsWith(name + ":")))
                .toList();
    }

    /** For each job, the longest time between two runs, of the runs that began since the last call. */
    synchronized Map<String, Duration> takeLongestGaps(List<String> names) {
        Map<String, Duration> gaps = new TreeMap<>();
        for (String name : names) {
            gaps.put(name, job(name).longestGap);
            job(name).longestGap = Duration.ZERO;
        }
        return gaps;
    }

    synchronized void await(String what, Duration limit, BooleanSupplier reached) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!reached.getAsBoolean()) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                throw new AssertionError("not within " + limit + ": " + what);
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
