package io.reactorraft.spring.boot.internal.shedlock;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the support for ShedLock.
 *
 * @param keepLockProvider Whether the starter's LockProvider goes before that of an auto-configuration that comes later, as up to release 0.5.
 */
@ConfigurationProperties("reactor-raft.shedlock")
public record ShedLockProperties(@DefaultValue("false") boolean keepLockProvider) {
    public static final String KEEP_LOCK_PROVIDER = "reactor-raft.shedlock.keep-lock-provider";
}
