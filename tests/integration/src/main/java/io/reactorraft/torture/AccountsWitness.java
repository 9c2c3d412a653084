package io.reactorraft.torture;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Hears {@link AccountsDriver}. Each acknowledged transfer must keep the number that it was answered with, and none is booked twice. */
final class AccountsWitness implements Testimony {
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Set<String> rejected = new HashSet<>();
    private String awaited = "";
    private CountDownLatch heard = new CountDownLatch(0);
    private boolean failuresExpected;
    private long acknowledged;
    private long opened;

    @Override
    public synchronized void said(String line) {
        List<String> words = List.of(line.split(" ", -1));
        switch (words.get(0)) {
            case "opened" -> found(words.subList(1, words.size()));
            case "done" -> {
                if (numbers.put(words.get(1), Integer.valueOf(words.get(2))) == null) {
                    acknowledged++;
                }
            }
            case "rejected" -> rejected.add(words.get(1));
            case "failed:" -> {
                if (!failuresExpected) {
                    throw new ViolationException("the members " + line);
                }
            }
            default -> {
                // what else it says is for those who aim
            }
        }
        if (line.startsWith(awaited)) {
            heard.countDown();
        }
    }

    /** What a linearizable read has seen must stay, too. */
    private void found(List<String> booked) {
        String difference = judge(booked, numbers, rejected);
        if (difference != null) {
            throw new ViolationException(difference);
        }
        for (int i = 0; i < booked.size(); i++) {
            numbers.put(booked.get(i), i + 1);
        }
        opened++;
    }

    private static @Nullable String judge(List<String> booked, Map<String, Integer> numbers, Set<String> rejected) {
        Set<String> seen = new HashSet<>();
        for (String id : booked) {
            if (!seen.add(id)) {
                return "transfer " + id + " was applied twice";
            }
            if (rejected.contains(id)) {
                return "transfer " + id + " was rejected, but is booked";
            }
        }
        for (Map.Entry<String, Integer> known : numbers.entrySet()) {
            int number = known.getValue();
            if (number > booked.size() || !booked.get(number - 1).equals(known.getKey())) {
                return "transfer " + known.getKey() + " was acknowledged as number " + number + ", but is "
                        + (seen.contains(known.getKey()) ? "another" : "lost");
            }
        }
        return null;
    }

    @Override
    public synchronized CountDownLatch await(String prefix, int count) {
        awaited = prefix;
        heard = new CountDownLatch(count);
        return heard;
    }

    @Override
    public synchronized Promise promise() {
        Map<String, Integer> numbersNow = Map.copyOf(numbers);
        Set<String> rejectedNow = Set.copyOf(rejected);
        return data -> judge(read(data), numbersNow, rejectedNow);
    }

    private static List<String> read(Path data) {
        try (AccountsCluster cluster = new AccountsCluster(data, Fault.NONE, line -> {})) {
            return cluster.startAndRead();
        }
    }

    @Override
    public synchronized Promise lastPromise() {
        failuresExpected = true;
        return promise();
    }

    @Override
    public synchronized long acknowledged() {
        return acknowledged;
    }

    @Override
    public synchronized long opened() {
        return opened;
    }
}
