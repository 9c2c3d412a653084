package io.reactorraft.spring.boot.internal.shedlock;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the support for ShedLock.
 *
 * @param keepLockProvider Whether the starter's LockProvider takes precedence over one from a later auto-configuration,
 *     as it did up to release 0.5.
 */
@ConfigurationProperties("reactor-raft.shedlock")
public record ShedLockProperties(@DefaultValue("false") boolean keepLockProvider) {
    public static final String KEEP_LOCK_PROVIDER = "reactor-raft.shedlock.keep-lock-provider";
}
