package io.reactorraft.integration;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * What is reachable on the heap, as the JVM counts it after a full collection.
 *
 * @param instances by the name of their class
 */
record LiveObjects(Map<String, Long> instances, long bytes) {
    private static final Pattern ROW = Pattern.compile("(?m)^\\s*\\d+:\\s+(\\d+)\\s+(\\d+)\\s+(\\S+)");

    static LiveObjects now() {
        Map<String, Long> instances = new HashMap<>();
        long bytes = 0;
        for (var row = ROW.matcher(histogram()); row.find(); ) {
            instances.merge(row.group(3), Long.parseLong(row.group(1)), Long::sum);
            boolean isFiller =
                    row.group(3).contains("jdk.internal.vm.Filler"); // dead space that the collector has left
            bytes += isFiller ? 0 : Long.parseLong(row.group(2));
        }
        return new LiveObjects(instances, bytes);
    }

    private static String histogram() {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException failed) {
            throw new IllegalStateException(failed);
        }
    }

    /** The classes with a matching name that have gained at least so many instances, each with its gain. */
    Map<String, Long> grownSince(LiveObjects before, Pattern names, long least) {
        Map<String, Long> grown = new TreeMap<>();
        instances.forEach((name, count) -> {
            long gain = count - before.instances.getOrDefault(name, 0L);
            if (gain >= least && names.matcher(name).find()) {
                grown.put(name, gain);
            }
        });
        return grown;
    }
}
