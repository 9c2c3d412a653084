package io.reactorraft.server.process;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The processes of this machine. Blocks. */
interface ProcessTable {

    /** All that this user may see. */
    List<ProcessEntry> read();

    /** The variables with which a process was started, as {@code NAME=value}; none if the system does not show them. */
    default List<String> environment(long pid) {
        return List.of();
    }

    /** The best table that this system offers. */
    static ProcessTable ofSystem() {
        try {
            String self = Files.readSymbolicLink(Path.of("/proc/self")).toString();
            // The /proc of another PID namespace has ids that mean other processes here, so it must not be used.
            return self.equals(Long.toString(ProcessHandle.current().pid())) ? new Proc() : List::of;
        } catch (IOException notLinux) {
            return new Handles();
        }
    }

    /** The process table of Linux, read from {@code /proc}. */
    final class Proc implements ProcessTable {

        @Override
        public List<ProcessEntry> read() {
            String[] names = new File("/proc").list();
            if (names == null) {
                throw new IllegalStateException("/proc cannot be listed, so the processes of the job are not known");
            }
            List<ProcessEntry> all = new ArrayList<>();
            for (String name : names) {
                String stat = Character.isDigit(name.charAt(0)) ? text(name + "/stat") : "";
                if (!stat.isEmpty()) {
                    all.add(ProcessEntry.parse(stat));
                }
            }
            return all;
        }

        @Override
        public List<String> environment(long pid) {
            return List.of(text(pid + "/environ").split("\0", -1));
        }

        /** Empty if the process has ended, or is hidden from this user. */
        private static String text(String file) {
            try (InputStream in = new FileInputStream("/proc/" + file)) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException gone) {
                return "";
            }
        }
    }

    /**
     * The process table of Java's own API, which shows no environments and no terminals. Most likely a SIGINT there is
     * somebody's Ctrl-C.
     */
    final class Handles implements ProcessTable {

        @Override
        public List<ProcessEntry> read() {
            try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
                return all.map(Handles::entry).toList();
            }
        }

        private static ProcessEntry entry(ProcessHandle process) {
            ProcessHandle.Info info = process.info();
            return new ProcessEntry(
                    process.pid(),
                    info.startInstant().map(Instant::toEpochMilli).orElse(0L),
                    process.parent().map(ProcessHandle::pid).orElse(0L),
                    info.command().orElse(""),
                    true,
                    false);
        }
    }
}
