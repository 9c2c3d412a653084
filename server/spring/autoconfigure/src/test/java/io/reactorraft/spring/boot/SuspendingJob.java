package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.LeaderOnly;
import java.util.Optional;
import java.util.function.Consumer;
import kotlin.Metadata;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.reactor.MonoKt;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.scheduler.Schedulers;

/**
 * A suspending function without Kotlin's compiler in the build. The metadata is what Kotlin 1.9 writes for {@code open class SuspendingJob
 * { open suspend fun run() {} }}.
 */
@Metadata(
        mv = {1, 9, 0},
        k = 1,
        xi = 48,
        d1 =
                "\000\022\n\002\030\002\n\002\020\000\n\002\b\002\n\002\020\002\n\000\b\026\030\0002\0020\001B\005\242\006\002\020\002J\016"
                        + "\020\003\032\0020\004H\226@\242\006\002\020\005",
        d2 = {
            "Lio/reactorraft/spring/boot/SuspendingJob;",
            "",
            "()V",
            "run",
            "",
            "(Lkotlin/coroutines/Continuation;)Ljava/lang/Object;"
        })
public class SuspendingJob {
    private final Consumer<Optional<Firing>> resumed;

    SuspendingJob(Consumer<Optional<Firing>> resumed) {
        this.resumed = resumed;
    }

    /** Suspends, and then tells the firing that it finds in its context. */
    @LeaderOnly
    @Scheduled(fixedDelay = 200)
    public @Nullable Object run(Continuation<? super Unit> continuation) {
        return MonoKt.awaitSingleOrNull(
                CurrentFiring.mono()
                        .singleOptional()
                        .subscribeOn(Schedulers.parallel())
                        .doOnNext(resumed)
                        .thenReturn(Unit.INSTANCE),
                continuation);
    }
}
