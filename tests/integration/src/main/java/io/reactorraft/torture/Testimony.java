package io.reactorraft.torture;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** What the victims of one directory have said, and so what the directory must hold. Any thread may call it. */
interface Testimony extends Victim.Listener {

    /** What was acknowledged at some moment. */
    interface Promise {
        /** Opens the directory, and answers how it breaks the promise, or null. */
        @Nullable
        String brokenBy(Path data);
    }

    /** Opens once that many lines that begin so were heard. */
    CountDownLatch await(String prefix, int count);

    /** What was heard by now. */
    Promise promise();

    /** The same, but the disk is about to go. So it is no fault if calls fail from here on. */
    Promise lastPromise();

    /** Calls acknowledged, over all victims. */
    long acknowledged();

    /** Times that a victim found the directory as it must be. */
    long opened();
}
