package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.spring.LeaderOnly;
import kotlin.Metadata;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.reactor.MonoKt;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A suspending handler without Kotlin's compiler in the build, with the metadata of {@code SuspendingJob}. */
@Metadata(
        mv = {1, 9, 0},
        k = 1,
        xi = 48,
        d1 =
                "\000\022\n\002\030\002\n\002\020\000\n\002\b\002\n\002\020\002\n\000\b\026\030\0002\0020\001B\005\242\006\002\020\002J\016"
                        + "\020\003\032\0020\004H\226@\242\006\002\020\005",
        d2 = {
            "Lio/reactorraft/spring/boot/internal/web/SuspendingHandler;",
            "",
            "()V",
            "run",
            "",
            "(Lkotlin/coroutines/Continuation;)Ljava/lang/Object;"
        })
@RestController
public class SuspendingHandler {
    @LeaderOnly
    @PostMapping("/suspending")
    public @Nullable Object run(Continuation<? super Unit> continuation) {
        return MonoKt.awaitSingleOrNull(Mono.just(Unit.INSTANCE).subscribeOn(Schedulers.parallel()), continuation);
    }
}
