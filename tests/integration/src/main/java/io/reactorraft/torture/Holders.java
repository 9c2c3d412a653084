package io.reactorraft.torture;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Who works under which lock or leadership. All holders are in this process, so an overlap is seen as it begins. Thread-safe. */
final class Holders {
    private final Finding finding;
    private final Map<String, Work> latest = new HashMap<>();
    private final List<String> story = new ArrayList<>();
    private final long begun = System.nanoTime();
    private int grants;

    /** Work under one grant. */
    final class Work {
        private final String what;
        private final long fence;
        private boolean ended;

        private Work(String what, long fence) {
            this.what = what;
            this.fence = fence;
        }

        void end() {
            synchronized (Holders.this) {
                ended = true;
                tell(what + " ends");
            }
        }
    }

    Holders(Finding finding) {
        this.finding = finding;
    }

    synchronized Work begin(String name, String holder, long fence) {
        Work work = new Work(holder + " with '" + name + "' and the fence " + fence, fence);
        tell(work.what + " begins");
        grants++;
        Work former = latest.put(name, work);
        if (former != null && !former.ended) {
            finding.report(new ViolationException(work.what + " begins beside " + former.what));
        } else if (former != null && former.fence >= fence) {
            finding.report(new ViolationException(work.what + " begins after " + former.what));
        }
        return work;
    }

    private void tell(String what) {
        story.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) + " ms " + what);
    }

    synchronized int grants() {
        return grants;
    }

    /** What happened when, for people. */
    synchronized String story() {
        return String.join("\n", story);
    }
}
